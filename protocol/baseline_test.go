package protocol

import (
	"fmt"
	"reflect"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/vclock"
)

// shelf is the checkpoints of a store with one space, the latest first.
type shelf []Checkpoint

func (s *shelf) Latest(string, uint64) (ids []session.CheckpointID) {
	for _, c := range *s {
		ids = append(ids, c.ID)
	}
	return ids
}

func (s *shelf) Read(_ string, id session.CheckpointID) Checkpoint {
	for _, c := range *s {
		if c.ID == id {
			return c
		}
	}
	return Checkpoint{}
}

// later is when all feeds that were told of at the start may be unloaded.
const later = Instant(time.Minute)

func headAt(seq vclock.Seq) Head {
	if seq == 0 {
		return Head{}
	}
	return Head{seq, Chain{byte(seq)}}
}

// ended returns the heads of ended feeds, of which half are those of the edge under test.
func ended(count int) (heads []OriginHead) {
	for i := range count {
		heads = append(heads, OriginHead{vclock.Origin(fmt.Sprintf("edge-%d~b%04d", 1+2*i/count, i)), headAt(3)})
	}
	return heads
}

// agedEdge returns an edge that was told of some confirmed feeds. With checkpoints, it has unloaded them.
func agedEdge(t testing.TB, held []OriginHead, checkpoints *shelf) *Edge {
	t.Helper()
	e := testEdge(t)
	e.cfg.Confirms = true
	for _, h := range held {
		stepE(t, e, 1, Persisted{Feed: Feed{"s", h.Origin}, Head: h.Head, Released: h.Seq})
	}
	if checkpoints != nil {
		e.cfg.Checkpoints = checkpoints
		e.Unload(later)
	}
	return e
}

// attachWith attaches an edge to a core node that answers with a state.
func attachWith(t testing.TB, e *Edge, state SpaceState) (Attach, EdgeOutput) {
	t.Helper()
	ask := sent[Attach](t, stepE(t, e, later, LinkUp{Core: "core-1"}).Send)
	return ask, stepE(t, e, later, Received{Message: Attached{Part: Part{N: 1}, Request: ask.Request, Attachment: 7, Store: "core-1",
		Incarnation: "i", Stores: 1, StoresRequired: 1, Partitions: 1, Spaces: []SpaceState{state}}})
}

// An edge with a baseline and no loaded feed concludes the same from an answer as one that has all feeds in memory,
// whatever the core holds and whichever checkpoint it names.
func TestUnloadedFeedsAgainstLoadedOnes(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(rt *rapid.T) {
		draw := func(what string) []OriginHead {
			heads := ended(8)
			for i := range heads {
				heads[i].Head = headAt(rapid.SampledFrom([]vclock.Seq{3, 3, 3, 3, 3, 0, 2, 4}).Draw(rt, what))
			}
			return withoutEmpty(heads)
		}
		checkpoints := shelf{{ID: session.CheckpointID{2}, Heads: draw("latest")}, {ID: session.CheckpointID{1}, Heads: draw("earlier")}}
		ours := Checkpoint{Heads: draw("ours")}
		var states []FeedState
		for _, h := range draw("theirs") {
			s := FeedState{OriginHead: h, Common: headAt(min(h.Seq, ours.HeadOf(h.Origin).Seq))}
			if s.Common.Seq > 0 && rapid.IntRange(0, 9).Draw(rt, "forked") == 9 {
				s.Chain[1], s.Common.Chain[1] = 1, 1
			}
			states = append(states, s)
		}
		named := rapid.SampledFrom(append(shelf{{}}, checkpoints...)).Draw(rt, "named")

		store := checkpoints[1:]
		lean := agedEdge(t, ours.Heads, &store)
		store = checkpoints
		ask, got := attachWith(t, lean, SpaceState{Space: "s", Feeds: named.ShortenStates(states), Checkpoint: named.ID})
		full := agedEdge(t, ours.Heads, nil)
		for _, f := range full.feeds { // as the receipts that released a feed leave it
			f.stored = f.released
		}
		_, want := attachWith(t, full, SpaceState{Space: "s", Feeds: states})
		for _, s := range ask.Spaces {
			if all := store.Read("s", s.Checkpoint).Expand(s.Feeds); !slices.Equal(all, ours.Heads) {
				rt.Fatalf("the attach stands for %v, want %v", all, ours.Heads)
			}
		}
		if !reflect.DeepEqual(got, want) {
			rt.Fatalf("with a baseline the answer gives\n%+v, want\n%+v", got, want)
		}
	})
}

func TestCoveredFeedsTakeNoMemory(t *testing.T) {
	t.Parallel()
	held := ended(100)
	c := Checkpoint{ID: session.CheckpointID{1}, Heads: held[:98]}
	store := shelf{c}
	e := agedEdge(t, held, &store)
	store = nil // an attach between equal stores reads no checkpoint
	ask, out := attachWith(t, e, SpaceState{Space: "s", Checkpoint: c.ID, Feeds: []FeedState{agreed(held[98]), agreed(held[99])}})
	if loaded, listed := e.InMemory(); loaded != 0 || listed != 2 || !slices.Equal(ask.Spaces[0].Feeds, held[98:]) || len(out.Facts) != 1 {
		t.Errorf("%d feeds are loaded and %d listed after %+v and %+v, want 0 and 2", loaded, listed, ask, out)
	}
}

// The first start after an upgrade tells of all feeds, because the store has no baseline yet.
func TestIdleSpaceGetsABaseline(t *testing.T) {
	t.Parallel()
	held := ended(10)
	e := agedEdge(t, nil, &shelf{{ID: session.CheckpointID{1}, Heads: held}})
	stepE(t, e, 1, Idle{Space: "s", Heads: held})
	e.Unload(later)
	if _, listed := e.InMemory(); listed != 0 {
		t.Errorf("%d heads are listed, want none", listed)
	}
}

func TestCoveredFeedGoesOn(t *testing.T) {
	t.Parallel()
	held := ended(4)
	c := Checkpoint{ID: session.CheckpointID{1}, Heads: held}
	own, other := Feed{"s", held[0].Origin}, Feed{"s", held[3].Origin}
	forked := Head{3, Chain{9}}
	for name, test := range map[string]struct {
		in   EdgeInput
		want func(*Edge, EdgeOutput) bool
	}{
		"it is wanted": {Received{Message: Want{other, 2}}, func(_ *Edge, out EdgeOutput) bool {
			return slices.Contains(out.Facts, Fact(Resending{other, 2, "want"}))
		}},
		"our own grows": {Persisted{Feed: own, Head: headAt(5)}, func(e *Edge, _ EdgeOutput) bool {
			return e.feeds[own].released == 3 && slices.Equal(e.Unsent(), []string{"s"})
		}},
		"another grows": {Persisted{Feed: other, Head: headAt(5)}, func(e *Edge, _ EdgeOutput) bool {
			return slices.Equal(e.Unconfirmed(), []FeedSeq{{other, 3}})
		}},
		"a receipt differs": {Received{Message: Receipts{[]Receipt{{own, forked, "core-1", "i"}}}}, func(_ *Edge, out EdgeOutput) bool {
			return slices.Contains(out.Facts, Fact(Forked{Feed: own, Own: true, At: 3}))
		}},
		"a delivery differs": {ForkSeen{7, other, 2}, func(_ *Edge, out EdgeOutput) bool {
			return slices.Contains(out.Facts, Fact(Forked{Feed: other, At: 2}))
		}},
		"it is cut": {Replaced{other, headAt(1)}, func(e *Edge, out EdgeOutput) bool {
			return e.Held(other) == 1 && slices.Equal(out.Unacked, []FeedSeq{{other, 1}})
		}},
	} {
		e := agedEdge(t, held, &shelf{c})
		attachWith(t, e, SpaceState{Space: "s", Checkpoint: c.ID})
		if out := stepE(t, e, later, test.in); !test.want(e, out) {
			t.Errorf("%s: got %+v", name, out)
		}
	}
}

// A checkpoint may cover ops that the outbox has not released, or that the core has not confirmed.
func TestUnconfirmedFeedsStayLoaded(t *testing.T) {
	t.Parallel()
	held := ended(2)
	e := agedEdge(t, nil, &shelf{{ID: session.CheckpointID{1}, Heads: held}})
	for _, h := range held {
		stepE(t, e, 1, Persisted{Feed: Feed{"s", h.Origin}, Head: h.Head, Released: 2})
	}
	e.Unload(later)
	if loaded, _ := e.InMemory(); loaded != 2 || len(e.Unsent()) != 1 || len(e.Unconfirmed()) != 1 {
		t.Errorf("%d feeds are loaded, unsent are %v and unconfirmed %v; want both feeds", loaded, e.Unsent(), e.Unconfirmed())
	}
}

func TestUnreadableBaselineStopsTheAttach(t *testing.T) {
	t.Parallel()
	held := ended(4)
	e := agedEdge(t, nil, &shelf{})
	stepE(t, e, 1, Idle{Space: "s", Baseline: session.CheckpointID{1}, Heads: held[3:]})
	if out := stepE(t, e, 1, LinkUp{Core: "core-1"}); len(out.Send) > 0 || !slices.Equal(e.Incomplete(), []string{"s"}) {
		t.Fatalf("sent %+v with the incomplete spaces %v, want nothing and s", out.Send, e.Incomplete())
	}
	ask := sent[Attach](t, stepE(t, e, 2, Idle{Space: "s", Heads: held}).Send)
	if !slices.Equal(ask.Spaces[0].Feeds, held) || len(e.Incomplete()) > 0 {
		t.Errorf("the attach lists %v, want %v", ask.Spaces[0].Feeds, held)
	}
}

// The core half asks for its first read with the baseline, and ends the attachment if that is unreadable or a feed of it is cut.
func TestLineWithABaseline(t *testing.T) {
	t.Parallel()
	id, covered := session.CheckpointID{1}, Feed{"s", "edge-2~a"}
	for _, cut := range []bool{false, true} {
		c := testCore(t)
		ask := attachOf("edge-1", false, SpaceHeads{Space: "s", Checkpoint: id})
		granted := sent[Attached](t, stepC(t, c, 1, AttachAsked{Attach: ask, Ready: true, Held: []SpaceState{{Space: "s", Checkpoint: id}}}).Send)
		reads := stepC(t, c, 2, Advanced{Feeds: []FeedHead{{covered, headAt(4)}}}).Missing
		if len(reads) != 1 || reads[0].Baseline != id {
			t.Fatalf("got the reads %+v, want one with the baseline", reads)
		}
		var in CoreInput = Read{Attachment: granted.Attachment, Space: "s", NoBaseline: true}
		if cut {
			in = Replaced{covered, headAt(1)}
		}
		if got := sent[Detach](t, stepC(t, c, 3, in).Send); got.Attachment != granted.Attachment {
			t.Errorf("%T ends attachment %d, want %d", in, got.Attachment, granted.Attachment)
		}
	}
}

// An attach that is due while the heads of a commit are told waits for the last of them.
func TestAttachListsAllHeadsOfACommit(t *testing.T) {
	t.Parallel()
	e, held := testEdge(t), ended(2)
	stepE(t, e, 1, LinkUp{Core: "core-1"})
	stepE(t, e, later, Wake{}) // the request has failed
	for _, h := range held {
		out := stepE(t, e, 2*later, Persisted{Feed: Feed{"s", h.Origin}, Head: h.Head, Released: h.Seq})
		if len(out.Send) > 0 || out.WakeAt != 2*later+1 {
			t.Fatalf("a head gives %+v, want only a wake-up at once", out)
		}
	}
	if ask := sent[Attach](t, stepE(t, e, 2*later+1, Wake{}).Send); !slices.Equal(ask.Spaces[0].Feeds, held) {
		t.Errorf("the attach lists %v, want %v", ask.Spaces[0].Feeds, held)
	}
}
