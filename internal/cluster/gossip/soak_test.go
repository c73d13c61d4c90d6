//go:build soak

package gossip

import (
	"fmt"
	"os"
	"testing"
	"time"

	"github.com/hashicorp/memberlist"

	"github.com/causeway-sync/causeway/protocol/peers"
)

// TestSoakLongPartition cuts five members off from each other for fifteen minutes, or
// CAUSEWAY_SOAK_FOR, with the times that ship: far longer than memberlist remembers. It
// tells how long it takes after the healing until each knows all others again.
func TestSoakLongPartition(t *testing.T) {
	span := 15 * time.Minute
	if text := os.Getenv("CAUSEWAY_SOAK_FOR"); text != "" {
		var err error
		if span, err = time.ParseDuration(text); err != nil {
			t.Fatalf("CAUSEWAY_SOAK_FOR: %v", err)
		}
	}
	shipped := func(*memberlist.Config) {}
	first := runTuned(t, settings(t, "core-1", peers.Core), shipped)
	rings := []*testRing{first}
	for i := 2; i <= 5; i++ {
		rings = append(rings, runTuned(t, settings(t, fmt.Sprintf("core-%d", i), peers.Core, first.Addr()), shipped))
	}
	whole := func() bool {
		for _, r := range rings {
			alive := 0
			for _, s := range r.states() {
				if s == peers.Alive {
					alive++
				}
			}
			if alive != len(rings)-1 {
				return false
			}
		}
		return true
	}
	within := func(limit time.Duration) time.Duration {
		began := time.Now()
		for ; !whole(); <-time.After(50 * time.Millisecond) {
			if time.Since(began) > limit {
				t.Fatalf("not all know all others after %v: %v", limit, first.states())
			}
		}
		return time.Since(began)
	}
	t.Logf("cold start: %v", within(time.Minute))
	for _, r := range rings {
		r.wall.cut.Store(true)
	}
	<-time.After(span)
	if n := len(first.list.Members()); n != 1 {
		t.Errorf("memberlist still knows %d members after %v", n, span)
	}
	for _, r := range rings {
		r.wall.cut.Store(false)
	}
	t.Logf("after a partition of %v all know all others again within %v", span, within(time.Minute))
}
