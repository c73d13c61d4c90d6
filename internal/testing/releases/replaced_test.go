package releases

import (
	"fmt"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/run/config"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/testing/need"
)

// A released edge that joins after values were freed shows the same session, knows the retries, and loses no write.
func TestFreedValuesAtReleasedEdge(t *testing.T) {
	t.Parallel()
	need.Full(t)
	Each(t, All, func(t *testing.T, r Release) {
		const path, writes = e2etest.Sessions + "/s", 20
		hub, released := NewCore(t, "core-1"), r.Binary(t)
		hub.Retention = config.Duration(time.Second)
		hub.Start(today(t))
		till, old := NewEdge(t, "edge-1", hub.NATS).Start(today(t)), NewEdge(t, "edge-old", hub.NATS)
		set := func(n *Node, i int) {
			e2etest.Call(t, "PATCH", n.URL+path+"/context", object{"v": i}, 200, nil, "Idempotency-Key", fmt.Sprint("write-", i))
		}
		awaitFreed := func(n *Node) {
			e2etest.Await(t, "the values to be freed at "+n.URL, func() bool { return changesOfType(t, n.URL+path, "replaced") == writes })
		}
		open(t, till.URL+e2etest.Sessions, "s", "ann")
		set(till, 0)
		for i := range writes {
			set(till, i+1)
		}
		awaitFreed(hub)
		awaitFreed(till)
		old.Start(released)
		converge(t, hub, till, old)
		e2etest.Call(t, "PATCH", old.URL+path+"/context", object{"late": 1}, 200, nil)
		converge(t, hub, till, old)
		for _, n := range []*Node{hub, till, old} {
			set(n, 5)
			var s struct{ Context struct{ V, Late int } }
			if e2etest.Call(t, "GET", n.URL+path, nil, 200, &s); s.Context.V != writes || s.Context.Late != 1 {
				t.Errorf("%s shows %+v after a retry", n.URL, s.Context)
			}
		}
		old.Stop()
		awaitFreed(old.Start(today(t)))
		exchange(t, "s", hub, till, old)
	})
}

func changesOfType(t *testing.T, session, kind string) (count int) {
	t.Helper()
	var page struct{ Changes []struct{ Type string } }
	e2etest.Call(t, "GET", session+"/changes?limit=1000", nil, 200, &page)
	for _, c := range page.Changes {
		if c.Type == kind {
			count++
		}
	}
	return count
}
