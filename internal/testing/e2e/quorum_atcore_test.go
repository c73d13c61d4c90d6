package e2e

import (
	"slices"
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
)

// A core node delivers its own write before a majority has it. The edge must not report that write as at the core.
//
//test:system runs nodes as processes
func TestWriteOfALoneCoreNodeIsNotAtTheCore(t *testing.T) {
	t.Parallel()
	f := e2etest.NewFleet(t, 3, 1)
	edge := f.Edges[0].URL()
	e2etest.Call(t, "POST", f.Cores[0].URL()+e2etest.Sessions, map[string]any{"id": "s"}, 201, nil)
	f.Converge()
	// A core node without a majority takes no new edge. So the node that stays must be the one that has the edge.
	attachedTo := e2etest.ViewOf(t, edge).Link.Core
	lone := slices.IndexFunc(f.Cores, func(p *e2etest.Process) bool { return p.Config.Node == attachedTo })
	if lone < 0 {
		t.Fatalf("the edge is attached to %q, which is no core node", attachedTo)
	}
	core, second, third := f.Cores[lone].URL(), f.Cores[(lone+1)%3], f.Cores[(lone+2)%3]
	e2etest.AwaitReady(t, core)
	second.Kill()
	third.Kill()
	e2etest.Say(t, core, "s", "assistant", "on one disk")
	e2etest.Converge(t, "default", core, edge)
	state := func() (string, uint64) {
		return e2etest.Messages(t, edge, "default", "s")[0].Durability, e2etest.StatusOf(t, edge).Spaces[0].Backlog
	}
	if level, backlog := state(); level != "local" || backlog == 0 {
		t.Errorf("the edge shows level %s and a backlog of %d", level, backlog)
	}
	second.Start()
	e2etest.Await(t, "the write to be at the core", func() bool {
		level, backlog := state()
		return level == "core" && backlog == 0
	})
}
