package replica_test

import (
	"errors"
	"fmt"
	"testing"

	"pgregory.net/rapid"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/author"
	"github.com/causeway-sync/causeway/internal/session/oldclear"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/internal/store/memstore"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

const space = "shop"

// peer is a replica on a store in memory.
type peer struct {
	t    fataler
	disk *memstore.Mem
	r    *replica.Replica
	wall uint64
	old  bool // it clears as [oldclear.Run] does
}

type fataler interface {
	Helper()
	Fatalf(format string, args ...any)
}

func newPeer(t fataler, origin vclock.Origin) *peer {
	t.Helper()
	p := &peer{t: t, disk: memstore.New(), wall: 1_000_000}
	p.reopen(origin)
	return p
}

func (p *peer) reopen(origin vclock.Origin) {
	p.t.Helper()
	p.view(func(r session.Reader) (err error) {
		p.r, err = replica.Open(r, origin)
		return err
	})
}

func (p *peer) view(fn func(session.Reader) error) {
	p.t.Helper()
	if err := p.disk.View(fn); err != nil {
		p.t.Fatalf("view: %v", err)
	}
}

func (p *peer) update(fn func(session.Tx) error) error { return p.disk.Update(fn) }

func (p *peer) now() replica.Now { return replica.Now{Wall: p.wall} }

func (p *peer) do(id string, action session.Action, key string) (session.Written, error) {
	p.wall++
	run := author.Run
	if p.old {
		run = oldclear.Run
	}
	var w session.Written
	err := p.update(func(tx session.Tx) (err error) {
		w, err = p.r.WriteWith(run, tx, p.now(), session.Command{Space: space, Session: id, Key: key, Do: action})
		return err
	})
	return w, err
}

func (p *peer) must(id string, action session.Action, key string) session.Written {
	p.t.Helper()
	w, err := p.do(id, action, key)
	if err != nil {
		p.t.Fatalf("%T in %s: %v", action, id, err)
	}
	return w
}

func say(text string) session.Append {
	return session.Append{Messages: []session.Draft{{Role: "user", Content: fmt.Appendf(nil, "%q", text)}}}
}

func (p *peer) ingest(f *protocol.Frame) (done replica.Ingested, err error) {
	err = p.update(func(tx session.Tx) (err error) {
		done, err = p.r.Ingest(tx, p.now(), f)
		return err
	})
	return done, err
}

func (p *peer) frame(f protocol.Feed, from vclock.Seq, ops int) (frame *protocol.Frame) {
	p.t.Helper()
	p.view(func(r session.Reader) (err error) {
		frame, err = replica.FrameAt(r, f, from, replica.Budget{Ops: ops, Bytes: 1 << 20})
		return err
	})
	return frame
}

func (p *peer) head(f protocol.Feed) (h protocol.Head) {
	p.t.Helper()
	p.view(func(r session.Reader) (err error) {
		h, err = replica.HeadOf(r, f)
		return err
	})
	return h
}

func (p *peer) digest() (sum [32]byte, totals replica.Totals) {
	p.t.Helper()
	p.view(func(r session.Reader) (err error) {
		if sum, _, err = views.SpaceDigest(r, space); err != nil {
			return err
		}
		totals, err = replica.Count(r, space)
		return err
	})
	return sum, totals
}

// pull takes everything that from has and p lacks, in from's order of arrival.
func (p *peer) pull(from *peer, budget int) {
	p.t.Helper()
	for more := true; more; {
		var after vclock.Vector
		p.view(func(r session.Reader) (err error) {
			after, err = replica.Vector(r, space)
			return err
		})
		var frames []*protocol.Frame
		from.view(func(r session.Reader) (err error) {
			frames, _, more, err = replica.Missing(r, space, after, replica.Budget{Ops: budget, Bytes: 1 << 20})
			return err
		})
		for _, f := range frames {
			if err := f.Verify(); err != nil {
				p.t.Fatalf("frame of Missing: %v", err)
			}
			if _, err := p.ingest(f); err != nil {
				p.t.Fatalf("ingest %s %d-%d: %v", f.Origin, f.From, f.To(), err)
			}
		}
	}
}

func feed(o vclock.Origin) protocol.Feed { return protocol.Feed{Space: space, Origin: o} }

// Random writes at three replicas and random pieces of feeds between them, out
// of order among feeds, overlapping and repeated: in the end all hold the same
// state and nothing waits.
func TestReplicasConverge(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		peers := []*peer{newPeer(t, "a~1"), newPeer(t, "b~1"), newPeer(t, "c~1")}
		sessions := []string{"s1", "s2"}
		for range rapid.IntRange(1, 60).Draw(t, "steps") {
			p := rapid.SampledFrom(peers).Draw(t, "peer")
			if rapid.IntRange(0, 2).Draw(t, "what") > 0 {
				id := rapid.SampledFrom(sessions).Draw(t, "session")
				if _, err := p.do(id, say(fmt.Sprint(p.wall)), ""); errors.Is(err, session.ErrNoSession) {
					p.must(id, session.OpenSession{}, "")
				}
				continue
			}
			p.take(t, peers)
		}
		agree(t, peers)
	})
}

// take has a replica get a drawn piece of a drawn feed from another one.
func (p *peer) take(t *rapid.T, peers []*peer) {
	from := rapid.SampledFrom(peers).Draw(t, "from")
	o := rapid.SampledFrom(peers).Draw(t, "feed").r.Origin()
	have := p.head(feed(o)).Seq
	start := vclock.Seq(rapid.IntRange(1, int(have)+1).Draw(t, "start"))
	f := from.frame(feed(o), start, rapid.IntRange(1, 5).Draw(t, "ops"))
	if f == nil {
		return
	}
	if _, err := p.ingest(f); err != nil {
		t.Fatalf("ingest %+v at %d: %v", f, have, err)
	}
}

// agree gives all replicas everything: they must hold the same then, and nothing waits.
func agree(t *rapid.T, peers []*peer) {
	budget := rapid.IntRange(1, 40).Draw(t, "budget")
	for range 2 {
		for _, p := range peers {
			for _, q := range peers {
				p.pull(q, budget)
			}
		}
	}
	want, _ := peers[0].digest()
	for _, p := range peers {
		p.purge()
		if got, totals := p.digest(); got != want || totals.Waiting != 0 {
			t.Fatalf("replica %s: digest %x, %d waiting; want %x and none", p.r.Origin(), got[:4], totals.Waiting, want[:4])
		}
	}
}

// An op that arrives before what it depends on is held, and applied when that
// has come (I6).
func TestOpWaitsForItsDependencies(t *testing.T) {
	t.Parallel()
	a, b, c := newPeer(t, "a~1"), newPeer(t, "b~1"), newPeer(t, "c~1")
	a.must("s", session.OpenSession{}, "")
	a.must("s", say("first"), "")
	b.pull(a, 100)
	b.must("s", say("second"), "")
	if _, err := c.ingest(b.frame(feed("b~1"), 1, 10)); err != nil {
		t.Fatal(err)
	}
	if _, totals := c.digest(); totals.Waiting != 1 {
		t.Fatalf("%d ops wait, want 1", totals.Waiting)
	}
	var at vclock.Vector // b's version of the session
	b.view(func(r session.Reader) (err error) {
		at, err = session.Vector(r, space, "s")
		return err
	})
	for _, q := range []struct {
		id    string
		since vclock.Vector
		want  bool
	}{
		{"s", at, false}, {"", at, false}, {"s", vclock.Vector{}, true},
		{"s", at.Without("a~1"), false}, // is held, but waits
		{"", at.Without("a~1"), true}, {"other", at.Without("a~1"), true},
	} {
		c.view(func(r session.Reader) error {
			got, err := replica.Shows(r, space, q.id, q.since)
			if got != q.want {
				t.Errorf("Shows(%q, %v) = %v, want %v", q.id, q.since, got, q.want)
			}
			return err
		})
	}
	c.pull(a, 100)
	want, _ := b.digest()
	if got, totals := c.digest(); got != want || totals.Waiting != 0 {
		t.Errorf("digest %x, %d waiting; want %x and none", got[:4], totals.Waiting, want[:4])
	}
	c.view(func(r session.Reader) error {
		got, err := replica.Shows(r, space, "s", at)
		if !got {
			t.Error("Shows is false although nothing waits any longer")
		}
		return err
	})
}

// What does not fit a feed is refused and changes nothing: a gap (F43), other
// content under a number that is held (F44), an op of another feed.
func TestRefusedFramesChangeNothing(t *testing.T) {
	t.Parallel()
	a, twin, c := newPeer(t, "a~1"), newPeer(t, "a~1"), newPeer(t, "c~1")
	for _, p := range []*peer{a, twin} {
		p.must("s", session.OpenSession{}, "")
	}
	a.must("s", say("one"), "")
	a.must("s", say("two"), "")
	twin.wall += 50
	twin.must("s", say("other"), "")
	twin.must("s", say("another"), "")
	if _, err := c.ingest(a.frame(feed("a~1"), 1, 2)); err != nil {
		t.Fatal(err)
	}
	moved := *a.frame(feed("a~1"), 3, 1)
	moved.Origin = "c~9"
	moved.From, moved.Prev = 1, protocol.Chain{}
	moved.Last = moved.Prev.Next(moved.Entries[0].Hash)
	cases := []struct {
		name string
		f    *protocol.Frame
		want error
	}{
		{"gap", func() *protocol.Frame { f := *a.frame(feed("a~1"), 3, 1); f.From = 4; return &f }(), replica.ErrGap},
		{"all held, other content", twin.frame(feed("a~1"), 2, 1), replica.ErrFork},
		{"overlap, other content", twin.frame(feed("a~1"), 2, 2), replica.ErrFork},
		{"next, other past", twin.frame(feed("a~1"), 3, 1), replica.ErrFork},
		{"op of another feed", &moved, replica.ErrForeign},
	}
	before, totals := c.digest()
	for _, tc := range cases {
		if _, err := c.ingest(tc.f); !errors.Is(err, tc.want) {
			t.Errorf("%s: ingest returned %v, want %v", tc.name, err, tc.want)
		}
		if after, now := c.digest(); after != before || now != totals {
			t.Errorf("%s: state changed", tc.name)
		}
	}
	if _, err := c.ingest(a.frame(feed("a~1"), 1, 3)); err != nil {
		t.Errorf("the true feed is refused afterwards: %v", err)
	}
}

// A peer whose clock is an hour ahead does not move our clock, and order still
// respects causality: what answers its message comes after it (F31).
func TestClockAnHourAhead(t *testing.T) {
	t.Parallel()
	a, b := newPeer(t, "a~1"), newPeer(t, "b~1")
	b.wall += 3_600_000
	for _, order := range []session.Order{session.Turns, session.Chat} {
		id := fmt.Sprintf("s%d", order)
		a.must(id, session.OpenSession{Order: order}, "")
		b.pull(a, 100)
		b.must(id, say("from the future"), "")
		a.pull(b, 100)
		answer := a.must(id, say("an answer"), "").Ops[0]
		if answer.Stamp.Trust != clocksync.Unsynced {
			t.Errorf("stamp %v behind one that is not believed, want it unsynced", answer.Stamp)
		}
		b.pull(a, 100)
		for _, p := range []*peer{a, b} {
			p.view(func(r session.Reader) error {
				msgs, _, err := views.Messages(r, space, id, session.Query{Limit: 10})
				if len(msgs) != 2 || string(msgs[1].Content) != `"an answer"` {
					t.Errorf("order %d at %s: %d messages, the answer not last", order, p.r.Origin(), len(msgs))
				}
				return err
			})
		}
		other := a.must("other-"+id, session.OpenSession{}, "").Ops[0]
		if ahead := int64(other.Stamp.Wall) - int64(a.wall); ahead > clocksync.MaxAhead.Milliseconds() {
			t.Errorf("a's clock is %d ms ahead after hearing from b, want at most %v", ahead, clocksync.MaxAhead)
		}
	}
}

// TestRetryMovesAMessageInsideARun: a message in the middle of a turn was put
// under the same key at another node whose clock is behind. The earlier put
// decides, which takes the message out of its run when it arrives. Found by
// the simulator: the ingest failed for ever with "record is missing".
func TestRetryMovesAMessageInsideARun(t *testing.T) {
	t.Parallel()
	a, b := newPeer(t, "a~1"), newPeer(t, "b~1")
	b.wall -= 500
	a.must("s", session.OpenSession{}, "")
	a.must("s", say("one"), "")
	b.pull(a, 100)
	a.must("s", say("two"), "key")
	a.must("s", say("three"), "")
	b.must("s", say("two"), "key")
	a.pull(b, 100)
	b.pull(a, 100)
	sumA, _ := a.digest()
	sumB, totals := b.digest()
	if sumA != sumB || totals.Waiting != 0 {
		t.Errorf("after both pulled: digests %x and %x, %d waiting, want equal and none", sumA[:4], sumB[:4], totals.Waiting)
	}
}
