package sim

import (
	"slices"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/sim/plan"
)

func largePlan() *plan.Plan {
	return &plan.Plan{
		Length:   time.Minute,
		Nodes:    []plan.NodePlan{{Name: "core", Core: true}, {Name: "a"}, {Name: "b"}},
		Workload: &plan.Workload{},
		Faults: []plan.Fault{
			{Kind: plan.Crash, At: time.Second, Nodes: []string{"a"}},
			{Kind: plan.Wipe, At: 2 * time.Second, Nodes: []string{"b"}},
		},
	}
}

func TestOnlyTheCauseAndTheCoreRemain(t *testing.T) {
	t.Parallel()
	best := largePlan()
	minimizePlan(best, 1, 1000, func(p *plan.Plan) (fails, stop bool) {
		fails = slices.ContainsFunc(p.Faults, func(f plan.Fault) bool { return f.Kind == plan.Wipe })
		if fails {
			best = p
		}
		return fails, false
	})
	if best.Size() != 3 || !best.Nodes[0].Core || best.Length > 3*time.Second {
		t.Errorf("got %+v, want a short plan with the core node, b and the wipe", best)
	}
}

func TestMinimizingEnds(t *testing.T) {
	t.Parallel()
	for _, stopAt := range []int{3, 100} {
		runs := 0
		minimizePlan(largePlan(), 1, 5, func(*plan.Plan) (fails, stop bool) {
			runs++
			return true, runs == stopAt
		})
		if want := min(stopAt, 5); runs != want {
			t.Errorf("stop at run %d: got %d runs, want %d", stopAt, runs, want)
		}
	}
}
