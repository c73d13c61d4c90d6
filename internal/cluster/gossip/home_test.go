package gossip

import (
	"net"
	"net/netip"
	"sync/atomic"
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/porttest"
	"github.com/causeway-sync/causeway/protocol/peers"
)

// TestMoves: a node whose machine gets another address is found there by its ring and
// by those whom it never calls, without a restart.
func TestMoves(t *testing.T) {
	t.Parallel()
	const before, after = "127.0.0.1", "127.0.0.2"
	if l, err := net.Listen("tcp", after+":0"); err != nil {
		t.Skip("this system has one loopback address")
	} else if err := l.Close(); err != nil {
		t.Fatal(err)
	}
	var moved atomic.Bool
	cfg := settings(t, "core-2", peers.Core)
	cfg.at = func() (place, error) {
		ip := netip.MustParseAddr(before)
		if moved.Load() {
			ip = netip.MustParseAddr(after)
		}
		return place{bind: ip, shown: ip}, nil
	}
	two := run(t, cfg)
	one := run(t, settings(t, "core-1", peers.Core, two.Addr()))
	till := run(t, settings(t, "till-1", peers.Edge, one.Addr()))
	seen := func(r *testRing, host string) func() bool {
		return func() bool {
			for _, m := range r.Members() {
				if at, _, _ := net.SplitHostPort(m.Gossip); m.Node == "core-2" && m.State != peers.Away && at == host {
					return true
				}
			}
			return false
		}
	}
	until(t, "core-2 at core-1", seen(one, before))
	until(t, "core-2 at till-1", seen(till, before))
	moved.Store(true)
	until(t, "new address at core-1", seen(one, after))
	one.wants(t, map[string]peers.State{"core-1": peers.Self, "core-2": peers.Alive, "till-1": peers.Heard})
	till.SetCut(true) // as when its link goes down: else it calls in a minute or two
	until(t, "new address at till-1", seen(till, after))
}

// TestStartsWithoutTheRing: a port that somebody else has does not keep a node from
// starting. It says why it takes no part, and does so when the port is free.
func TestStartsWithoutTheRing(t *testing.T) {
	t.Parallel()
	taken, err := net.Listen("tcp", porttest.Address(t))
	if err != nil {
		t.Fatal(err)
	}
	cfg := settings(t, "core-1", peers.Core)
	cfg.Listen = taken.Addr().String()
	r := run(t, cfg)
	if since, why := r.Down(); why == nil || since.IsZero() || r.Addr() != "" {
		t.Errorf("Down = %v, %v at %q, want a reason", since, why, r.Addr())
	}
	if err := taken.Close(); err != nil {
		t.Fatal(err)
	}
	until(t, "listener", func() bool { _, why := r.Down(); return why == nil && r.Addr() == cfg.Listen })
	two := run(t, settings(t, "core-2", peers.Core, cfg.Listen))
	two.wants(t, map[string]peers.State{"core-1": peers.Alive, "core-2": peers.Self})
}

// TestStays: a name with two addresses does not send the ring to and fro.
func TestStays(t *testing.T) {
	t.Parallel()
	one, two := netip.MustParseAddr("192.0.2.1"), netip.MustParseAddr("192.0.2.2")
	at := stay(netip.Addr{}, []netip.Addr{two, one})
	if next := stay(at, []netip.Addr{one, two}); at != two || next != two {
		t.Errorf("the ring goes from %v to %v", at, next)
	}
	if next := stay(at, []netip.Addr{one}); next != one {
		t.Errorf("the ring stays at %v, which is gone", next)
	}
}
