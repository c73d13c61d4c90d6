package sim

import (
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/sync/limits"
)

// Drawn plans reach every limit that [Limits] names. TestSwarmDrawsManySpaces has the plans for the one that costs most.
func TestDrawnPlansReachTheLimits(t *testing.T) {
	t.Parallel()
	missing := slices.DeleteFunc(Limits(), func(name string) bool { return name == string(spacesPerNode) })
	run := func(p *Plan, seed uint64) {
		r, err := Run(p, seed, Options{})
		if err != nil {
			t.Fatal(err)
		}
		if r.Failed() {
			t.Errorf("seed %d: %v", seed, r.Problems[0])
		}
		missing = slices.DeleteFunc(missing, func(name string) bool { return r.Limits[name] > 0 })
	}
	for i, pile := range piles { // each pile alone, in a cluster in which nothing else goes wrong
		d := drawing{rng: split(1, "pile"), shape: Shape{Cores: 3, Edges: 2}}
		d.plan = Plan{Settle: settleTime, Net: Quality{Delay: 20 * time.Millisecond}, Expect: Expect{Converge: true}}
		d.nodes()
		pile(&d, d.pileUp())
		run(&d.plan, uint64(i))
	}
	shrunk := func(name string) bool {
		return smallLimits[limits.Name(name)] > 0 || name == string(attachments) || name == string(limits.CreditWindow)
	}
	for seed := uint64(1); seed <= 200 && slices.ContainsFunc(missing, shrunk); seed++ {
		p := Draw(seed, Shape{Cores: 3, Edges: 5, Length: 30 * time.Second})
		if p.SmallLimits = true; len(p.Expect.Without) == 0 && p.Length < time.Minute && len(p.Calls) < 500 {
			run(p, seed)
		}
	}
	if len(missing) > 0 {
		t.Errorf("no plan reached %v", missing)
	}
}

// The manual says of every limit of sync whether drawn plans reach it. Times are no such limits.
func TestLimitsAreDocumented(t *testing.T) {
	t.Parallel()
	page, err := os.ReadFile("../docs/reference/simulator.md")
	if err != nil {
		t.Fatal(err)
	}
	_, section, _ := strings.Cut(string(page), "## Limits\n")
	reached, others, _ := strings.Cut(section, "Drawn plans do not reach")
	for _, name := range Limits() {
		if !strings.Contains(reached, "`"+name+"`") {
			t.Errorf("the page does not name %s among the limits that are reached", name)
		}
	}
	for _, dir := range []string{"protocol", "internal/sync/loop"} {
		for _, name := range countedConstants(t, "../"+dir+"/limits.go") {
			if !slices.Contains(Limits(), name) && !strings.Contains(others, "`"+name+"`") {
				t.Errorf("no drawn plan reaches %s of %s, and the page does not say so", name, dir)
			}
		}
	}
}

// countedConstants returns the exported constants of a file that are neither times nor versions.
func countedConstants(t *testing.T, file string) (names []string) {
	t.Helper()
	f, err := parser.ParseFile(token.NewFileSet(), file, nil, 0)
	if err != nil {
		t.Fatal(err)
	}
	for n := range ast.Preorder(f) {
		spec, ok := n.(*ast.ValueSpec)
		if !ok || !spec.Names[0].IsExported() || strings.HasSuffix(spec.Names[0].Name, "Version") {
			continue
		}
		isTime := false
		for part := range ast.Preorder(spec) {
			id, ok := part.(*ast.Ident)
			isTime = isTime || ok && id.Name == "time"
		}
		if !isTime {
			names = append(names, spec.Names[0].Name)
		}
	}
	return names
}
