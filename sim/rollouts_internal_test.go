package sim

import (
	"slices"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/sim/check"
	"github.com/causeway-sync/causeway/sim/plan"
)

// Versions spread while an edge is cut off and another one crashes, and the judge notices an edge that uses what is not for
// it, or what was taken back.
func TestRolloutsAreJudged(t *testing.T) {
	t.Parallel()
	p := &plan.Plan{Length: 3 * time.Minute, Rollouts: 6, Settle: time.Minute, Nodes: []plan.NodePlan{{Name: "core-1", Core: true}},
		Faults: []plan.Fault{{Kind: plan.Partition, At: 20 * time.Second, For: time.Minute, Nodes: []string{"edge-2"}},
			{Kind: plan.Crash, At: 40 * time.Second, For: 5 * time.Second, Nodes: []string{"edge-3"}}}}
	for _, name := range []string{"edge-1", "edge-2", "edge-3", "edge-4", "edge-5"} {
		p.Nodes = append(p.Nodes, plan.NodePlan{Name: name})
	}
	r, err := Run(p, 7, Options{})
	if err != nil {
		t.Fatal(err)
	}
	if len(r.Problems) > 0 || r.Facts["version_started"] < 4 || r.Facts["version_back"] == 0 || r.Facts["version_used"] < 100 {
		t.Errorf("problems %+v, facts %v", r.Problems, r.Facts)
	}

	w, err := newWorld(p, 7, Options{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(w.endTasks)
	w.beginAll()
	for range 80 {
		w.pass(rolloutEvery)
		clear(w.rolling.most)
	}
	if !slices.ContainsFunc(w.problems, func(v check.Violation) bool { return v.Check == "only the share of a rollout has its newest version" }) {
		t.Errorf("nobody notices that edges use versions which were not decided for them: %+v", w.problems)
	}
}
