package main

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/causeway-sync/causeway/internal/testing/need"
)

// This file divides the tests between `make test`, which needs only Go, and `make test-system`.
// A test is a system test if its package is in systemPackages, or if it has the marker //test:system or //test:norace.

// markedAsSystem returns the names of the system tests of all packages that also have other tests.
func markedAsSystem(packages []testPackage) ([]string, error) {
	mixed := slices.DeleteFunc(slices.Clone(packages), func(p testPackage) bool { return systemPackages.has(p.path) })
	var marked []string
	for _, p := range mixed {
		marked = append(marked, p.system...)
	}
	for _, p := range mixed {
		for _, test := range p.tests() {
			// -skip and -run apply to all packages of a pass, so the test without the marker would change its stage too.
			if slices.Contains(marked, test) && !slices.Contains(p.system, test) {
				return nil, fmt.Errorf("%s of %s has the name of a test with a marker //test: in another package: rename one", test, p.path)
			}
		}
	}
	return marked, nil
}

// withoutSystemTests returns passes that skip the marked tests, and fail any other test that needs more than Go.
func withoutSystemTests(passes []pass, marked []string) []pass {
	for i, p := range passes {
		passes[i].flags = slices.Concat(p.flags, []string{"-skip=" + anyOf(marked)})
		passes[i].env = slices.Concat(p.env, []string{need.OnlyGo})
	}
	const reason = "system tests, with processes, real sockets, other programs or large inputs: run `make test-system`"
	return append(passes, pass{name: "system", packages: []string{"./..."}, omitted: reason})
}

// planSystem selects the tests that a plain `make test` leaves out.
func planSystem(packages []testPackage, marked []string) []pass {
	whole := waitingPass("system")
	mixed := waitingPass("system, marked")
	mixed.beside = true
	mixed.flags = []string{"-p=2", "-run=" + anyOf(marked)}
	// Go starts packages in the order of its arguments. A long package that started last would leave the processors idle.
	packages = slices.Clone(packages)
	slices.SortStableFunc(packages, func(a, b testPackage) int { return cmp.Compare(len(b.system), len(a.system)) })
	var slow []pass
	for _, p := range packages {
		switch {
		case !systemPackages.has(p.path) && len(p.system) == 0:
			continue
		case p.hasOnly(p.slow):
			slow = append(slow, slowPass(p))
		case systemPackages.has(p.path):
			whole.add(p.path)
		default:
			mixed.add(p.path)
		}
	}
	return slices.DeleteFunc(append([]pass{whole, mixed}, slow...), pass.isEmpty)
}
