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
	"github.com/causeway-sync/causeway/internal/testing/need"
)

// Drawn plans reach every limit that [Limits] names. TestSwarmDrawsManySpaces has the plans for the one that costs most.
func TestDrawnPlansReachTheLimits(t *testing.T) {
	t.Parallel()
	need.Full(t)
	missing := slices.DeleteFunc(Limits(), func(name string) bool { return name == string(limits.SpacesPerNode) })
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
	run(crowdedPlan(), 1)
	for seed := uint64(1); seed <= 20 && slices.Contains(missing, string(limits.FetchTries)); seed++ {
		run(forgingPlan(), seed)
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

// crowdedPlan has together what few drawn plans with small limits have: guests, damaged ops in a row, and a give-up.
func crowdedPlan() *Plan {
	d := drawing{rng: split(1, "crowd"), shape: Shape{Cores: 3, Edges: 2}}
	d.plan = Plan{Length: 40 * time.Second, Settle: settleTime, SmallLimits: true, Messages: true, AheadOps: 1,
		Net: Quality{Delay: 20 * time.Millisecond}, Expect: Expect{Converge: true},
		Workload: &Workload{Every: time.Second, Roam: 0.5, Spaces: []string{"default", "store-42"}}}
	d.nodes()
	for i := range d.plan.Nodes {
		if n := &d.plan.Nodes[i]; !n.Core {
			n.Spaces, n.Join, n.Guests = nil, 0, 5*time.Second
			for _, at := range []time.Duration{5, 10, 15} {
				d.plan.Faults = append(d.plan.Faults, Fault{Kind: BitFlip, At: at * time.Second, Class: "op", Nodes: []string{n.Name}})
			}
		}
	}
	d.crowd()
	d.damageUnsent()
	return &d.plan
}

// forgingPlan damages ops at all nodes, on a network where answers are forged.
func forgingPlan() *Plan {
	p := crowdedPlan()
	p.Net.Corrupt.P, p.Faults = 0.001, nil
	for i, n := range p.Nodes {
		for at := 5 + i; at < 35; at += 10 {
			p.Faults = append(p.Faults, Fault{Kind: BitFlip, At: time.Duration(at) * time.Second, Class: "op", Nodes: []string{n.Name}})
		}
	}
	return p
}

// The manual says of every limit of sync whether drawn plans reach it. Times are no such limits.
func TestLimitsAreDocumented(t *testing.T) {
	t.Parallel()
	page, err := os.ReadFile("../docs/internals/simulator.md")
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
