package protocol

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/vclock"
)

// TestForeignUpload: an edge sends somebody else's feed only when the core
// lacks it, after a pause, and not when another edge was quicker.
func TestForeignUpload(t *testing.T) {
	t.Parallel()
	foreign := Feed{"s1", "edge-2~a"}
	f := NewFrame(foreign, Head{}, [][]byte{[]byte("a"), []byte("b")})
	e := testEdge(t)
	stepE(t, e, 1, Persisted{Feed: foreign, Head: f.Head()})
	out := stepE(t, e, 2, LinkUp{Core: "core-1"})
	if len(out.Ask)+len(out.Publish) != 0 {
		t.Fatalf("before the core said what it lacks: %+v", out)
	}
	req := sent[Attach](t, out.Send).Request
	out = stepE(t, e, 3, Received{Message: Attached{req, 9, "core-1", "i", 1, 1, 4, []SpaceState{{Space: "s1", Feeds: nil}}, 0, false, 0, 0, Part{N: 1}, false, 0, false}})
	if len(out.Ask)+len(out.Publish) != 0 {
		t.Fatalf("without a pause: %+v", out)
	}
	out = stepE(t, e, Instant(2500*time.Millisecond), Wake{})
	if len(out.Ask) != 1 {
		t.Fatalf("after the pause: %+v", out)
	}
	one, _ := f.ChainAt(1)
	out = stepE(t, e, Instant(2600*time.Millisecond), SubjectHead{foreign, out.Ask[0].Attempt, Head{1, one}, 7})
	if len(out.Publish) != 0 || len(out.Lookup) != 1 {
		t.Fatalf("before the chain was compared: %+v", out)
	}
	out = stepE(t, e, Instant(2700*time.Millisecond), ChainAt{foreign, Head{1, one}, true})
	if len(out.Publish) != 1 || out.Publish[0].From != 2 || out.Publish[0].Expect != 7 || out.Publish[0].Nonce == 0 {
		t.Fatalf("the rest: %+v", out)
	}
	stepE(t, e, Instant(2800*time.Millisecond), PublishFailed{foreign, out.Publish[0].Attempt, WrongSequence})
	ask := stepE(t, e, Instant(5*time.Second), Wake{}) // asked again at once or after a pause
	_ = ask
	if got := e.feeds[foreign]; got.phase != asking {
		t.Fatalf("after a wrong sequence: %+v", got)
	}
	out = stepE(t, e, Instant(5100*time.Millisecond), SubjectHead{foreign, e.feeds[foreign].attempt, f.Head(), 8})
	if len(out.Publish) != 0 {
		t.Fatalf("somebody was quicker: %+v", out)
	}
	stepE(t, e, Instant(5200*time.Millisecond), Received{Message: Receipts{[]Receipt{{foreign, f.Head(), "core-1", "i"}}}})
	if len(e.work.busy) != 0 {
		t.Fatalf("the core holds it, and the feed is busy: %+v", e.work.busy.sorted()[0])
	}
}

// TestReceiptEndsThePause: after many failures receipts show that what goes up
// arrives, and the next op waits no longer.
func TestReceiptEndsThePause(t *testing.T) {
	t.Parallel()
	e := testEdge(t)
	own := sampleFrame("a", "b")
	one, _ := own.ChainAt(1)
	stepE(t, e, 1, Persisted{Feed: feedA, Head: Head{1, one}})
	out := stepE(t, e, 1, LinkUp{Core: "core-1"})
	state := SpaceState{Space: feedA.Space}
	stepE(t, e, 1, Received{Message: Attached{Part: Part{N: 1}, Request: sent[Attach](t, out.Send).Request, Attachment: 7, Store: "core-1",
		Incarnation: "s1", Stores: 3, StoresRequired: 1, Partitions: 4, Spaces: []SpaceState{state}}})
	at := Instant(1)
	for range 12 {
		f := e.feeds[feedA]
		for at = at.Later(time.Minute); f.phase == idle; at = at.Later(time.Minute) {
			stepE(t, e, at, Wake{})
		}
		stepE(t, e, at, PublishFailed{feedA, f.attempt, Unreadable})
	}
	if f := e.feeds[feedA]; f.hold <= at.Later(5*time.Second) {
		t.Fatalf("after 12 failures at %v nothing begins before %v, want a longer pause", at, f.hold)
	}
	stepE(t, e, at, Received{Message: Receipts{Receipts: []Receipt{{Feed: feedA, Head: Head{1, one}, Store: "core-1", Incarnation: "s1"}}}})
	out = stepE(t, e, at, Persisted{Feed: feedA, Head: own.Head()})
	if len(out.Ask)+len(out.Publish) != 1 {
		t.Errorf("after a receipt: asked %v, published %v, want one of them at once", out.Ask, out.Publish)
	}
}

// TestKnown: how far core nodes are known to hold a feed of our own counts every
// word of theirs, but not that of our own store, which may be damaged.
func TestKnown(t *testing.T) {
	t.Parallel()
	e := testEdge(t)
	own := sampleFrame("a", "b", "c", "d")
	at := Instant(1)
	known := func(what string, through vclock.Seq, told bool) {
		t.Helper()
		if got, ok := e.Known(feedA); got != through || ok != told {
			t.Errorf("%s: Known = %d, %v, want %d, %v", what, got, ok, through, told)
		}
		at++
	}
	known("nothing held", 0, false)
	stepE(t, e, at, Persisted{Feed: feedA, Head: own.Head()})
	out := stepE(t, e, at, LinkUp{Core: "core-1"})
	known("not attached", 0, false)
	one, _ := own.ChainAt(1)
	state := SpaceState{Space: feedA.Space, Feeds: []FeedState{{OriginHead: OriginHead{feedA.Origin, Head{1, one}}, Common: Head{1, one}}}}
	stepE(t, e, at, Received{Message: Attached{Part: Part{N: 1}, Request: sent[Attach](t, out.Send).Request, Attachment: 7, Store: "core-1",
		Incarnation: "s1", Stores: 3, StoresRequired: 2, Partitions: 4, Spaces: []SpaceState{state}}})
	known("attached", 1, true)
	receipt := func(store string, seq vclock.Seq, chain Chain) {
		stepE(t, e, at, Received{Message: Receipts{Receipts: []Receipt{{Feed: feedA, Head: Head{seq, chain}, Store: store, Incarnation: "s1"}}}})
	}
	receipt("edge-1", 4, own.Last)
	known("after a word of our own store", 1, true)
	receipt("core-2", 2, Chain{}) // our chain there is not looked up yet
	known("after a receipt", 2, true)
	receipt("core-3", 4, Chain{9})
	known("after a fork somewhere", 3, true)
	stepE(t, e, at, Replaced{Feed: feedA, Head: Head{1, one}})
	known("after what forked was taken out, attaching anew", 0, false)
}

// TestLateAnswers: a frame that is not answered in the time that others took has the
// stream asked for it, again and again, as a stream without a leader is silent; an
// acknowledgement that comes meanwhile counts.
func TestLateAnswers(t *testing.T) {
	t.Parallel()
	e, own := testEdge(t), sampleFrame("a", "b", "c")
	one, _ := own.ChainAt(1)
	stepE(t, e, 1, Persisted{Feed: feedA, Head: Head{1, one}})
	ask := stepE(t, e, 1, LinkUp{Core: "core-1"}).Ask[0]
	first := stepE(t, e, 2, SubjectHead{Feed: feedA, Attempt: ask.Attempt}).Publish[0]
	stepE(t, e, 3, Published{Feed: feedA, Attempt: first.Attempt, Head: Head{1, one}, StreamSeq: 1})
	sent := stepE(t, e, 3, Persisted{Feed: feedA, Head: own.Head()}).Publish[0]

	at, asked := Instant(3), map[uint64]int{}
	for at < Instant(10*time.Second) {
		out := stepE(t, e, at, Wake{})
		if len(out.Publish) > 0 {
			t.Fatalf("at %v publishes %+v, want only questions until one is answered", at, out.Publish)
		}
		for _, a := range out.Ask {
			asked[a.Attempt]++
		}
		at = out.WakeAt
	}
	if len(asked) != 1 {
		t.Fatalf("attempts with questions %v, want one", asked)
	}
	for _, n := range asked {
		if n != 4 {
			t.Errorf("asked %d times within 10s, want 4: from 2s on, after 1s and each time later", n)
		}
	}
	out := stepE(t, e, at, Published{Feed: feedA, Attempt: sent.Attempt, Head: own.Head(), StreamSeq: 4})
	if want := []FeedSeq{{feedA, 3}}; !slices.Equal(out.Acked, want) {
		t.Errorf("late answer: acked %v, want %v", out.Acked, want)
	}
	out = stepE(t, e, at, Published{Feed: feedA, Attempt: sent.Attempt, Head: own.Head(), StreamSeq: 4})
	if len(out.Acked) != 0 {
		t.Errorf("the same again: acked %v", out.Acked)
	}
}

// TestFewInFlightAtFirst: a link that has not shown that it is quick takes few feeds
// at a time, one that has takes all that may be in flight.
func TestFewInFlightAtFirst(t *testing.T) {
	t.Parallel()
	e := testEdge(t)
	for i := range 2 * MaxInFlight {
		stepE(t, e, 1, Persisted{Space: fmt.Sprintf("s%02d", i), Origin: "edge-1~a", Head: Head{1, Chain{byte(i)}}})
	}
	out := stepE(t, e, 1, LinkUp{Core: "core-1"})
	if want := MaxInFlight * FirstFrameBytes / FrameBytesBudget; len(out.Ask) != want {
		t.Fatalf("%d questions at once on a new link, want %d", len(out.Ask), want)
	}
	most := 0
	for asks, frames := out.Ask, out.Publish; len(asks)+len(frames) > 0; {
		var next EdgeOutput
		if len(asks) > 0 {
			next = stepE(t, e, 2, SubjectHead{Feed: asks[0].Feed, Attempt: asks[0].Attempt})
			asks = asks[1:]
		} else {
			p := frames[0]
			chain, _ := e.feeds[p.Feed].known(1)
			next = stepE(t, e, 2, Published{Feed: p.Feed, Attempt: p.Attempt, Head: Head{1, chain}, StreamSeq: 1})
			frames = frames[1:]
		}
		asks, frames = append(asks, next.Ask...), append(frames, next.Publish...)
		most = max(most, len(asks)+len(frames))
	}
	if most != MaxInFlight {
		t.Errorf("at most %d in flight on a quick link, want %d", most, MaxInFlight)
	}
}

// A core of one grows while the link is down. One receipt no longer frees the outbox: an edge
// learns how many it takes when it attaches again.
func TestReceiptsOfACoreThatGrew(t *testing.T) {
	t.Parallel()
	e := testEdge(t)
	own := sampleFrame("a", "b")
	one, _ := own.ChainAt(1)
	attach := func(at Instant, stores int) {
		t.Helper()
		out := stepE(t, e, at, LinkUp{Core: "core-1"})
		stepE(t, e, at, Received{Message: Attached{Part: Part{N: 1}, Request: sent[Attach](t, out.Send).Request, Attachment: uint64(stores), Store: "core-1",
			Incarnation: "s1", Stores: stores, StoresRequired: stores/2 + 1, Partitions: 4, Spaces: []SpaceState{{Space: feedA.Space}}}})
	}
	receipt := func(at Instant, store string) []FeedSeq {
		t.Helper()
		return stepE(t, e, at, Received{Message: Receipts{Receipts: []Receipt{
			{Feed: feedA, Head: Head{1, one}, Store: store, Incarnation: "s-" + store},
		}}}).Released
	}
	attach(1, 1)
	stepE(t, e, 2, LinkDown{})
	stepE(t, e, 3, Persisted{Feed: feedA, Head: Head{1, one}})
	stepE(t, e, 4, LinkUp{Core: "core-2"})
	if got := receipt(5, "core-2"); len(got) > 0 {
		t.Errorf("one receipt before the attach releases %v", got)
	}
	stepE(t, e, 6, LinkDown{})
	attach(7, 3)
	if got := receipt(8, "core-3"); len(got) != 1 {
		t.Errorf("the receipts of two of three stores release %v, want the op", got)
	}
}

// An edge notices in a later part that the core holds ops of its present origin which it has lost.
func TestLaterPartShowsLostOps(t *testing.T) {
	t.Parallel()
	lost, theirs := Feed{"u", "edge-1~a"}, wide("s1", 12)
	theirs.fill(lost, 5)
	p := newPair(t, wide("s1", 12), theirs)
	p.stepEdge(LinkUp{Core: "core-1"})
	if !p.run(time.Second, func() bool { return slices.Contains(p.facts, Fact(Regressed{Feed: lost, Theirs: 5})) }) {
		t.Errorf("the edge does not notice what it lost: %+v", p.facts)
	}
}
