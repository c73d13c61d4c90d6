package gossip

import (
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"log"
	"log/slog"
	"maps"
	"net"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/memberlist"

	"github.com/causeway-sync/causeway/internal/testing/porttest"
	"github.com/causeway-sync/causeway/protocol/peers"
)

const patience = 30 * time.Second

// fast shortens the times of memberlist, its memory included.
func fast(mc *memberlist.Config) {
	mc.ProbeInterval, mc.ProbeTimeout = 100*time.Millisecond, 50*time.Millisecond
	mc.GossipInterval, mc.GossipToTheDeadTime = 20*time.Millisecond, 200*time.Millisecond
	mc.SuspicionMult, mc.PushPullInterval, mc.DeadNodeReclaimTime = 2, time.Second, 10*time.Millisecond
}

// wall cuts a node off, or has its packets swallowed. A ring that moves has a new
// transport behind the same wall.
type wall struct{ cut, deaf atomic.Bool }

type walled struct {
	memberlist.NodeAwareTransport
	*wall
}

func (w walled) WriteToAddress(b []byte, a memberlist.Address) (time.Time, error) {
	if w.cut.Load() || w.deaf.Load() {
		return time.Now(), nil
	}
	return w.NodeAwareTransport.WriteToAddress(b, a)
}

func (w walled) DialAddressTimeout(a memberlist.Address, d time.Duration) (net.Conn, error) {
	if w.cut.Load() {
		return nil, errors.New("cut off")
	}
	return w.NodeAwareTransport.DialAddressTimeout(a, d)
}

type testRing struct {
	*Ring
	cfg  Config
	wall *wall
	stop func()
}

func settings(t *testing.T, name, role string, join ...string) Config {
	return Config{
		Card:   peers.Card{Cluster: "shops", Node: name, Role: role, Site: "ham"},
		Listen: "127.0.0.1:0", Join: join, Dir: t.TempDir(), Log: slog.New(slog.DiscardHandler),
	}
}

func run(t *testing.T, cfg Config) *testRing {
	t.Helper()
	return runTuned(t, cfg, fast)
}

func runTuned(t *testing.T, cfg Config, tune func(*memberlist.Config)) *testRing {
	t.Helper()
	w := &wall{}
	cfg.tune = func(mc *memberlist.Config) {
		tune(mc)
		mc.Transport = walled{mc.Transport.(memberlist.NodeAwareTransport), w}
	}
	r, err := Start(t.Context(), cfg)
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan error, 1)
	go func() { done <- r.Run(ctx) }()
	stopped := false
	tr := &testRing{Ring: r, cfg: cfg, wall: w}
	tr.stop = func() {
		if stopped {
			return
		}
		stopped = true
		cancel()
		if err := <-done; err != nil {
			t.Errorf("%s: Run = %v", cfg.Card.Node, err)
		}
	}
	t.Cleanup(tr.stop)
	return tr
}

// states gives the state of each node that a ring knows.
func (r *testRing) states() map[string]peers.State {
	out := make(map[string]peers.State)
	for _, m := range r.Members() {
		out[m.Node] = m.State
	}
	return out
}

func until(t *testing.T, what string, so func() bool) {
	t.Helper()
	for deadline := time.Now().Add(patience); !so(); <-time.After(5 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatalf("no %s within %v", what, patience)
		}
	}
}

func (r *testRing) wants(t *testing.T, want map[string]peers.State) {
	t.Helper()
	until(t, fmt.Sprintf("%v at %s", want, r.cfg.Card.Node), func() bool { return maps.Equal(r.states(), want) })
}

// TestRings: core nodes watch each other, so do the edges of a site; they hear
// of each other.
func TestRings(t *testing.T) {
	t.Parallel()
	one := run(t, settings(t, "core-1", peers.Core))
	two := run(t, settings(t, "core-2", peers.Core, one.Addr()))
	till := run(t, settings(t, "till-1", peers.Edge, two.Addr()))
	desk := run(t, settings(t, "till-2", peers.Edge, till.Addr())) // knows its neighbour only
	one.wants(t, map[string]peers.State{"core-1": peers.Self, "core-2": peers.Alive, "till-1": peers.Heard, "till-2": peers.Heard})
	desk.wants(t, map[string]peers.State{"core-1": peers.Heard, "core-2": peers.Heard, "till-1": peers.Alive, "till-2": peers.Self})
	two.SetLoad(7)
	two.stop()
	one.wants(t, map[string]peers.State{"core-1": peers.Self, "core-2": peers.Away, "till-1": peers.Heard, "till-2": peers.Heard})
}

// TestPartition: what memberlist has forgotten is found again, without seeds. The
// same holds for a node that died and came back at another address.
func TestPartition(t *testing.T) {
	t.Parallel()
	one := run(t, settings(t, "core-1", peers.Core))
	two := run(t, settings(t, "core-2", peers.Core, one.Addr()))
	together := map[string]peers.State{"core-1": peers.Self, "core-2": peers.Alive}
	one.wants(t, together)
	one.wall.cut.Store(true)
	two.wall.cut.Store(true)
	one.wants(t, map[string]peers.State{"core-1": peers.Self, "core-2": peers.Away})
	two.wants(t, map[string]peers.State{"core-2": peers.Self, "core-1": peers.Away})
	until(t, "oblivion of memberlist", func() bool { return len(one.list.Members()) == 1 && len(two.list.Members()) == 1 })
	one.wall.cut.Store(false)
	two.wall.cut.Store(false)
	one.wants(t, together)

	two.wall.cut.Store(true) // it dies without a word
	two.stop()
	cfg := two.cfg
	cfg.Join = nil // the book alone must do
	// Else somebody has its old port already.
	if other, err := net.Listen("tcp", two.Addr()); err == nil {
		defer other.Close()
	}
	again := run(t, cfg)
	until(t, "core-2 at its new address", func() bool {
		for _, m := range one.Members() {
			if m.Node == "core-2" && m.State == peers.Alive && m.Gossip == again.Addr() {
				return true
			}
		}
		return false
	})
}

// TestWithoutUDP: with packets swallowed, nodes meet and stay together by TCP.
func TestWithoutUDP(t *testing.T) {
	t.Parallel()
	// A probe by TCP has the time between ProbeTimeout and the next probe. A busy machine needs much of that for the handshake.
	patient := func(mc *memberlist.Config) { fast(mc); mc.ProbeInterval = time.Second }
	one := runTuned(t, settings(t, "core-1", peers.Core), patient)
	one.wall.deaf.Store(true)
	cfg := settings(t, "core-2", peers.Core, one.Addr())
	two := runTuned(t, cfg, patient)
	two.wall.deaf.Store(true)
	one.wants(t, map[string]peers.State{"core-1": peers.Self, "core-2": peers.Alive})
	news := func() uint64 { one.mu.Lock(); defer one.mu.Unlock(); return one.book.News() }
	before := news()
	<-time.After(6 * time.Second) // twice the time until a silent node is dead
	if changes := news() - before; changes > 0 {
		t.Errorf("%d nodes were lost or came back although both answer by TCP", changes)
	}
}

// stranger speaks memberlist and says what it likes.
type stranger struct{ meta, state []byte }

func (s stranger) NodeMeta(int) []byte           { return s.meta }
func (stranger) NotifyMsg([]byte)                {}
func (stranger) GetBroadcasts(int, int) [][]byte { return nil }
func (s stranger) LocalState(bool) []byte        { return s.state }
func (stranger) MergeRemoteState([]byte, bool)   {}
func callOnce(t *testing.T, name, addr string, s stranger) {
	t.Helper()
	mc := memberlist.DefaultLocalConfig()
	mc.Name, mc.BindAddr, mc.BindPort, mc.Delegate = name, "127.0.0.1", 0, s
	mc.Logger = log.New(&logWriter{log: slog.New(slog.DiscardHandler)}, "", 0)
	m, err := memberlist.Create(mc)
	if err != nil {
		t.Fatal(err)
	}
	_, _ = m.Join([]string{addr}) // whether it is told so is none of our business
	if err := m.Shutdown(); err != nil {
		t.Error(err)
	}
}

// TestStrangers: lies are counted by their kind, and nobody new is known.
func TestStrangers(t *testing.T) {
	t.Parallel()
	r := run(t, settings(t, "core-1", peers.Core))
	known := run(t, settings(t, "core-2", peers.Core, r.Addr()))
	want := map[string]peers.State{"core-1": peers.Self, "core-2": peers.Alive}
	r.wants(t, want)
	card := peers.Card{Cluster: "banks", Node: "core-9", Role: peers.Core, Edition: 1}
	old := known.book.Self()
	old.Edition, old.NATS = 1, "elsewhere:1"
	for reason, s := range map[string]stranger{
		"malformed": {meta: make([]byte, memberlist.MetaMaxSize)},
		"foreign":   {meta: card.Append(nil)},
		"stale":     {state: append([]byte{0, 0, 0, 0, 0, byte(len(old.Append(nil)))}, old.Append(nil)...)},
		"too_long":  {state: make([]byte, 1<<20)},
	} {
		before := r.refused(reason)
		callOnce(t, "core-9", r.Addr(), s)
		until(t, reason, func() bool { return r.refused(reason) > before })
	}
	foreign := settings(t, "core-2", peers.Core, r.Addr()) // one of our names, too
	foreign.Card.Cluster = "banks"
	run(t, foreign)
	before := r.refused("foreign")
	until(t, "call from the other cluster", func() bool { return r.refused("foreign") > before })
	r.wants(t, want)
	known.wants(t, map[string]peers.State{"core-2": peers.Self, "core-1": peers.Alive})
}

func (r *testRing) refused(reason string) uint64 { return r.Refused()[reason] }

// TestKeys: who has none of the keys stays out, and keys are changed one node
// after the other.
func TestKeys(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "keys")
	write := func(keys ...byte) {
		var text strings.Builder
		text.WriteString("# made by a test\n")
		for _, k := range keys {
			text.WriteString(base64.StdEncoding.EncodeToString([]byte(strings.Repeat(string(rune(k)), 32))) + "\n")
		}
		if err := os.WriteFile(file, []byte(text.String()), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	keyed := func(name string, join ...string) Config {
		cfg := settings(t, name, peers.Core, join...)
		cfg.KeyFile = file
		return cfg
	}
	write('a')
	one := run(t, keyed("core-1"))
	keyless := run(t, settings(t, "core-8", peers.Core, one.Addr())) // no key
	write('b', 'a')
	two := run(t, keyed("core-2", one.Addr()))
	write('c')
	wrong := run(t, keyed("core-9", one.Addr()))
	write('b', 'a')
	for _, r := range []*testRing{keyless, two, wrong} {
		until(t, "the failure names the key and the address", func() bool {
			why := r.Failure()
			return strings.HasPrefix(why, "gossip_key") && strings.Contains(why, one.Addr())
		})
	}
	if s := one.states(); len(s) != 1 {
		t.Errorf("core-1 knows %v, want nobody: it cannot read the new key yet", s)
	}
	if err := one.keys.reload(t.Context()); err != nil {
		t.Fatal(err)
	}
	one.wants(t, map[string]peers.State{"core-1": peers.Self, "core-2": peers.Alive})
	until(t, "the failure ends", func() bool { return two.Failure() == "" })
	for _, keys := range []string{"badef", "b"} { // one reload removes four keys
		write([]byte(keys)...)
		if err := one.keys.reload(t.Context()); err != nil || len(one.keys.ring.GetKeys()) != len(keys) {
			t.Errorf("reload = %v, %d keys, want %d", err, len(one.keys.ring.GetKeys()), len(keys))
		}
	}
	if err := os.WriteFile(file, []byte("c2hvcnQ=\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := one.keys.reload(t.Context()); err == nil || strings.Contains(err.Error(), "c2hvcnQ") {
		t.Errorf("reload of a short key = %v, want an error that does not show it", err)
	}
}

// TestOpenLeavesNothing: a ring that cannot be opened says why and keeps no port.
func TestOpenLeavesNothing(t *testing.T) {
	t.Parallel()
	long := settings(t, "core-1", peers.Core)
	long.Advertise = strings.Repeat("a", 200)
	long.Card.API, long.Card.NATS = long.Advertise+":1", long.Advertise+":2"
	l, err := net.Listen("tcp", porttest.Address(t))
	if err != nil {
		t.Fatal(err)
	}
	long.Listen = l.Addr().String()
	if _, err := Open(t.Context(), long); err == nil {
		t.Error("a taken port is opened")
	}
	if err := l.Close(); err != nil {
		t.Fatal(err)
	}
	if _, err := Open(t.Context(), long); !errors.Is(err, peers.ErrTooLong) {
		t.Errorf("Open = %v, want %v", err, peers.ErrTooLong)
	}
	if l, err = net.Listen("tcp", long.Listen); err != nil {
		t.Fatalf("the port was kept: %v", err)
	}
	if err := l.Close(); err != nil {
		t.Error(err)
	}
}

// TestIPv6 also shows that a name may be listened on.
func TestIPv6(t *testing.T) {
	t.Parallel()
	cfg := settings(t, "core-1", peers.Core)
	cfg.Listen = "[::1]:0"
	if l, err := net.Listen("tcp", cfg.Listen); err != nil {
		t.Skip("no IPv6 here")
	} else if err := l.Close(); err != nil {
		t.Fatal(err)
	}
	one := run(t, cfg)
	two := settings(t, "core-2", peers.Core, one.Addr())
	two.Listen = "[::1]:0"
	run(t, two)
	one.wants(t, map[string]peers.State{"core-1": peers.Self, "core-2": peers.Alive})
	named := settings(t, "core-3", peers.Core)
	named.Listen = "localhost:0"
	if r := run(t, named); !strings.HasPrefix(r.Addr(), "127.0.0.1:") && !strings.HasPrefix(r.Addr(), "[::1]:") {
		t.Errorf("localhost listens on %s", r.Addr())
	}
}

func TestReachable(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ listener, advertise, want string }{
		{"127.0.0.1:1", "", "127.0.0.1:1"}, {"[::1]:1", "", "[::1]:1"}, {"0.0.0.0:1", "till-1.shop", "till-1.shop:1"},
		{"[::]:1", "2001:db8::1", "[2001:db8::1]:1"}, {"till-1:1", "", "till-1:1"}, {"", "x", ""},
	} {
		if got := Reachable(c.listener, c.advertise); got != c.want {
			t.Errorf("Reachable(%q, %q) = %q, want %q", c.listener, c.advertise, got, c.want)
		}
	}
	if got := Reachable("0.0.0.0:1", ""); strings.HasPrefix(got, "0.0.0.0") && ownAddress().IsValid() {
		t.Errorf("Reachable(0.0.0.0:1) = %q, want an address of this machine", got)
	}
}

// Open is Start for a test, which cannot go on without the ring.
func Open(ctx context.Context, cfg Config) (*Ring, error) {
	r, err := Start(ctx, cfg)
	if err != nil {
		return nil, err
	}
	if _, down := r.Down(); down != nil {
		return nil, errors.Join(down, r.Close())
	}
	return r, nil
}
