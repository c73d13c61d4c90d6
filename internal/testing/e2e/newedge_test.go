package e2e

import (
	"fmt"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/tool/linkproxy"
)

// TestOpenAtNewEdge: a session that exists is not opened again at an edge that its space has yet to
// reach; one that does not exist is.
//
//test:norace writes and hashes 12,000 messages
func TestOpenAtNewEdge(t *testing.T) { e2etest.Virtual(t, testOpenAtNewEdge) }

func testOpenAtNewEdge(t *testing.T) {
	c := e2etest.NewCluster(t, 0)
	long := strings.Repeat("the history of the shop ", 40)
	const old = 120 // sessions, which keep the link busy for much longer than the calls take
	for i := range old {
		id := fmt.Sprintf("old-%d", i)
		e2etest.Call(t, "POST", c.CoreURL+e2etest.Sessions, map[string]any{"id": id}, 201, nil)
		var batch []map[string]any
		for j := range 100 {
			batch = append(batch, map[string]any{"role": "user", "content": fmt.Sprint(i, j, long)})
		}
		e2etest.Call(t, "POST", c.CoreURL+e2etest.Sessions+"/"+id+"/messages", map[string]any{"messages": batch}, 201, nil)
	}
	e2etest.Call(t, "POST", c.CoreURL+e2etest.Sessions, map[string]any{"id": "trip", "context": map[string]any{"paid": true}}, 201, nil)
	s := c.AddSiteBehind("edge-1", linkproxy.State{Up: true, BytesPerSecond: 20_000})
	e2etest.Await(t, "the edge to be attached", func() bool { return e2etest.StatusOf(t, s.URL).Link.State == "attached" })
	open := map[string]any{"id": "trip", "context": map[string]any{"paid": false}}
	if status, code := e2etest.Try(t, s.URL+e2etest.Sessions, open, nil); status != 409 || code != "session_exists" {
		t.Errorf("opening a session that exists: %d %s, want 409 session_exists", status, code)
	}
	together := map[string]any{"writes": []any{map[string]any{"session": "trip", "type": "append", "body": map[string]any{"role": "user", "content": "x"}}}}
	if status, code := e2etest.Try(t, s.URL+"/v1/spaces/default/batch", together, nil); status != 200 {
		t.Errorf("a batch that writes to it: %d %s, want 200", status, code)
	}
	e2etest.Call(t, "POST", s.URL+e2etest.Sessions, map[string]any{"id": "new"}, 201, nil)
	if here := e2etest.SessionIDs(t, s.URL); len(here) > old {
		t.Errorf("%d sessions are here already: this shows nothing", len(here))
	}
	s.Proxy.Set(linkproxy.State{Up: true})
	c.Converge("default", c.URLs()...)
}
