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

// While nothing fails, the core decides every claim. An edge that is cut off decides some by itself, and soon stops waiting.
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

// Default claims under cuts and crashes at drawn moments: no call is granted twice, and cut-off edges still decide theirs.
func TestDefaultClaimsUnderCuts(t *testing.T) {
	t.Parallel()
	facts := map[string]int{}
	for seed := range uint64(6) {
		rng := plan.Rand(seed, "cuts")
		p := toolPlan()
		p.ToolCalls = 80
		for i := range 9 {
			f := plan.Fault{Kind: plan.Partition, At: time.Duration(rng.Int64N(int64(90 * time.Second))), Nodes: []string{p.Nodes[3+i%3].Name}}
			f.For = time.Second + time.Duration(rng.Int64N(int64(29*time.Second)))
			if i >= 6 {
				f.Kind, f.For = plan.Crash, time.Second
			}
			p.Faults = append(p.Faults, f)
		}
		got, err := Run(p, seed, Options{})
		if err != nil {
			t.Fatal(err)
		}
		if got.Failed() || got.Facts["claim_decider_forgotten"] > 0 && got.Facts["space_handed_over"] == 0 {
			t.Errorf("seed %d: problems %+v, facts %v", seed, got.Problems, got.Facts)
		}
		for _, name := range []string{"claim_by_decider", "claim_without_core", "claim_granted", "decider_reminded"} {
			facts[name] += int(got.Facts[name])
		}
	}
	for name, count := range facts {
		if count == 0 {
			t.Errorf("%s never happened: %v", name, facts)
		}
	}
	t.Log(facts)
}

// Spares, withdrawals and hand-overs meet new streams, a restored core, and an edge that stays away.
func TestDecidersUnderChanges(t *testing.T) {
	t.Parallel()
	facts := map[string]int{}
	for seed := range uint64(12) {
		rng := plan.Rand(seed, "changes")
		at := func() time.Duration { return time.Duration(rng.Int64N(int64(50 * time.Second))) }
		p := toolPlan()
		p.Length, p.ToolCalls = time.Minute, 60
		cores := []string{"core-1", "core-2", "core-3"}
		if seed%2 == 0 {
			p.Nodes, cores = p.Nodes[2:], cores[2:]
		}
		for _, edge := range []string{"edge-1", "edge-2", "edge-3"} {
			p.Faults = append(p.Faults, plan.Fault{Kind: plan.Partition, At: at(), For: time.Second + at()/2, Nodes: []string{edge}})
		}
		p.Faults = append(p.Faults, [...]plan.Fault{
			{Kind: plan.StreamAway, At: at()},
			{Kind: plan.Restore, At: 5*time.Second + at(), For: time.Second, Ago: 3 * time.Second, Nodes: cores},
			{Kind: plan.Partition, At: at(), For: time.Minute, Nodes: []string{"edge-1"}},
		}[seed%3])
		got, err := Run(p, seed, Options{})
		if err != nil {
			t.Fatal(err)
		}
		if got.Failed() {
			t.Errorf("seed %d: problems %+v", seed, got.Problems)
		}
		for _, name := range []string{"claim_by_decider", "space_owned", "space_withdrawn", "space_handed_over"} {
			facts[name] += int(got.Facts[name])
		}
	}
	for name, count := range facts {
		if count == 0 {
			t.Errorf("%s never happened: %v", name, facts)
		}
	}
	t.Log(facts)
}
