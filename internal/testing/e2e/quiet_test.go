package e2e

import (
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
)

// A quiet edge stores the core's confirmations with its next commit. Without one it stores them when it stops, so that
// it shows no backlog after a start without its link.
func TestQuietEdgeKeepsItsCursorsAtAStop(t *testing.T) {
	e2etest.Virtual(t, testQuietEdgeKeepsItsCursorsAtAStop)
}

func testQuietEdgeKeepsItsCursorsAtAStop(t *testing.T) {
	c := e2etest.NewCluster(t, 0)
	till := c.AddSite("till")
	e2etest.Call(t, "POST", till.URL+e2etest.Sessions, map[string]any{"id": "s"}, 201, nil)
	e2etest.Say(t, till.URL, "s", "user", "hello", "Causeway-Durability", "core")
	e2etest.Await(t, "an empty outbox", func() bool { return e2etest.StatusOf(t, till.URL).Spaces[0].Backlog == 0 })
	till.Cut(false)
	till.Run.End(t)
	c.StartSite(till)
	if space := e2etest.StatusOf(t, till.URL).Spaces[0]; space.Ops == 0 || space.Backlog != 0 {
		t.Errorf("after a start without the link: %d ops and a backlog of %d, want ops and no backlog", space.Ops, space.Backlog)
	}
}
