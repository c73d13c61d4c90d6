package releases

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/testing/need"
)

// A node keeps an op that its release cannot apply, and applies it after the upgrade. Expiry came with 0.2.0.
// The writer runs 0.7.0, the last release that syncs with such a node.
func TestNewKindAfterUpgrade(t *testing.T) {
	t.Parallel()
	hub := NewCore(t, "core-1").Start(Numbered("0.1.0").Binary(t))
	till := NewEdge(t, "edge-1", hub.NATS).Start(Numbered("0.7.0").Binary(t))
	end := time.Date(2099, 12, 31, 23, 59, 59, 0, time.UTC)
	open(t, till.URL+e2etest.Sessions, "s", "ann")
	e2etest.Say(t, till.URL, "s", "user", "until the end of the year 2099")
	e2etest.Call(t, "POST", till.URL+e2etest.Sessions+"/s/expiry", object{"at": end}, 200, nil)
	e2etest.Say(t, till.URL, "s", "user", "and on")
	converge(t, hub, till)
	stopAll(hub, till)
	hub.Start(today(t))
	var s struct {
		Expires time.Time `json:"expires_at"`
	}
	e2etest.Call(t, "GET", hub.URL+e2etest.Sessions+"/s", nil, 200, &s)
	if !s.Expires.Equal(end) {
		t.Errorf("the upgraded node says that the session expires at %v, want %v", s.Expires, end)
	}
}

// A core node from before erasure by label obeys the erasures, and applies labels and requests after its upgrade.
func TestEraseByLabelAfterUpgrade(t *testing.T) {
	t.Parallel()
	need.Full(t)
	Each(t, Before("0.3.0"), func(t *testing.T, r Release) {
		awaitOnly := func(n *Node, ids ...string) {
			t.Helper()
			e2etest.Await(t, fmt.Sprint(n.URL, " to have only ", ids), func() bool { return slices.Equal(sessionsOf(t, n.URL, ""), ids) })
		}
		hub := NewCore(t, "core-1").Start(r.Binary(t))
		open(t, hub.URL+e2etest.Sessions, "unseen", "ann")
		// A core node of 0.1.0 exits with 1 if it is stopped before it has read its streams. It serves an edge only after that.
		probe := NewEdge(t, "probe", hub.NATS).Start(r.Binary(t))
		awaitOnly(probe, "unseen")
		stopAll(hub, probe)

		till := NewEdge(t, "edge-1", hub.NATS).Start(Numbered("0.7.0").Binary(t))
		c := e2etest.Admin(t, till.URL, till.Data)
		open(t, till.URL+e2etest.Sessions, "seen", "ann")
		if done, err := c.EraseLabel(t.Context(), "default", "user=ann"); err != nil || done.Sessions != 1 {
			t.Fatalf("EraseLabel gives %+v, %v, want one session", done, err)
		}
		open(t, till.URL+e2etest.Sessions, "back", "guest")
		_, err := c.Session("default", "back").Label(t.Context(), map[string]string{"user": "ann"})
		must(t, err)
		open(t, till.URL+e2etest.Sessions, "last", "bob")
		awaitOnly(hub.Start(r.Binary(t)), "back", "last", "unseen")
		stopAll(hub, till)

		awaitOnly(hub.Start(today(t)), "back", "last")
		if found := sessionsOf(t, hub.URL, "label=user=ann"); !slices.Equal(found, []string{"back"}) {
			t.Errorf("the upgraded node finds %v by the new label", found)
		}
	})
}
