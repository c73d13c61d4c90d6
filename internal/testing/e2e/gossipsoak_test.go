//go:build soak

package e2e

import (
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
)

// TestSoakFindEachOther: three core nodes and three edges that know one gossip
// address each become one cluster; edges leave a core node that is killed; and all
// find each other when all but one core node came back at other addresses, although
// most of what they were told to join is gone.
func TestSoakFindEachOther(t *testing.T) {
	f := newFinders(t, 3, 3)
	f.Start()
	known, ready := whole(t, f)
	t.Logf("cold start: all known everywhere after %v, ready after %v", known, ready)
	agree(t, f, "hello")

	for _, c := range f.Cores {
		left := 0
		for _, e := range f.Edges {
			if e2etest.ViewOf(t, e.URL()).Link.Core == c.Config.Node {
				left++
			}
		}
		c.Kill()
		took := f.Within("edges elsewhere", func() bool {
			for _, e := range f.Edges {
				if l := e2etest.ViewOf(t, e.URL()).Link; l.State != "attached" || l.Core == c.Config.Node {
					return false
				}
			}
			return true
		})
		t.Logf("%s killed: its %d edges are attached elsewhere after %v", c.Config.Node, left, took)
		c.Start()
		whole(t, f)
		agree(t, f, "after-"+c.Config.Node)
	}

	f.Terminate()
	for _, p := range f.All()[1:] {
		move(t, p)
	}
	f.Start()
	known, ready = whole(t, f)
	t.Logf("other addresses: all known everywhere after %v, ready after %v", known, ready)
	agree(t, f, "again")
}
