package sim

import (
	"slices"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/sim/check"
	"github.com/causeway-sync/causeway/sim/plan"
)

func toolPlan(faults ...plan.Fault) *plan.Plan {
	return &plan.Plan{Length: 2 * time.Minute, ToolCalls: 40, Settle: time.Minute, Faults: faults, Nodes: []plan.NodePlan{
		{Name: "core-1", Core: true}, {Name: "core-2", Core: true}, {Name: "core-3", Core: true},
		{Name: "edge-1"}, {Name: "edge-2"}, {Name: "edge-3"}}}
}

// While nothing fails, the core decides every claim. An edge that is cut off decides by itself, and soon stops waiting.
func TestToolCallsAreClaimed(t *testing.T) {
	t.Parallel()
	calm, err := Run(toolPlan(), 1, Options{})
	if err != nil {
		t.Fatal(err)
	}
	if f := calm.Facts; calm.Failed() || f["claim_granted"] < 40 || f["claim_refused"] < 40 ||
		f["claim_local"]+f["claim_without_core"]+f["claim_undecided"]+f["claim_after_its_slot"]+f["breaker_opened"] > 0 {
		t.Errorf("without faults: problems %+v, facts %v", calm.Problems, f)
	}
	cut, err := Run(toolPlan(plan.Fault{Kind: plan.Partition, At: 10 * time.Second, For: 90 * time.Second, Nodes: []string{"edge-2"}}), 1, Options{})
	if err != nil {
		t.Fatal(err)
	}
	if f := cut.Facts; cut.Failed() || f["claim_local"] == 0 || f["claim_without_core"] == 0 || f["breaker_opened"] != 1 {
		t.Errorf("with an edge cut off: problems %+v, facts %v", cut.Problems, f)
	}
}

// The oracle notices when a claim stream that forgets its slots at once lets two executors run a call.
func TestSecondExecutorIsNoticed(t *testing.T) {
	t.Parallel()
	w, err := newWorld(toolPlan(), 1, Options{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(w.endTasks)
	w.beginAll()
	w.runUntil(w.plan.Length, func() bool {
		clear(w.slots.bySubject)
		return len(w.problems) > 0
	})
	if !slices.ContainsFunc(w.problems, func(v check.Violation) bool { return v.Check == oneRuns }) {
		t.Errorf("problems %+v, want %q", w.problems, oneRuns)
	}
}
