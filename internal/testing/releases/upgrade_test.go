package releases

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/store"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/testing/need"
)

// Three core nodes and two edges are upgraded as docs/operate/upgrade.md says.
func TestRollingUpgrade(t *testing.T) {
	t.Parallel()
	need.Full(t)
	Each(t, All, func(t *testing.T, r Release) {
		nodes := cluster(t, t.TempDir(), 3, 2)
		startAll(r.Binary(t), nodes...)
		upgradeOneByOne(t, r, nodes)
	})
}

// The stored clusters with certificates run with their own release first, and are then upgraded node by node.
func TestRollingUpgradeWithCertificates(t *testing.T) {
	t.Parallel()
	need.Full(t)
	eachCertified(t, func(t *testing.T, r Release, c certified) {
		binary := r.Binary(t)
		nodes := c.nodes(t, r.Unpack(t, c.name))
		startAll(binary, nodes...)
		upgradeOneByOne(t, r, nodes)
		c.check(t, r, nodes)
	})
}

// upgradeOneByOne restarts each node with today's binary. All nodes exchange writes in each mix of versions, and each
// node gets a write that it missed while it was stopped.
func upgradeOneByOne(t *testing.T, r Release, nodes []*Node) {
	t.Helper()
	const session = "upgrade"
	open(t, nodes[0].URL+e2etest.Sessions, session, "operator")
	converge(t, nodes...)
	exchange(t, session, nodes...)
	for i, n := range nodes {
		n.Stop()
		e2etest.Say(t, nodes[(i+1)%len(nodes)].URL, session, "user", "while a node is stopped")
		// A known fault, described in docs/releases/0.2.0.md: core nodes of 0.1.0 answer no question about files, so the first
		// upgraded one takes them for absent, and is not ready until a second one is upgraded.
		unready := r.Version == "0.1.0" && i == 0
		if unready {
			n.spawn(today(t))
			e2etest.Await(t, "the node to lack only the comparison of files", func() bool { return waitsForFiles(t, n) })
		} else {
			n.Start(today(t))
			e2etest.AwaitReady(t, nodes[0].URL)
		}
		converge(t, nodes...)
		exchange(t, session, nodes...)
		if status, _ := e2etest.Do(t, "GET", n.URL+"/readyz", nil, nil); unready && status == 200 {
			t.Error("the known fault is gone: remove it from this test and from docs/releases/0.2.0.md")
		}
	}
	if have, want := len(e2etest.Messages(t, nodes[0].URL, "default", session)), len(nodes)*(len(nodes)+2); have != want {
		t.Errorf("the upgraded cluster has %d messages, want %d", have, want)
	}
}

func waitsForFiles(t *testing.T, n *Node) bool {
	status, _ := e2etest.Do(t, "GET", n.URL+"/readyz?durability=local", nil, nil)
	return status == 200 && strings.Contains(e2etest.Page(t, n.URL+"/readyz"), "not compared")
}

// A node keeps an op that its release cannot apply, and applies it after the upgrade. Expiry came with 0.2.0.
func TestNewKindAfterUpgrade(t *testing.T) {
	t.Parallel()
	hub := NewCore(t, "core-1").Start(Numbered("0.1.0").Binary(t))
	till := NewEdge(t, "edge-1", hub.NATS).Start(today(t))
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
	if e2etest.Call(t, "GET", hub.URL+e2etest.Sessions+"/s", nil, 200, &s); !s.Expires.Equal(end) {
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

		till := NewEdge(t, "edge-1", hub.NATS).Start(today(t))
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

// After going back to a release and upgrading again, a search by label finds the sessions that were opened meanwhile.
// That also holds if the first start after the upgrade ends early.
func TestBackToTheReleaseAndOn(t *testing.T) {
	t.Parallel()
	need.Full(t)
	Each(t, All, func(t *testing.T, r Release) {
		n := NewEdge(t, "edge-1")
		for i, binary := range []string{today(t), r.Binary(t)} {
			open(t, n.Start(binary).URL+e2etest.Sessions, fmt.Sprint("s", i+1), "ann")
			n.Stop()
		}
		reopen := func() (foreign bool) { // as a start that is killed before it has migrated anything
			s, err := store.Open(store.DefaultOptions(n.Data))
			must(t, err)
			foreign = s.Foreign()
			must(t, s.Close())
			return foreign
		}
		if have, want := reopen(), r.Version == "0.1.0"; have != want { // later releases write the journal
			t.Errorf("the store reports writes that bypassed its journal: %v, want %v", have, want)
		}
		if found := sessionsOf(t, n.Start(today(t)).URL, "label=user=ann"); !slices.Equal(found, []string{"s1", "s2"}) {
			t.Errorf("the search finds %v, want s1 and s2", found)
		}
		n.Stop()
		if reopen() {
			t.Error("the next start would run all migrations again")
		}
	})
}
