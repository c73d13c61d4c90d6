package e2e

import (
	"net/http"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/session/waiting"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
)

func TestWaitingListAtACutOffEdge(t *testing.T) { e2etest.Virtual(t, testWaitingListAtACutOffEdge) }

func testWaitingListAtACutOffEdge(t *testing.T) {
	c := e2etest.NewCluster(t, 1)
	site := c.Sites[0]
	list := func(node string) (page waiting.Page) {
		e2etest.Call(t, http.MethodGet, node+"/v1/waiting", nil, http.StatusOK, &page)
		return page
	}
	site.Cut(false)
	openFor(t, site.URL, "s", "ann")
	e2etest.Call(t, http.MethodPatch, site.URL+e2etest.Sessions+"/s/labels", waiting.Failed.Patch().Set, http.StatusOK, nil)
	local := list(site.URL)
	if local.Count != 1 || local.Waiting[0].Labels["user"] != "ann" {
		t.Fatalf("the edge lists %+v, want Ann's session", local)
	}
	site.Cut(true)
	e2etest.Await(t, "the core lists the session with its age", func() bool {
		page := list(c.CoreURL)
		_, age, found := strings.Cut(e2etest.Page(t, c.CoreURL+"/metrics"), `causeway_waiting_oldest_seconds{reason="failed"} `)
		return page.Count == 1 && page.Waiting[0].Since.Equal(local.Waiting[0].Since) && found && !strings.HasPrefix(age, "0\n")
	})
	eraseAnn(t, c.CoreURL, 1)
	e2etest.Await(t, "the erasure empties the edge's list", func() bool { return list(site.URL).Count == 0 })
}
