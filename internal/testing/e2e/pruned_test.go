package e2e

import (
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
)

// The core asks each edge about a pruning, and then all nodes free the checkpoints.
func TestPrunedCheckpointsLeaveOnceEachEdgeHasThePruning(t *testing.T) {
	e2etest.Virtual(t, testPrunedCheckpointsLeaveOnceEachEdgeHasThePruning)
}

func testPrunedCheckpointsLeaveOnceEachEdgeHasThePruning(t *testing.T) {
	const pruned = "checkpoint-5d41b7e0"
	c := e2etest.NewCluster(t, 0)
	office, shop := c.AddSite("office"), c.AddSite("shop")
	thread := e2etest.Sessions + "/thread"
	patch := func(key string, graph map[string]any) {
		e2etest.Call(t, "PATCH", office.URL+thread+"/context", map[string]any{"langgraph": graph}, 200, nil, "Idempotency-Key", key)
	}
	shows := func(node string) bool { return strings.Contains(e2etest.Page(t, node+thread+"/changes"), pruned) }
	e2etest.Call(t, "POST", office.URL+e2etest.Sessions, map[string]any{"id": "thread"}, 201, nil)
	patch("first", map[string]any{"a-1": pruned})
	e2etest.Await(t, "the shop to have the thread", func() bool { return len(e2etest.SessionIDs(t, shop.URL)) == 1 })
	e2etest.Await(t, "the shop to have the checkpoint", func() bool { return shows(shop.URL) })

	patch("prune", map[string]any{"a-1": nil, "b-1": "kept", "prune-b": true})
	for _, node := range c.URLs() {
		e2etest.Await(t, node+" to free the checkpoint", func() bool { return !shows(node) })
	}
}
