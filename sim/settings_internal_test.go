package sim

import (
	"errors"
	"testing"

	"github.com/causeway-sync/causeway/internal/sync/syncconfig"
	"github.com/causeway-sync/causeway/sim/plan"
)

// Each node gets the configuration keys of its role, and a plan with a value that a node would refuse is not run.
func TestPlanConfig(t *testing.T) {
	t.Parallel()
	p := &plan.Plan{Nodes: []plan.NodePlan{{Name: "core-1", Core: true}, {Name: "edge-1"}}, Config: syncconfig.Keys{FileCache: 5}}
	w, err := newWorld(p, 1, Options{})
	if err != nil {
		t.Fatal(err)
	}
	if edge, core := w.byLane["edge-1"].settings(), w.byLane["core-1"].settings(); edge.FileCache != 5 || core.Keys != syncconfig.Default() {
		t.Errorf("the edge has %+v and the core node %+v", edge.Keys, core.Keys)
	}
	p.Config.FileCache = -1
	if _, err := Run(p, 1, Options{}); !errors.Is(err, errPlan) {
		t.Errorf("a negative size gives %v", err)
	}
}
