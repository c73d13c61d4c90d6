package e2e

import (
	"path/filepath"
	"testing"

	"github.com/causeway-sync/causeway/edge"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/testing/porttest"
	"github.com/causeway-sync/causeway/vclock"
)

// wantOrigins checks how many origins have written in the default space of a node.
func wantOrigins(t *testing.T, node string, want int) {
	t.Helper()
	v, err := vclock.Parse(e2etest.VersionOf(t, node))
	if err != nil || v.Len() != want {
		t.Fatalf("the space has %d origins, %v; want %d", v.Len(), err, want)
	}
}

// TestOrderlyRestartsKeepTheOrigin: an edge with neighbours that stops in order and reaches the core at its
// start adds no origin, also if a client writes at once. A start without the core adds one if it writes.
func TestOrderlyRestartsKeepTheOrigin(t *testing.T) {
	t.Parallel()
	c := e2etest.NewFounded(t, 0)
	till := c.AddSiteWith("till-1", func(cfg *edge.Config) {
		cfg.Site, cfg.Neighbours, cfg.Gossip = "shop", true, porttest.Address(t)
	})
	b := e2etest.NewBook(t)
	restart := func() {
		till.Run.End(t)
		c.StartSite(till)
	}
	mornings := func() {
		t.Helper()
		c.Converge("default", c.URLs()...)
		origin := e2etest.StatusOf(t, till.URL).Origin
		for range 3 {
			restart()
			e2etest.Await(t, "the origin to be resumed", func() bool { return e2etest.StatusOf(t, till.URL).Origin == origin })
			b.Write(till.URL, "s", 2)
		}
	}
	b.Write(till.URL, "s", 1)
	mornings()
	wantOrigins(t, till.URL, 1)

	till.Cut(false)
	restart() // nothing is written in this run
	till.Run.End(t)
	till.Cut(true)
	c.StartSite(till)
	e2etest.Await(t, "the origin to be resumed", func() bool {
		v, err := vclock.Parse(e2etest.VersionOf(t, till.URL))
		return err == nil && v.At(vclock.Origin(e2etest.StatusOf(t, till.URL).Origin)) > 0
	})
	b.Write(till.URL, "s", 1)
	wantOrigins(t, till.URL, 1)

	till.Cut(false)
	restart()
	b.Write(till.URL, "s", 1)
	till.Cut(true)
	mornings()
	wantOrigins(t, till.URL, 2)
	if st := e2etest.StatusOf(t, till.URL); st.InMode("origin_renewed") {
		t.Errorf("degraded %v; want no origin_renewed", st.Degraded)
	}
	c.Converge("default", c.URLs()...)
	b.Check(c.URLs()...)
}

// TestRestoredEdgeDoesNotResume: a copy of a stopped edge is put back so that the store cannot tell. The original
// has written since, and only a neighbour has that. The copy must not use those numbers again.
func TestRestoredEdgeDoesNotResume(t *testing.T) {
	t.Parallel()
	c := newShop(t, 2)
	till, other := c.Sites[0], c.Sites[1]
	b := e2etest.NewBook(t)
	b.Write(till.URL, "s", 1)
	c.Converge("default", c.URLs()...)
	origin := e2etest.StatusOf(t, till.URL).Origin
	till.Run.End(t)
	snapshot := filepath.Join(c.Dir, "snapshot")
	e2etest.CopyTo(t, snapshot, till.Dir)

	till.Config.Join = []string{other.Config.Gossip}
	c.StartSite(till)
	e2etest.Await(t, "the origin to be resumed", func() bool { return e2etest.StatusOf(t, till.URL).Origin == origin })
	cutAll(t, c)
	b.Write(till.URL, "s", 3)
	c.Converge("default", till.URL, other.URL)
	till.Run.End(t)
	other.Run.End(t)

	e2etest.Remove(t, till.Dir)
	e2etest.CopyTo(t, till.Dir, snapshot)
	e2etest.LooksTheSame(t, till.Dir)
	till.Cut(true)
	c.StartSite(till)
	c.Converge("default", till.URL, c.CoreURL)
	b.Write(till.URL, "s", 3)
	if st := e2etest.StatusOf(t, till.URL); st.Origin == origin || st.InMode("store_moved") {
		t.Fatalf("origin %s, was %s, degraded %v; want a new origin, though the store cannot tell", st.Origin, origin, st.Degraded)
	}
	other.Cut(true)
	c.StartSite(other)
	c.Converge("default", c.URLs()...)
	b.Check(c.URLs()...)
}
