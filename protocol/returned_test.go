package protocol

import (
	"slices"
	"testing"
)

// An edge lost the end of a feed, and the core has folded the op where its copy ends. That counts as a fork,
// unless a neighbour gives the end back before the core answers: those ops must not be made again.
func TestOpsGivenBackAreNoFork(t *testing.T) {
	t.Parallel()
	feed, ops := Feed{"s1", "edge-1~old"}, [][]byte{[]byte("a"), []byte("b"), []byte("c")}
	kept, all := NewFrame(feed, Head{}, ops[:1]), NewFrame(feed, Head{}, ops)
	for _, givenBack := range []bool{false, true} {
		e := testEdge(t)
		e.cfg.Near = true
		stepE(t, e, 1, Persisted{Feed: feed, Head: kept.Head()})
		req := sent[Attach](t, stepE(t, e, 2, LinkUp{Core: "core-1"}).Send).Request
		if givenBack {
			stepE(t, e, 3, Persisted{Feed: feed, Head: all.Head()})
		}
		held := []SpaceState{{Space: "s1", Feeds: []FeedState{{OriginHead: OriginHead{feed.Origin, all.Head()}, Folded: true}}}}
		out := stepE(t, e, 4, Received{Message: Attached{req, 9, "core-1", "i", 1, 1, 4, held, 0, false, 0, 0, Part{N: 1}, false, 0, false}})
		if forked := slices.Contains(out.Facts, Fact(Forked{Feed: feed, Own: true, At: 1})); forked == givenBack {
			t.Errorf("given back %v: facts %+v", givenBack, out.Facts)
		}
	}
}

// After a restart an edge with neighbours learns what the core has of the spaces that it has released.
// It asks once for a space that it only read.
func TestReleasedSpacesAreConfirmed(t *testing.T) {
	t.Parallel()
	e := testEdge(t)
	e.cfg.Near, e.cfg.Everything = true, false
	head := Head{Seq: 2, Chain: Chain{1}}
	read, written := Feed{"read", "edge-2~a"}, Feed{"written", "edge-2~a"}
	for _, f := range []Feed{read, {"read", "edge-3~a"}, written, {"written", "edge-1~old"}} {
		stepE(t, e, 1, Persisted{Feed: f, Head: head})
	}
	ask := sent[Attach](t, stepE(t, e, 2, LinkUp{Core: "core-1"}).Send)
	var held []SpaceState
	for _, s := range ask.Spaces {
		more := Head{Seq: 5, Chain: Chain{2}}
		held = append(held, SpaceState{Space: s.Space, Feeds: []FeedState{{OriginHead: OriginHead{"edge-2~a", more}}, {OriginHead: OriginHead{"edge-3~a", more}}}})
	}
	out := stepE(t, e, 3, Received{Message: Attached{ask.Request, 9, "core-1", "i", 1, 1, 4, held, 0, false, 0, 0, Part{N: 1}, false, 0, false}})
	if !slices.Contains(out.Acked, FeedSeq{read, 2}) || !slices.Contains(out.Acked, FeedSeq{written, 2}) {
		t.Errorf("known to be at the core: %v, want both spaces up to op 2", out.Acked)
	}
	if again := sent[Attach](t, stepE(t, e, 4, LinkUp{Core: "core-1"}).Send); len(again.Spaces) != 1 {
		t.Errorf("the next attach names %v, want only the space that the edge wrote in", again.Spaces)
	}
}
