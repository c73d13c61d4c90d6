//go:build soak

package e2e

import (
	"net/http"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
)

// TestSoakLeaderKilled: sixteen writers at three edges go on while the leader of their
// stream is killed, again and again. It tells how long acknowledgements of each level
// paused, and how long edges were without a core node; nothing is lost or doubled.
func TestSoakLeaderKilled(t *testing.T) {
	f := e2etest.NewFleet(t, 3, 3)
	e2etest.Call(t, "POST", f.Edges[0].URL()+e2etest.Sessions, map[string]any{"id": e2etest.SharedSession},
		http.StatusCreated, nil)
	f.Converge()
	c := e2etest.StartChaos(t, 1, f.Edges...)
	for range 5 {
		c.Tally.Await(t, "durability core", 100)
		usual := c.Tally.TakeGaps()
		leader := leaderOf(t, f)
		if leader == nil {
			t.Fatal("the stream has no leader, though it takes ops")
		}
		attached := len(e2etest.StatusOf(t, leader.URL()).Core.Attached)
		leader.Kill()
		killed := time.Now()
		f.Within("edges attached elsewhere", func() bool {
			for _, e := range f.Edges {
				if l := e2etest.ViewOf(t, e.URL()).Link; l.State != "attached" || l.Core == leader.Config.Node {
					return false
				}
			}
			return true
		})
		moved := time.Since(killed)
		c.Tally.Await(t, "durability core", 100)
		gaps := c.Tally.TakeGaps()
		t.Logf("%s killed, with %d nodes attached: edges elsewhere after %v; no acknowledgement at level core for %v (before: %v), at level local for %v (before: %v)",
			leader.Config.Node, attached, moved, gaps["durability core"], usual["durability core"], gaps["asked for local"], usual["asked for local"])
		leader.Start()
	}
	c.Finish()
	f.Converge()
	c.Check(f.URLs()...)
	t.Logf("%d messages acknowledged, %d at level core, %d tries failed", c.Tally.Total("all"),
		c.Tally.Total("durability core"), c.Tally.Total("retry"))
}
