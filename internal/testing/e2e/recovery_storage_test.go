package e2e

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/testing/porttest"
)

// A core node that lost its store reads it from the stream again; one that
// lost the stream too is filled by the edges.
func TestWipedCore(t *testing.T) {
	t.Parallel()
	for _, lost := range []string{"store", "."} {
		e2etest.RunVirtual(t, strings.ReplaceAll(lost, ".", "all"), func(t *testing.T) {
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
func TestWipedEdge(t *testing.T) { e2etest.Virtual(t, testWipedEdge) }

func testWipedEdge(t *testing.T) {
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
		e2etest.RunVirtual(t, way, func(t *testing.T) {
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

// Two edges run from one directory that was cloned, under one name. Nothing
// that either of them acknowledged is lost.
func TestClonedEdge(t *testing.T) { e2etest.Virtual(t, testClonedEdge) }

func testClonedEdge(t *testing.T) {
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
	two.Dir, two.Config.Data, two.Config.Node, two.Config.API = clone, clone, one.Name, porttest.Address(t)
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
