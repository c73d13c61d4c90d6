package e2e

import (
	"path/filepath"
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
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

// TestDiskSnapshotCannotFork puts a copy of a stopped edge back so that the store cannot tell. The original has written
// since, and only a neighbour has those writes. The copy must not use their numbers again.
//
//test:system gossip needs UDP sockets
func TestDiskSnapshotCannotFork(t *testing.T) {
	t.Parallel()
	c := newShop(t, 2)
	till, other := c.Sites[0], c.Sites[1]
	b := e2etest.NewBook(t)
	b.Write(till.URL, "s", 1)
	c.Converge("default", c.URLs()...)
	till.Run.End(t)
	snapshot := filepath.Join(c.Dir, "snapshot")
	e2etest.CopyTo(t, snapshot, till.Dir)

	till.Config.Join = []string{other.Config.Gossip}
	c.StartSite(till)
	c.Converge("default", c.URLs()...)
	cutAll(t, c)
	b.Write(till.URL, "s", 3)
	c.Converge("default", till.URL, other.URL)
	till.Run.End(t)
	other.Run.End(t)

	e2etest.Remove(t, till.Dir)
	e2etest.CopyTo(t, till.Dir, snapshot)
	e2etest.LooksTheSame(t, till.Dir)
	c.StartSite(till)
	b.Write(till.URL, "s", 3)
	till.Cut(true)
	other.Cut(true)
	c.StartSite(other)
	c.Converge("default", c.URLs()...)
	b.Check(c.URLs()...)
	wantOrigins(t, c.CoreURL, 3)
	if st := e2etest.StatusOf(t, till.URL); st.InMode("store_moved") || st.InMode("origin_renewed") {
		t.Errorf("degraded %v; want an edge that noticed nothing and had nothing to heal", st.Degraded)
	}
}
