package protocol

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"
)

// What a neighbour brought goes up after a pause, as far as the stream lacks it, and
// the machine tells when a core store has it.
func TestBrought(t *testing.T) {
	t.Parallel()
	cfg := testEdge(t).cfg
	cfg.Near = true
	e, err := NewEdge(cfg, rand.New(rand.NewPCG(1, 1)))
	if err != nil {
		t.Fatal(err)
	}
	foreign := Feed{"s1", "edge-2~a"}
	f := NewFrame(foreign, Head{}, [][]byte{[]byte("a"), []byte("b"), []byte("c")})
	two, _ := f.ChainAt(2)
	out := stepE(t, e, 1, LinkUp{Core: "core-1"})
	req := sent[Attach](t, out.Send).Request
	stepE(t, e, 2, Received{Message: Attached{req, 9, "core-1", "i", 1, 1, 4, nil, 0, false, 0, 0, Part{N: 1}, false, 0, false}})
	stepE(t, e, 3, Persisted{Feed: foreign, Head: Head{2, two}})
	out = stepE(t, e, 4, Brought{Feed: foreign, From: 1})
	if len(out.Ask)+len(out.Publish) != 0 {
		t.Fatalf("without a pause: %+v", out)
	}
	stepE(t, e, 5, Persisted{Feed: foreign, Head: f.Head()})
	stepE(t, e, 6, Brought{Feed: foreign, From: 3})
	out = stepE(t, e, Instant(2500*time.Millisecond), Wake{})
	if len(out.Ask) != 1 {
		t.Fatalf("after the pause, which the second ops do not make longer: %+v", out)
	}
	out = stepE(t, e, Instant(2600*time.Millisecond), SubjectHead{foreign, out.Ask[0].Attempt, Head{2, two}, 7})
	for _, l := range out.Lookup {
		out = stepE(t, e, Instant(2600*time.Millisecond), ChainAt{l.Feed, Head{2, two}, true})
	}
	if len(out.Publish) != 1 || out.Publish[0].From != 3 || len(out.Acked) > 0 {
		t.Fatalf("the stream has two of three: %+v", out)
	}
	out = stepE(t, e, Instant(2700*time.Millisecond), Published{foreign, out.Publish[0].Attempt, f.Head(), 8})
	if len(out.Acked) > 0 {
		t.Errorf("after it went up: %+v", out)
	}
	// The stream loses it, and the author is gone for good: no core store gets it.
	out = stepE(t, e, Instant(6*time.Second), Wake{})
	if ask := sent[HeadsAsk](t, out.Send); !slices.Equal(ask.Feeds, []Feed{foreign}) {
		t.Fatalf("the core stores are asked for %v, want %v", ask.Feeds, foreign)
	}
	receipt := Receipt{foreign, Head{2, two}, "core-1", "i"}
	out = stepE(t, e, Instant(70*time.Second), Received{Message: Receipts{[]Receipt{receipt}}})
	if !slices.Contains(out.Facts, Fact(Resending{foreign, 3, "stalled"})) || !slices.Equal(out.Acked, []FeedSeq{{foreign, 2}}) {
		t.Fatalf("after the core lacked it for long: %+v", out)
	}
	out = stepE(t, e, Instant(73*time.Second), Wake{})
	out = stepE(t, e, Instant(73*time.Second), SubjectHead{foreign, out.Ask[0].Attempt, f.Head(), 8})
	if len(out.Publish) != 1 || out.Publish[0].From != 3 || out.Publish[0].Nonce == 0 {
		t.Fatalf("though the stream seems to have it, it goes up again: %+v", out)
	}
	stepE(t, e, Instant(74*time.Second), Published{foreign, out.Publish[0].Attempt, f.Head(), 9})
	receipt.Head = f.Head()
	out = stepE(t, e, Instant(75*time.Second), Received{Message: Receipts{[]Receipt{receipt}}})
	if !slices.Equal(out.Acked, []FeedSeq{{foreign, 3}}) {
		t.Errorf("after a store has shown all: %+v", out)
	}
	if len(e.work.busy) != 0 {
		t.Errorf("a core store holds it, and the feed is busy: %+v", e.work.busy.sorted()[0])
	}
	for _, in := range []Brought{{Feed: foreign, From: 4}, {Feed: foreign}, {Feed: Feed{"s1", "edge-3~a"}, From: 1}} {
		out = stepE(t, e, Instant(76*time.Second), in)
		if len(e.work.busy) != 0 {
			t.Errorf("%+v, which is not held: %+v", in, out)
		}
	}
}

// TestIngestedLate: a delivery of an attachment that is gone goes up as far as the stream lacks it.
func TestIngestedLate(t *testing.T) {
	t.Parallel()
	e := testEdge(t)
	f := NewFrame(Feed{"s1", "edge-2~a"}, Head{}, [][]byte{[]byte("a")})
	out := stepE(t, e, 1, LinkUp{Core: "core-1"})
	stepE(t, e, 2, Received{Message: Attached{sent[Attach](t, out.Send).Request, 9, "core-1", "i", 1, 1, 4, nil, 0, false, 0, 0, Part{N: 1}, false, 0, false}})
	stepE(t, e, 3, Persisted{Feed: f.Feed, Head: f.Head()})
	stepE(t, e, 4, Ingested{Attachment: 8, N: 1, Of: &Ingest{Frames: []Frame{f}}})
	out = stepE(t, e, Instant(2500*time.Millisecond), Wake{})
	if len(out.Ask) != 1 || out.Ask[0].Feed != f.Feed {
		t.Errorf("the stream is asked for %+v, want %v", out.Ask, f.Feed)
	}
}
