package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

const module = "github.com/causeway-sync/causeway/"

// testPackage is a package that has tests.
type testPackage struct {
	path   string   // relative to the module
	raced  []string // the names of its tests without the marker //test:norace
	norace []string // the names of its tests with that marker
	system []string // those of all these that have either marker, //test:system or //test:norace
	slow   []string // those that begin with need.Full or need.Integrations

	integrations []string // the names of the tests that begin with need.Integrations
	runsPrograms bool     // the package or its tests import os/exec
}

func (p testPackage) tests() []string { return slices.Concat(p.raced, p.norace) }

// hasOnly reports whether the package has tests, and all of them are among the named ones.
func (p testPackage) hasOnly(names []string) bool {
	tests := p.tests()
	return len(tests) > 0 && !slices.ContainsFunc(tests, func(test string) bool { return !slices.Contains(names, test) })
}

// list returns the packages that match the patterns, or all, and that have tests.
func list(patterns []string) ([]testPackage, error) {
	if len(patterns) == 0 {
		patterns = []string{"./..."}
	}
	const fields = "-json=ImportPath,Dir,TestGoFiles,XTestGoFiles,Imports,TestImports,XTestImports"
	cmd := exec.Command("go", append([]string{"list", fields}, patterns...)...)
	cmd.Stderr = os.Stderr
	out, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("go list: %w", err)
	}
	var packages []testPackage
	for listed := json.NewDecoder(bytes.NewReader(out)); listed.More(); {
		var found struct {
			ImportPath, Dir                    string
			TestGoFiles, XTestGoFiles          []string
			Imports, TestImports, XTestImports []string
		}
		if err := listed.Decode(&found); err != nil {
			return nil, fmt.Errorf("go list: %w", err)
		}
		p, files := testPackage{path: strings.TrimPrefix(found.ImportPath, module)}, slices.Concat(found.TestGoFiles, found.XTestGoFiles)
		p.runsPrograms = slices.Contains(slices.Concat(found.Imports, found.TestImports, found.XTestImports), "os/exec")
		calls := 0
		for _, file := range files {
			source, err := os.ReadFile(filepath.Join(found.Dir, file))
			if err != nil {
				return nil, err
			}
			p.addTests(string(source))
			calls += bytes.Count(source, []byte("\tneed.Integrations("))
		}
		if calls != len(p.integrations) {
			return nil, fmt.Errorf("%s: call need.Integrations at the start of the test, or `make integrations` does not find that test", p.path)
		}
		if len(files) > 0 {
			packages = append(packages, p)
		}
	}
	return packages, nil
}

// testFunc matches the start of a test. Its markers are on the lines before, where gofmt puts them.
var testFunc = regexp.MustCompile(`(?m)^((?://test:.*\n)*)func ((?:Test|Fuzz|Example)\w*)\(`)

// slowStart matches the start of a test that a plain run skips at once.
var slowStart = regexp.MustCompile(`(?m)^func (Test\w*).*\n(?:\tt\.Parallel\(\)\n)?\tneed\.(Full|Integrations)\(t\)`)

func (p *testPackage) addTests(source string) {
	for _, match := range slowStart.FindAllStringSubmatch(source, -1) {
		p.slow = append(p.slow, match[1])
		if match[2] == "Integrations" {
			p.integrations = append(p.integrations, match[1])
		}
	}
	for _, match := range testFunc.FindAllStringSubmatch(source, -1) {
		markers, name := match[1], match[2]
		if markers != "" { // a test that is too large for the race detector is too large for a plain `make test`
			p.system = append(p.system, name)
		}
		if strings.Contains(markers, "//test:norace") {
			p.norace = append(p.norace, name)
		} else if name != "TestMain" {
			p.raced = append(p.raced, name)
		}
	}
}
