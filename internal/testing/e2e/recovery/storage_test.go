package recovery

import (
	"bytes"
	"fmt"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/protocol"
)

// A core node that lost its store reads it from the stream again; one that
// lost the stream too is filled by the edges.
func TestWipedCore(t *testing.T) {
	t.Parallel()
	for _, lost := range []string{"store", "."} {
		t.Run(strings.ReplaceAll(lost, ".", "all"), func(t *testing.T) {
			t.Parallel()
			c := e2etest.NewCluster(t, 2)
			b := e2etest.NewBook(t)
			b.Write(c.Sites[0].URL, "a", 20)
			b.Write(c.Sites[1].URL, "b", 20)
			b.Write(c.CoreURL, "c", 20)
			before := c.Converge("default", c.URLs()...)
			c.Core.End(t)
			b.Write(c.Sites[0].URL, "a", 5)
			e2etest.Remove(t, filepath.Join(c.CoreConfig.Data, lost))
			c.StartCore()
			after := c.Converge("default", c.URLs()...)
			if before.Digest == after.Digest {
				t.Errorf("digest %s before and after further writes", after.Digest)
			}
			b.Write(c.CoreURL, "c", 5)
			b.Write(c.Sites[1].URL, "b", 5)
			c.Converge("default", c.URLs()...)
			b.Check(c.URLs()...)
		})
	}
}

// An edge that lost everything gets it back from the core, and writes on.
func TestWipedEdge(t *testing.T) {
	t.Parallel()
	c := e2etest.NewCluster(t, 2)
	b := e2etest.NewBook(t)
	b.Write(c.Sites[0].URL, "a", 30)
	b.Write(c.Sites[1].URL, "b", 30)
	c.Converge("default", c.URLs()...)
	origin := e2etest.StatusOf(t, c.Sites[0].URL).Origin
	c.Sites[0].Run.End(t)
	e2etest.Remove(t, c.Sites[0].Dir)
	c.StartSite(c.Sites[0])
	c.Converge("default", c.URLs()...)
	if got := e2etest.StatusOf(t, c.Sites[0].URL).Origin; got == origin {
		t.Errorf("origin is %s before and after", got)
	}
	b.Write(c.Sites[0].URL, "a", 5)
	c.Converge("default", c.URLs()...)
	b.Check(c.URLs()...)
}

// An edge whose directory is replaced by an older copy notices it, takes a new
// origin, and gets back what the core holds.
func TestOlderCopyOfEdge(t *testing.T) {
	t.Parallel()
	for _, way := range []string{"copied", "moved"} {
		t.Run(way, func(t *testing.T) {
			t.Parallel()
			c := e2etest.NewCluster(t, 2)
			b := e2etest.NewBook(t)
			s := c.Sites[0]
			b.Write(s.URL, "a", 20)
			c.Converge("default", c.URLs()...)
			s.Run.End(t)
			old := filepath.Join(c.Dir, "old")
			e2etest.CopyTo(t, old, s.Dir)
			c.StartSite(s)
			b.Write(s.URL, "a", 20)
			b.Write(c.Sites[1].URL, "b", 5)
			c.Converge("default", c.URLs()...)
			origin := e2etest.StatusOf(t, s.URL).Origin
			s.Run.End(t)
			e2etest.Remove(t, s.Dir)
			if way == "copied" {
				e2etest.CopyTo(t, s.Dir, old)
			} else if err := os.Rename(old, s.Dir); err != nil {
				t.Fatal(err)
			}
			s.Cut(false)
			c.StartSite(s)
			st := e2etest.StatusOf(t, s.URL)
			if st.Origin == origin || !st.InMode("store_moved") {
				t.Errorf("restored: origin %s, was %s; degraded %v, want a new origin and store_moved",
					st.Origin, origin, st.Degraded)
			}
			b.Write(s.URL, "a2", 5) // before the core could tell
			s.Cut(true)
			c.Converge("default", c.URLs()...)
			b.Write(s.URL, "a", 5)
			c.Converge("default", c.URLs()...)
			b.Check(c.URLs()...)
		})
	}
}

// A snapshot of a whole machine brings an older store back that looks like the
// one that was there. The core shows that it holds more of the edge's feed, or
// other content; the edge takes a new origin and makes its ops again.
func TestSnapshotOfEdge(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name                  string
		before, after, behind int // messages before the snapshot, after it, and after it was brought back
	}{
		{"core holds more", 20, 20, 0},
		{"fork, core holds more", 20, 20, 7},
		{"fork, edge holds more", 20, 7, 20},
		{"fork at the first op", 0, 7, 9},
		{"fork, long", 60, 80, 90},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			testSnapshot(t, e2etest.NewCluster(t, 2), c.before, c.after, c.behind)
		})
	}
}

// The records of the session in which the edge forks are more than one transaction of its store can hold.
func TestSnapshotOfEdgeWithALongSession(t *testing.T) {
	t.Parallel()
	const batches, batch = 16, 250
	c := e2etest.NewCluster(t, 2)
	s, other := c.Sites[0], c.Sites[1]
	e2etest.Call(t, "POST", s.URL+e2etest.Sessions, map[string]any{"id": "long"}, http.StatusCreated, nil)
	messages := slices.Repeat([]any{map[string]any{"role": "user", "content": "earlier"}}, batch)
	for i := range batches {
		e2etest.Call(t, "POST", c.Sites[i%2].URL+e2etest.Sessions+"/long/messages", map[string]any{"messages": messages},
			http.StatusCreated, nil, "Idempotency-Key", fmt.Sprint(i))
		c.Converge("default", c.URLs()...)
	}
	s.Run.End(t)
	snapshot := filepath.Join(c.Dir, "snapshot")
	e2etest.CopyTo(t, snapshot, s.Dir)
	c.StartSite(s)
	e2etest.Say(t, s.URL, "long", "user", "before the edge was put back")
	c.Converge("default", c.URLs()...)
	s.Run.End(t)
	e2etest.Remove(t, s.Dir)
	e2etest.CopyTo(t, s.Dir, snapshot)
	e2etest.LooksTheSame(t, s.Dir)
	s.Cut(false)
	c.StartSite(s)
	e2etest.Say(t, s.URL, "long", "user", "after it was put back")
	s.Cut(true)
	c.Converge("default", c.URLs()...)
	if got := len(e2etest.Messages(t, other.URL, "default", "long")); got != batches*batch+2 {
		t.Errorf("the other edge has %d messages, want %d", got, batches*batch+2)
	}
}

// The stream cannot refuse a packed frame that forks. The stores do, and the edge makes its ops again.
func TestSnapshotWithPackedFrames(t *testing.T) {
	t.Parallel()
	for name, start := range map[string]func(testing.TB, int) *e2etest.Cluster{"plain": e2etest.NewCluster, "founded": e2etest.NewFounded} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := start(t, 0)
			c.Core.End(t)
			c.CoreConfig.PackFrames = true
			c.StartCore()
			c.AddSite("edge-1")
			c.AddSite("edge-2")
			testSnapshot(t, c, 20, 7, 9)
			var answer struct{ Durability string }
			e2etest.Call(t, "POST", c.Sites[0].URL+e2etest.Sessions+"/a/messages", map[string]any{"role": "user", "content": "firm"},
				http.StatusCreated, &answer, "Causeway-Durability", "core")
			if answer.Durability != "core" {
				t.Errorf("durability %q, want core", answer.Durability)
			}
			if packs := packsStored(t, c.CoreConfig.Data); packs == 0 {
				t.Error("the streams hold no pack")
			}
		})
	}
}

// packsStored counts how often the files below dir have the subject of a pack.
func packsStored(t *testing.T, dir string) (n int) {
	t.Helper()
	subject := []byte(protocol.PackedSubject(protocol.Partition("default", 4)))
	err := filepath.WalkDir(dir, func(path string, _ fs.DirEntry, err error) error {
		if err != nil || filepath.Ext(path) != ".blk" {
			return err
		}
		b, err := os.ReadFile(path)
		n += bytes.Count(b, subject)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return n
}

func testSnapshot(t *testing.T, c *e2etest.Cluster, before, after, behind int) {
	b := e2etest.NewBook(t)
	s := c.Sites[0]
	b.Write(c.Sites[1].URL, "other", 1)
	c.Converge("default", c.URLs()...)
	if before > 0 {
		b.Write(s.URL, "a", before)
	}
	c.Converge("default", c.URLs()...)
	s.Run.End(t)
	snapshot := filepath.Join(c.Dir, "snapshot")
	e2etest.CopyTo(t, snapshot, s.Dir)
	c.StartSite(s)
	origin := e2etest.StatusOf(t, s.URL).Origin
	b.Write(s.URL, "b", after)
	b.Write(s.URL, "other", after)
	c.Converge("default", c.URLs()...)
	s.Run.End(t)
	e2etest.Remove(t, s.Dir)
	e2etest.CopyTo(t, s.Dir, snapshot)
	e2etest.LooksTheSame(t, s.Dir)
	s.Cut(false)
	c.StartSite(s)
	st := e2etest.StatusOf(t, s.URL)
	if st.Origin != origin || st.InMode("store_moved") {
		t.Fatalf("the snapshot was noticed at the start: origin %s, was %s, degraded %v", st.Origin, origin, st.Degraded)
	}
	if behind > 0 {
		b.Write(s.URL, "c", behind)
		b.Write(s.URL, "other", behind)
	}
	s.Cut(true)
	b.Write(s.URL, "other", 300) // while the nodes find out
	c.Converge("default", c.URLs()...)
	st = e2etest.StatusOf(t, s.URL)
	if st.Origin == origin || !st.InMode("origin_renewed") {
		t.Errorf("origin %s, was %s, degraded %v; want a new origin and origin_renewed", st.Origin, origin, st.Degraded)
	}
	b.Write(s.URL, "d", 5)
	b.Write(c.Sites[1].URL, "other", 5)
	c.Converge("default", c.URLs()...)
	b.CheckContents(c.URLs()...)
}

// Two edges run from one directory that was cloned, under one name. Nothing
// that either of them acknowledged is lost.
func TestClonedEdge(t *testing.T) {
	t.Parallel()
	c := e2etest.NewCluster(t, 2)
	b := e2etest.NewBook(t)
	one := c.Sites[0]
	b.Write(one.URL, "a", 20)
	c.Converge("default", c.URLs()...)
	one.Run.End(t)
	clone := filepath.Join(c.Dir, "clone")
	e2etest.CopyTo(t, clone, one.Dir)
	c.StartSite(one)
	two := c.AddSite("edge-3")
	two.Run.End(t)
	two.Dir, two.Config.Data, two.Config.Node, two.Config.API = clone, clone, one.Name, "127.0.0.1:0"
	c.StartSite(two)
	if a, b := e2etest.StatusOf(t, one.URL).Origin, e2etest.StatusOf(t, two.URL).Origin; a == b {
		t.Fatalf("both write under %s", a)
	}
	for i := range 4 {
		b.Write(one.URL, "a", 5)
		b.Write(two.URL, fmt.Sprintf("clone-%d", i), 5)
		b.Write(c.Sites[1].URL, "b", 5)
	}
	c.Converge("default", c.URLs()...)
	b.Check(c.URLs()...)
}
