package e2e

import (
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/edge"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
)

// awaitInSync returns the first status in which an edge has the ops of another node and says that it is in sync.
func awaitInSync(t *testing.T, site *e2etest.Site, with string) (st service.Status) {
	t.Helper()
	e2etest.Await(t, site.Name+" to be in sync", func() bool {
		if e2etest.VersionOf(t, site.URL) != e2etest.VersionOf(t, with) {
			return false
		}
		e2etest.Call(t, "GET", site.URL+"/v1/status", nil, 200, &st)
		return *st.InSync
	})
	return st
}

func TestEdgeInSyncServesEverythingOffline(t *testing.T) {
	e2etest.Virtual(t, testEdgeInSyncServesEverythingOffline)
}

func testEdgeInSyncServesEverythingOffline(t *testing.T) {
	c := e2etest.NewCluster(t, 1)
	till, s, scan := c.Sites[0], open(t, c.CoreURL, "ann"), strings.Repeat("scan ", 30_000)
	e2etest.Say(t, c.CoreURL, "ann", "user", long("document"))
	e2etest.Call(t, "PATCH", s+"/context", object{"note": long("note")}, 200, nil)
	e2etest.Call(t, "POST", s+"/messages", object{"role": "assistant", "tool_calls": []object{{"id": "c1", "name": "find", "arguments": object{}}}}, 201, nil)
	var claimed struct{ Claim struct{ ID string } }
	e2etest.Call(t, "POST", s+"/tools/c1/claim", object{"by": "worker"}, 201, &claimed)
	e2etest.Call(t, "POST", s+"/tools/c1/complete", object{"claim": claimed.Claim.ID, "result": long("result")}, 200, nil)
	e2etest.Attach(t, c.CoreURL, "bob", scan)
	awaitInSync(t, till, c.CoreURL)

	till.Cut(false)
	till.Run.End(t)
	c.StartSite(till)
	s = till.URL + e2etest.Sessions + "/ann"
	shows(t, s, long("note"))
	shows(t, s+"/messages", long("document"))
	shows(t, s+"/tools/c1", long("result"))
	if view := e2etest.Page(t, till.URL+e2etest.Sessions+"/bob/messages?view=model&for=openai"); len(view) < len(scan) {
		t.Errorf("the model gets %.300s", view)
	}
}

func TestNewValuesDisplaceOldOnesInAFullCache(t *testing.T) {
	e2etest.Virtual(t, testNewValuesDisplaceOldOnesInAFullCache)
}

func testNewValuesDisplaceOldOnesInAFullCache(t *testing.T) {
	c := e2etest.NewCluster(t, 0)
	till := c.AddSiteWith("edge-1", func(cfg *edge.Config) { cfg.Sync.FileCache = 500_000 })
	for left, id := range []string{"one", "two", "three"} {
		open(t, c.CoreURL, id)
		e2etest.Say(t, c.CoreURL, id, "user", long(id))
		st := awaitInSync(t, till, c.CoreURL)
		if files := e2etest.FilesAt(t, till.URL, id); len(files) != 1 || st.FilesToCome.LeftAtCore != left {
			t.Fatalf("session %s has the files %v with %+v, want one file, and %d left at the core", id, files, st.FilesToCome, left)
		}
	}
}
