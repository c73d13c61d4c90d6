package e2e

import (
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
)

// A core node delivers its own write before a majority has it. The edge must not report that write as at the core.
//
//test:system runs nodes as processes
func TestWriteOfALoneCoreNodeIsNotAtTheCore(t *testing.T) {
	t.Parallel()
	f := e2etest.NewFleet(t, 3, 1)
	core, edge := f.Cores[0].URL(), f.Edges[0].URL()
	e2etest.Call(t, "POST", core+e2etest.Sessions, map[string]any{"id": "s"}, 201, nil)
	f.Converge()
	e2etest.AwaitReady(t, core)
	f.Cores[1].Kill()
	f.Cores[2].Kill()
	e2etest.Say(t, core, "s", "assistant", "on one disk")
	e2etest.Converge(t, "default", core, edge)
	state := func() (string, uint64) {
		return e2etest.Messages(t, edge, "default", "s")[0].Durability, e2etest.StatusOf(t, edge).Spaces[0].Backlog
	}
	if level, backlog := state(); level != "local" || backlog == 0 {
		t.Errorf("the edge shows level %s and a backlog of %d", level, backlog)
	}
	f.Cores[1].Start()
	e2etest.Await(t, "the write to be at the core", func() bool {
		level, backlog := state()
		return level == "core" && backlog == 0
	})
}
