package releases

import (
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/testing/porttest"
)

// An edge of 0.8.0 writes expiries into a space that it may only read, and can never send them. Its upgrade drops those ops, and
// keeps what its clients wrote. The edge has left the messages at the core, and one of the sessions was erased meanwhile.
func TestReaderIsFreedAfterUpgrade(t *testing.T) {
	t.Parallel()
	old, dir, nats := Numbered("0.8.0").Binary(t), t.TempDir(), porttest.Address(t)
	hub, till := certifiedNode(t, dir, "core", "core-1", nats), certifiedNode(t, dir, "edge", "till-1", nats, "--history", "1s")
	till.Spaces = []string{"store-1"}
	administer(t, old, hub.Data, "cluster", "found", "acme", "--name", "core-1")
	hub.Start(old)
	admit(t, old, hub, till.Data, "--spaces", "store-1,default:read")
	awaitAttached(t, till.Start(old).URL)
	backlog := func() (ops uint64) {
		for _, s := range e2etest.StatusOf(t, till.URL).Spaces {
			ops += s.Backlog
		}
		return ops
	}
	open(t, hub.URL+e2etest.Sessions, "prices", "office")
	e2etest.Say(t, hub.URL, "prices", "user", "apples cost 3")
	for i, id := range []string{"offer", "erased"} { // the edge writes each expiry under another origin
		e2etest.Call(t, "POST", hub.URL+e2etest.Sessions, object{"id": id, "ttl": "8s"}, 201, nil)
		e2etest.Say(t, hub.URL, id, "user", strings.Repeat("20 % off today. ", 100))
		e2etest.Await(t, "the edge to write an expiry", func() bool { return backlog() == uint64(i+1) })
		till.Stop()
		awaitAttached(t, till.Start(old).URL)
	}
	e2etest.Call(t, "DELETE", hub.URL+e2etest.Sessions+"/erased", nil, 200, nil)
	e2etest.Await(t, "the erasure at the edge", func() bool {
		return strings.Contains(e2etest.Page(t, till.URL+e2etest.Sessions+"/erased"), "session_erased")
	})
	seen := e2etest.VersionOf(t, till.URL) // names the ops that will be dropped
	hub.Stop()
	open(t, till.URL+"/v1/spaces/store-1/sessions", "unsent", "ann")
	till.Stop()

	till.Start(today(t))
	hub.Start(today(t))
	e2etest.Await(t, "the backlog to go", func() bool { return backlog() == 0 })
	e2etest.Say(t, hub.URL, "prices", "user", "pears cost 4")
	e2etest.Await(t, "the edge to catch up", func() bool { return e2etest.VersionOf(t, till.URL) == e2etest.VersionOf(t, hub.URL) })
	e2etest.Call(t, "GET", hub.URL+"/v1/spaces/store-1/sessions/unsent", nil, 200, nil)
	e2etest.Call(t, "GET", till.URL+e2etest.Sessions+"/offer", nil, 410, nil)
	e2etest.Call(t, "GET", till.URL+e2etest.Sessions+"/erased", nil, 410, nil)
	if got := e2etest.Texts(e2etest.Messages(t, till.URL, "default", "prices")); !slices.Equal(got, []string{`"apples cost 3"`, `"pears cost 4"`}) {
		t.Errorf("the edge shows the prices %q", got)
	}
	if page := e2etest.Page(t, till.URL+"/v1/spaces/default/changes?since="+url.QueryEscape(seen)); !strings.Contains(page, "pears") {
		t.Errorf("a follower from before the upgrade gets %s, want the new price", page)
	}
	administer(t, today(t), till.Data, "verify", "--node", till.URL)
}
