package generate_test

import (
	"slices"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/testing/need"
	"github.com/causeway-sync/causeway/protocol/limits"
	"github.com/causeway-sync/causeway/sim"
	"github.com/causeway-sync/causeway/sim/generate"
	"github.com/causeway-sync/causeway/sim/plan"
)

// Drawn plans reach every limit that [sim.Limits] names.
func TestDrawnPlansReachTheLimits(t *testing.T) {
	t.Parallel()
	need.Full(t)
	missing := sim.Limits()
	run := func(p *plan.Plan, seed uint64) {
		r, err := sim.Run(p, seed, sim.Options{})
		if err != nil {
			t.Fatal(err)
		}
		if r.Failed() {
			t.Errorf("seed %d: %v", seed, r.Problems[0])
		}
		missing = slices.DeleteFunc(missing, func(name string) bool { return r.Limits[name] > 0 })
	}
	for i, p := range generate.PilePlans() {
		run(p, uint64(i))
	}
	run(generate.CrowdedPlan(), 1)
	for seed := uint64(1); seed <= 20 && slices.Contains(missing, string(limits.FetchTries)); seed++ {
		run(forgingPlan(), seed)
	}
	shrunk := func(name string) bool {
		return plan.SmallLimits[limits.Name(name)] > 0 || name == "MaxAttachments" || name == string(limits.CreditWindow)
	}
	for seed := uint64(1); seed <= 200 && slices.ContainsFunc(missing, shrunk); seed++ {
		p := generate.Draw(seed, generate.Shape{Cores: 3, Edges: 5, Length: 30 * time.Second})
		p.SmallLimits = true
		if len(p.Expect.Without) == 0 && p.Length < time.Minute && len(p.Calls) < 500 {
			run(p, seed)
		}
	}
	if len(missing) > 0 {
		t.Errorf("no plan reached %v", missing)
	}
}

// forgingPlan damages ops at all nodes, on a network where answers are forged.
func forgingPlan() *plan.Plan {
	p := generate.CrowdedPlan()
	p.Net.Corrupt.P, p.Faults = 0.001, nil
	for i, n := range p.Nodes {
		for at := 5 + i; at < 35; at += 10 {
			p.Faults = append(p.Faults, plan.Fault{Kind: plan.BitFlip, At: time.Duration(at) * time.Second, Class: "op", Nodes: []string{n.Name}})
		}
	}
	return p
}
