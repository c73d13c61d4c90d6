package peers

import (
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"
	"time"
)

// testBook is a book with a clock.
type testBook struct {
	*Book
	now time.Time
}

var epoch = time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)

func newBook(self Card) *testBook {
	return &testBook{NewBook(epoch, self, rand.New(rand.NewPCG(1, 2))), epoch}
}

func (b *testBook) hear(c Card) error {
	_, err := b.Hear(b.now, b.now, c)
	return err
}

func (b *testBook) member(t *testing.T, name string) Member {
	t.Helper()
	for _, m := range b.Members(b.now) {
		if m.Node == name {
			return m
		}
	}
	t.Fatalf("no %s in %+v", name, b.Members(b.now))
	return Member{}
}

// TestLies: what is wrong is counted and changes nothing.
func TestLies(t *testing.T) {
	t.Parallel()
	b := newBook(coreCard("core-1"))
	known := coreCard("core-2")
	known.Edition = 7
	if err := b.hear(known); err != nil {
		t.Fatal(err)
	}
	before := b.Members(b.now)
	old := known
	old.Edition, old.NATS = 6, "elsewhere:1"
	foreign := coreCard("core-2")
	foreign.Cluster, foreign.Edition = "banks", 99
	later := coreCard("core-2")
	later.Protocol, later.Edition = 1000, 99
	for reason, lie := range map[string]struct {
		card Card
		want error
	}{"stale": {old, ErrStale}, "foreign": {foreign, ErrForeign}, "version": {later, ErrVersion}} {
		if err := b.hear(lie.card); !errors.Is(err, lie.want) {
			t.Errorf("Hear(%s) = %v, want %v", reason, err, lie.want)
		}
	}
	if _, err := b.Told(b.now, []byte("nonsense")); !errors.Is(err, ErrMalformed) {
		t.Errorf("Told = %v, want %v", err, ErrMalformed)
	}
	if _, err := b.Told(b.now, make([]byte, maxTold+1)); !errors.Is(err, ErrTooLong) {
		t.Errorf("Told = %v, want %v", err, ErrTooLong)
	}
	if after := b.Members(b.now); !slices.Equal(before, after) {
		t.Errorf("lies changed the book from %+v to %+v", before, after)
	}
	want := map[string]uint64{"stale": 1, "foreign": 1, "version": 1, "malformed": 1, "too_long": 1}
	if got := b.Refused(); !maps.Equal(got, want) {
		t.Errorf("Refused = %v, want %v", got, want)
	}
}

// TestOwnCardIsOutdone: a node whose clock was set back, or about whom somebody
// spreads an old card, is believed again.
func TestOwnCardIsOutdone(t *testing.T) {
	t.Parallel()
	b := newBook(coreCard("core-1"))
	lie := b.Self()
	lie.Edition, lie.NATS = lie.Edition+1000, "elsewhere:1"
	if outdone, err := b.Hear(b.now, b.now, lie); !outdone || err != nil {
		t.Errorf("Hear = %v, %v, want a new edition", outdone, err)
	}
	if s := b.Self(); s.Edition <= lie.Edition || s.NATS != "core-1:7201" {
		t.Errorf("own card is %+v, want a later edition of the truth than %d", s, lie.Edition)
	}
	if outdone, _ := b.Hear(b.now, b.now, b.Self()); outdone {
		t.Error("the own card outdoes itself")
	}
}

// TestBookIsBounded: strangers push out whoever was seen longest ago, never those
// who are watched.
func TestBookIsBounded(t *testing.T) {
	t.Parallel()
	b := newBook(coreCard("core-1"))
	for i := range MaxPeers / 2 {
		c := coreCard(fmt.Sprintf("core-%d", i+2))
		if err := b.hear(c); err != nil {
			t.Fatal(err)
		}
		b.Joined(b.now, c.Node)
	}
	for i := range 10 * MaxPeers {
		b.now = b.now.Add(time.Second)
		if err := b.hear(edgeCard(fmt.Sprintf("till-%d", i), "")); err != nil {
			t.Fatal(err)
		}
	}
	cores := 0
	for _, m := range b.Members(b.now) {
		if m.Role == Core {
			cores++
		}
	}
	if n := len(b.Members(b.now)); n != MaxPeers+1 || cores != MaxPeers/2+1 {
		t.Errorf("book has %d members and %d core nodes, want %d and %d", n, cores, MaxPeers+1, MaxPeers/2+1)
	}
	b.member(t, fmt.Sprintf("till-%d", 10*MaxPeers-1))
}

func TestStates(t *testing.T) {
	t.Parallel()
	b := newBook(edgeCard("till-1", "ham"))
	check := func(name string, state State, flapping bool) {
		t.Helper()
		if m := b.member(t, name); m.State != state || m.Flapping != flapping {
			t.Errorf("after %v: %s is %s, flapping %v, want %s, %v", b.now.Sub(epoch), name, m.State, m.Flapping, state, flapping)
		}
	}
	_ = b.hear(coreCard("core-1"))
	_ = b.hear(edgeCard("till-2", "ham"))
	check("core-1", Heard, false)
	for range flapLimit + 1 {
		b.Joined(b.now, "till-2")
		check("till-2", Alive, false)
		b.now = b.now.Add(10 * time.Second)
		b.Lost(b.now, "till-2")
		if b.member(t, "till-2").Flapping {
			break
		}
	}
	check("till-2", Away, true)
	b.now = b.now.Add(AwayAfter)
	check("core-1", Away, false)
	b.now = b.now.Add(2 * flapHalf)
	check("till-2", Away, false)
	b.now = b.now.Add(ForgetAfter)
	b.Next(b.now, nil)
	if n := len(b.Members(b.now)); n != 1 {
		t.Errorf("%d members after %v of silence, want this node alone", n, ForgetAfter)
	}
}

// network is a simulated one of nodes that watch each other as memberlist does:
// who cannot be reached is lost at once, and never called by anybody but the book.
type network struct {
	t     *testing.T
	now   time.Time
	nodes map[string]*simNode
	apart func(a, b string) bool
}

type simNode struct {
	book  *Book
	seeds []string
	ring  map[string]bool
}

func (n *network) add(c Card, seeds ...string) {
	rng := rand.New(rand.NewPCG(uint64(len(n.nodes)), 7))
	n.nodes[c.Node] = &simNode{book: NewBook(n.now, c, rng), seeds: seeds, ring: map[string]bool{}}
}

// call is a push/pull of a with whoever listens at an address.
func (n *network) call(a string, addr string) {
	for _, b := range slices.Sorted(maps.Keys(n.nodes)) {
		if n.nodes[b].book.Self().Gossip != addr || a == b || n.apart(a, b) {
			continue
		}
		x, y := n.nodes[a], n.nodes[b]
		fromX, fromY := x.book.TellCalled(n.now), y.book.Tell(n.now)
		_, _ = x.book.Told(n.now, fromY)
		_, _ = y.book.Told(n.now, fromX)
		if !x.book.Self().SameRing(y.book.Self()) {
			return
		}
		all := maps.Clone(x.ring)
		maps.Copy(all, y.ring)
		all[a], all[b] = true, true
		for m := range all {
			for o := range all {
				if m != o && !n.apart(m, o) {
					n.nodes[m].ring[o] = true
					n.nodes[m].book.Joined(n.now, o)
				}
			}
		}
	}
}

// run lets time pass until so, at most for limit.
func (n *network) run(limit time.Duration, so func() bool) time.Duration {
	began := n.now
	for ; n.now.Sub(began) < limit && !so(); n.now = n.now.Add(250 * time.Millisecond) {
		for _, a := range slices.Sorted(maps.Keys(n.nodes)) {
			x := n.nodes[a]
			for _, o := range slices.Sorted(maps.Keys(x.ring)) {
				if n.apart(a, o) {
					delete(x.ring, o)
					x.book.Lost(n.now, o)
				}
			}
			calls, _ := x.book.Next(n.now, x.seeds)
			for _, addr := range calls {
				n.call(a, addr)
			}
		}
	}
	return n.now.Sub(began)
}

// whole reports whether everybody sees everybody, and watches his ring.
func (n *network) whole() bool {
	for a, x := range n.nodes {
		here := 0
		for _, m := range x.book.Members(n.now) {
			if m.State != Away {
				here++
			}
			if m.SameRing(x.book.Self()) && m.Node != a && !x.ring[m.Node] {
				return false
			}
		}
		if here != len(n.nodes) {
			return false
		}
	}
	return true
}

// TestNobodyIsForgotten: nodes that know one address each find all others, and
// again after a partition far longer than the memory of memberlist, within a
// minute of its end.
func TestNobodyIsForgotten(t *testing.T) {
	t.Parallel()
	n := &network{t: t, now: epoch, nodes: map[string]*simNode{}, apart: func(_, _ string) bool { return false }}
	n.add(coreCard("core-1"), "core-2:7401")
	n.add(coreCard("core-2"), "core-3:7401")
	n.add(coreCard("core-3"), "core-1:7401")
	for i, site := range []string{"ham", "ham", "ber", "ber"} {
		n.add(edgeCard(fmt.Sprintf("till-%d", i+1), site), fmt.Sprintf("core-%d:7401", i%3+1))
	}
	if took := n.run(time.Minute, n.whole); !n.whole() {
		t.Fatalf("not whole %v after the start", took)
	} else {
		t.Logf("whole after %v", took)
	}
	side := map[string]bool{"core-1": true, "till-1": true, "till-3": true}
	for _, length := range []time.Duration{15 * time.Minute, 20 * time.Minute} {
		n.apart = func(a, b string) bool { return side[a] != side[b] }
		n.run(length, func() bool { return false })
		if n.whole() {
			t.Fatal("whole while parted: the test shows nothing")
		}
		n.apart = func(_, _ string) bool { return false }
		if took := n.run(time.Hour, n.whole); took > time.Minute {
			t.Errorf("whole %v after a partition of %v, want within a minute", took, length)
		} else {
			t.Logf("whole %v after a partition of %v", took, length)
		}
	}
}

// TestCut: an edge that loses its core calls the seeds at once, though it heard of a core
// node a moment ago, and never pauses for long: the core may be at another address.
func TestCut(t *testing.T) {
	t.Parallel()
	b := NewBook(epoch, edgeCard("till-1", "ham"), rand.New(rand.NewPCG(1, 2)))
	now := epoch
	if _, err := b.Hear(now, now, coreCard("core-1")); err != nil {
		t.Fatal(err)
	}
	seeds := []string{"core.example:7401"}
	for now.Sub(epoch) < AwayAfter/4 {
		_, now = b.Next(now, seeds)
	}
	if calls, due := b.Next(now, seeds); slices.Contains(calls, seeds[0]) || due.Sub(now) < 0 {
		t.Fatalf("an attached edge calls %v", calls)
	}
	now = now.Add(time.Millisecond)
	b.SetCut(now, true)
	for i := range 200 {
		calls, due := b.Next(now, seeds)
		if !slices.Contains(calls, seeds[0]) || due.Sub(now) > CutMax+RetryMin {
			t.Fatalf("call %d after the cut: %v, the next %v later", i, calls, due.Sub(now))
		}
		now = due
	}
}

// TestReaddress: another address makes a later edition, which others believe.
func TestReaddress(t *testing.T) {
	t.Parallel()
	b := NewBook(epoch, coreCard("core-1"), rand.New(rand.NewPCG(1, 2)))
	other := NewBook(epoch, edgeCard("till-1", "ham"), rand.New(rand.NewPCG(1, 2)))
	before := b.Self()
	if b.Readdress(before) {
		t.Error("the same addresses are news")
	}
	moved := before
	moved.NATS = "10.77.0.33:7201"
	if !b.Readdress(moved) || b.Self().Edition <= before.Edition {
		t.Errorf("Readdress gives %+v after %+v", b.Self(), before)
	}
	for _, c := range []Card{b.Self(), before} { // the old one comes late
		_, _ = other.Hear(epoch, epoch, c)
	}
	if m := other.Members(epoch)[0]; m.NATS != moved.NATS {
		t.Errorf("others know %s, want %s", m.NATS, moved.NATS)
	}
}
