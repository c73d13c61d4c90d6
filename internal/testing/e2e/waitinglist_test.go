package e2e

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/client"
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

func TestQuestionWaitsUntilStaffHaveSeenIt(t *testing.T) {
	e2etest.Virtual(t, testQuestionWaitsUntilStaffHaveSeenIt)
}

func testQuestionWaitsUntilStaffHaveSeenIt(t *testing.T) {
	c, ctx := e2etest.NewCluster(t, 1), e2etest.Context(t)
	site := c.Sites[0]
	shop, office := newDesk(t, site.URL), newDesk(t, c.CoreURL)
	must := func(_ any, err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	ask := func() {
		time.Sleep(time.Minute)
		must(shop.Append(ctx, client.Draft{Role: "user", Text: "Hello?"}))
		must(shop.SetWaiting(ctx, "handoff", true))
	}
	waitsSince := func() (since time.Time) {
		c.Converge("default", c.URLs()...)
		var page waiting.Page
		e2etest.Call(t, http.MethodGet, c.CoreURL+"/v1/waiting", nil, http.StatusOK, &page)
		if page.Count > 0 {
			since = page.Waiting[0].Since
		}
		return since
	}
	ask()
	began := waitsSince()
	site.Cut(false)
	ask()
	must(office.Reply(ctx, "It is on shelf 3."))
	site.Cut(true)
	if since := waitsSince(); began.IsZero() || !since.Equal(began) {
		t.Fatalf("after the cut the customer waits since %v, want %v", since, began)
	}

	page, err := office.Document(ctx)
	must(page, err)
	ask()
	waitsSince()
	labels := c.CoreURL + client.Path("default", "chat", "/labels")
	e2etest.Call(t, http.MethodPatch, labels+"?seen="+page.Version, object{"waiting.handoff": nil}, http.StatusOK, nil)
	e2etest.Call(t, http.MethodPatch, labels+"?seen=!", object{"waiting.handoff": nil}, http.StatusBadRequest, nil)
	if since := waitsSince(); !since.Equal(began) {
		t.Fatalf("after a removal from an old page the customer waits since %v, want %v", since, began)
	}
	must(office.Reply(ctx, "Somebody is coming."))
	if since := waitsSince(); !since.IsZero() {
		t.Fatalf("after a reply to all questions the customer waits since %v", since)
	}
}
