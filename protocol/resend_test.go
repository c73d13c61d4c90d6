package protocol

import (
	"slices"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/vclock"
)

// TestWantOfForeignFeed: of a feed that somebody else wrote only what is wanted goes up, and the
// rest of it.
func TestWantOfForeignFeed(t *testing.T) {
	t.Parallel()
	e, theirs := testEdge(t), Feed{"s1", "edge-2~b"}
	stepE(t, e, 1, LinkUp{Core: "core-1"})
	for seq := vclock.Seq(1); seq <= 9; seq++ { // as it came, op by op
		stepE(t, e, 1, Persisted{Feed: theirs, Head: Head{seq, Chain{byte(seq)}}})
	}
	stepE(t, e, 2, Received{Message: Want{Feed: theirs, From: 8}})
	if f := e.feeds[theirs]; f.next != 8 || !f.pending() {
		t.Errorf("op %d goes up next, pending %v, want 8", f.next, f.pending())
	}
	stepE(t, e, Instant(time.Hour), Received{Message: Want{Feed: theirs, From: 6}})
	if f := e.feeds[theirs]; f.next != 6 {
		t.Errorf("op %d goes up next, want 6, which is wanted too", f.next)
	}
}

// TestWantIsServedByOthers: what one store wanted goes up again only until no store lacks it.
func TestWantIsServedByOthers(t *testing.T) {
	t.Parallel()
	e, own := testEdge(t), sampleFrame("a", "b", "c")
	stepE(t, e, 1, Persisted{Feed: feedA, Head: own.Head(), Released: 3})
	out := stepE(t, e, 1, LinkUp{Core: "core-1"})
	stepE(t, e, 1, Received{Message: Attached{Part: Part{N: 1}, Request: sent[Attach](t, out.Send).Request, Attachment: 7, Store: "core-1",
		Incarnation: "s1", Stores: 3, StoresRequired: 2, Partitions: 4}})
	stepE(t, e, 2, Received{Message: Want{Feed: feedA, From: 1}})
	receipt := func(store string, seq vclock.Seq) {
		chain, _ := own.ChainAt(seq)
		out := stepE(t, e, 3, Received{Message: Receipts{[]Receipt{{feedA, Head{seq, chain}, store, "s1"}}}})
		for _, l := range out.Lookup {
			chain, _ := own.ChainAt(l.Seq)
			stepE(t, e, 3, ChainAt{l.Feed, Head{l.Seq, chain}, true})
		}
	}
	receipt("core-1", 3)
	receipt("core-2", 3)
	if f := e.feeds[feedA]; !f.pending() {
		t.Error("the op goes up no more, and the third store lacks it")
	}
	receipt("core-3", 2)
	if f := e.feeds[feedA]; f.next != 3 {
		t.Errorf("op %d goes up next, want 3, which a store lacks", f.next)
	}
	receipt("core-3", 3)
	if f := e.feeds[feedA]; f.pending() {
		t.Error("the op goes up though no store lacks it")
	}
}

// resender is an attached edge that holds three ops of a feed, all of which the three stores have confirmed once.
type resender struct {
	t    *testing.T
	e    *Edge
	feed Feed
	ops  Frame
}

func newResender(t *testing.T, feed Feed) resender {
	t.Helper()
	r := resender{t, testEdge(t), feed, NewFrame(feed, Head{}, [][]byte{[]byte("a"), []byte("b"), []byte("c")})}
	r.e.cfg.HeartbeatLost = 24 * time.Hour
	stepE(t, r.e, 1, Persisted{Feed: feed, Head: r.ops.Head(), Released: 3})
	out := stepE(t, r.e, 1, LinkUp{Core: "core-1"})
	stepE(t, r.e, 1, Received{Message: Attached{Part: Part{N: 1}, Request: sent[Attach](t, out.Send).Request, Attachment: 7, Store: "core-1",
		Incarnation: "s1", Stores: 3, StoresRequired: 2, Partitions: 4}})
	r.receipts(1, 3, "core-1", "core-2", "core-3")
	return r
}

func (r resender) receipts(at Instant, seq vclock.Seq, stores ...string) {
	r.t.Helper()
	chain, _ := r.ops.ChainAt(seq)
	for _, store := range stores {
		out := stepE(r.t, r.e, at, Received{Message: Receipts{[]Receipt{{r.feed, Head{seq, chain}, store, "s1"}}}})
		if len(out.Lookup) > 0 {
			stepE(r.t, r.e, at, ChainAt{r.feed, Head{seq, chain}, true})
		}
	}
}

// TestResendAsksTheStores: a resend that takes long ends when all stores say that they hold the ops, whoever
// wrote them. What a store said before the resend began does not count.
func TestResendAsksTheStores(t *testing.T) {
	t.Parallel()
	for name, feed := range map[string]Feed{"own": feedA, "foreign": {"s1", "edge-2~b"}} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := newResender(t, feed)
			stepE(t, r.e, 2, Received{Message: Want{Feed: feed, From: 1}})
			at := Instant(2).Later(r.e.cfg.AskEvery)
			if ask := sent[HeadsAsk](t, stepE(t, r.e, at, Wake{}).Send); !slices.Equal(ask.Feeds, []Feed{feed}) {
				t.Fatalf("the stores are asked for %v, want %v", ask.Feeds, feed)
			}
			f := r.e.feeds[feed]
			r.receipts(at, 3, "core-1", "core-2")
			if f.next != 1 {
				t.Errorf("op %d goes up next, want 1: the third store may have lost it", f.next)
			}
			r.receipts(at, 3, "core-3")
			if f.pending() {
				t.Errorf("op %d goes up though no store lacks it", f.next)
			}
		})
	}
}

// TestSparedResendEndsThePause: the next op does not wait for the pause of a resend that nobody needs.
func TestSparedResendEndsThePause(t *testing.T) {
	t.Parallel()
	r := newResender(t, feedA)
	f, at := r.e.feeds[feedA], Instant(2)
	stepE(t, r.e, at, Received{Message: Want{Feed: feedA, From: 1}})
	for f.hold <= at.Later(5*time.Second) {
		at = max(at, f.hold)
		stepE(t, r.e, at, Wake{})
		stepE(t, r.e, at, PublishFailed{feedA, f.attempt, Unreadable})
	}
	r.receipts(at, 3, "core-1", "core-2", "core-3")
	out := stepE(t, r.e, at, Persisted{Feed: feedA, Head: Head{4, Chain{4}}})
	if len(out.Ask)+len(out.Publish) != 1 {
		t.Errorf("asked %v, published %v, want one of them at once", out.Ask, out.Publish)
	}
}

// TestReleasedOpsAreResentUntilAStoreHasThem: the core lost ops that were released, and then the frame that brought them again.
func TestReleasedOpsAreResentUntilAStoreHasThem(t *testing.T) {
	t.Parallel()
	r := newResender(t, feedA)
	out := stepE(t, r.e, 2, LinkUp{Core: "core-1"})
	stepE(t, r.e, 2, Received{Message: Attached{Part: Part{N: 1}, Request: sent[Attach](t, out.Send).Request, Attachment: 8, Store: "core-1",
		Incarnation: "s1", Stores: 3, StoresRequired: 2, Partitions: 4, Spaces: []SpaceState{{Space: feedA.Space}}}})
	f := r.e.feeds[feedA]
	stepE(t, r.e, 3, SubjectHead{Feed: feedA, Attempt: f.attempt})
	stepE(t, r.e, 4, Published{feedA, f.attempt, r.ops.Head(), 1})
	if f.pending() {
		t.Fatalf("op %d goes up next, want none: the stream has all", f.next)
	}

	at := Instant(2 * time.Minute)
	if ask := sent[HeadsAsk](t, stepE(t, r.e, at, Wake{}).Send); !slices.Equal(ask.Feeds, []Feed{feedA}) {
		t.Fatalf("the stores are asked for %v, want %v", ask.Feeds, feedA)
	}
	r.receipts(at, 0, "core-1")
	if f.next != 1 {
		t.Errorf("op %d goes up next, want 1, which the store still lacks", f.next)
	}
	r.receipts(at, 3, "core-1", "core-2", "core-3")
	if f.pending() || f.waiting() {
		t.Errorf("pending %v, waiting %v, want neither: all stores have the ops", f.pending(), f.waiting())
	}
}
