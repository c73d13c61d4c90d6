package protocol

import (
	"fmt"
	"maps"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/vclock"
)

// drawHeads draws from few origins, numbers and chains, so that two lists have much in common.
func drawHeads(rt *rapid.T, what string) (heads []OriginHead) {
	head := rapid.Custom(func(rt *rapid.T) Head {
		return Head{Seq: vclock.Seq(rapid.IntRange(1, 2).Draw(rt, "seq")), Chain: Chain{byte(rapid.IntRange(1, 2).Draw(rt, "chain"))}}
	})
	drawn := rapid.MapOf(rapid.SampledFrom([]vclock.Origin{"a~1", "a~2", "b~1", "c~1", "d~1"}), head).Draw(rt, what)
	for _, o := range slices.Sorted(maps.Keys(drawn)) {
		heads = append(heads, OriginHead{o, drawn[o]})
	}
	return heads
}

// A list that was shortened goes over the wire and is expanded to what it was. It has no feed that is as in the checkpoint.
func TestShortenAndExpand(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(rt *rapid.T) {
		c := Checkpoint{ID: session.CheckpointID{1}, Bases: []session.CheckpointID{{2}}, Heads: drawHeads(rt, "checkpoint")}
		held := drawHeads(rt, "held")
		var states []FeedState
		for _, h := range held {
			states = append(states, FeedState{OriginHead: h, Common: rapid.SampledFrom([]Head{h.Head, {}}).Draw(rt, "common")})
		}
		ask := overTheWire(rt, attachOf("e", false, SpaceHeads{Space: "s", Feeds: c.Shorten(held), Checkpoint: c.ID, Known: c.Known()}))
		short := ask.Spaces[0]
		if got := c.Expand(short.Feeds); !slices.Equal(got, held) || short.Checkpoint != c.ID || !slices.Equal(short.Known, c.Known()) {
			rt.Fatalf("%+v expands to %v, want %v", short, got, held)
		}
		if slices.ContainsFunc(short.Feeds, func(h OriginHead) bool { return slices.Contains(c.Heads, h) }) {
			rt.Fatalf("%v lists a feed of the checkpoint %v", short.Feeds, c.Heads)
		}
		answer := overTheWire(rt, Attached{Part: Part{N: 1}, Request: 1, Attachment: 1, Store: "c", Incarnation: "i", Stores: 1, StoresRequired: 1, Partitions: 1,
			Spaces: []SpaceState{{Space: "s", Feeds: c.ShortenStates(states), Checkpoint: c.ID}}})
		if got := c.ExpandStates(answer.Spaces[0].Feeds); !slices.Equal(got, states) || answer.Spaces[0].Checkpoint != c.ID {
			rt.Fatalf("%+v expands to %v, want %v", answer.Spaces[0], got, states)
		}
	})
}

func overTheWire[M Message](rt *rapid.T, m M) M {
	data, err := AppendMessage(nil, m)
	if err != nil {
		rt.Fatal(err)
	}
	got, err := DecodeMessage(data)
	if err != nil {
		rt.Fatal(err)
	}
	return got.(M)
}

// An edge with more feeds than an attach has room for shows what differs from its checkpoint. Without one it shows as
// many as fit, and says where the part ends.
func TestAttachWithManyOrigins(t *testing.T) {
	t.Parallel()
	var held []OriginHead
	for i := range MaxFeedsPerAttach + 10 {
		held = append(held, OriginHead{vclock.Origin(fmt.Sprintf("a~%05d", i)), Head{vclock.Seq(i + 2), Chain{1}}})
	}
	own := OriginHead{"edge-1~z", Head{1, Chain{1}}}
	held = append(held, own)
	ended := Checkpoint{ID: session.CheckpointID{1}, Heads: held[:len(held)-1]}
	for _, c := range []struct {
		checkpoint Checkpoint
		want       []OriginHead
		end        Feed
	}{{ended, []OriginHead{own}, Feed{}}, {Checkpoint{}, held[:MaxFeedsPerAttach], Feed{"s", held[MaxFeedsPerAttach].Origin}}} {
		e := testEdge(t)
		e.cfg.Peer = true // its parts are whole messages
		e.cfg.Checkpoints = &shelf{c.checkpoint}
		for _, h := range held {
			stepE(t, e, 1, Persisted{Feed: Feed{"s", h.Origin}, Head: h.Head})
		}
		out := stepE(t, e, 1, LinkUp{Core: "core-1"})
		ask := sent[Attach](t, out.Send)
		if _, err := AppendMessage(nil, ask); err != nil || !slices.Equal(ask.Spaces[0].Feeds, c.want) || ask.Spaces[0].Checkpoint != c.checkpoint.ID {
			t.Errorf("attach with %d feeds and checkpoint %x, %v; want %d", len(ask.Spaces[0].Feeds), ask.Spaces[0].Checkpoint, err, len(c.want))
		}
		if ask.Part != (Part{N: 1, To: c.end}) {
			t.Errorf("with a checkpoint of %d feeds the part is %+v, want it to end at %v", len(c.checkpoint.Heads), ask.Part, c.end)
		}
	}
}

// Feeds of earlier origins that come back to an edge leave its outbox together, by receipts. None is sent up.
func TestReturnedFeedsAreReleased(t *testing.T) {
	t.Parallel()
	e := testEdge(t)
	ask := sent[Attach](t, stepE(t, e, 1, LinkUp{Core: "core-1"}).Send)
	stepE(t, e, 1, Received{Message: Attached{Part: Part{N: 1}, Request: ask.Request, Attachment: 7, Store: "core-1", Incarnation: "i", Stores: 1,
		StoresRequired: 1, Partitions: 1}})
	delivery := Deliver{Attachment: 7, N: 1}
	for _, o := range []vclock.Origin{"edge-1~b", "edge-1~c", "other~a"} {
		delivery.Frames = append(delivery.Frames, NewFrame(Feed{"s", o}, Head{}, [][]byte{[]byte("x")}))
	}
	taken := stepE(t, e, 1, Received{Message: delivery}).Ingest[0]
	for i, f := range delivery.Frames {
		stepE(t, e, 1, Persisted{Feed: f.Feed, Head: f.Head(), Began: uint64(i + 1)})
	}
	var receipts Receipts
	for _, f := range sent[HeadsAsk](t, stepE(t, e, 1, Ingested{Attachment: 7, N: 1, Of: &taken}).Send).Feeds {
		receipts.Receipts = append(receipts.Receipts, Receipt{Feed: f, Head: delivery.Frames[0].Head(), Store: "core-1", Incarnation: "i"})
	}
	out := stepE(t, e, 1, Received{Message: receipts})
	if want := []FeedSeq{{Feed{"s", "edge-1~b"}, 1}, {Feed{"s", "edge-1~c"}, 1}}; !slices.Equal(out.Released, want) || len(out.Publish) > 0 {
		t.Errorf("released %v and published %v, want %v and nothing", out.Released, out.Publish, want)
	}
}
