package protocol

import (
	"slices"

	"github.com/causeway-sync/causeway/vclock"
)

// Unsettled is what no core store is known to have of a feed: the ops behind After, up to
// Through.
type Unsettled struct {
	Feed
	After, Through vclock.Seq
}

// Early says that nothing was sent for a [Publish]: its first op depends on one that no
// core store is known to have yet, which it waits for. See Publish.Unsettled.
type Early struct {
	Feed
	Attempt uint64
	Behind  FeedSeq
}

func (Early) isEdgeInput() {}

// unsettledBeside lists what no core store is known to have of our other feeds in the space
// of f. In which order the node wrote them is not always known: ops that it lost may come
// back from neighbours when it has long written on. So what an op depends on decides.
func (e *Edge) unsettledBeside(f *upFeed) *[]Unsettled {
	if !f.own || e.cfg.UploadOnly {
		return nil
	}
	var list []Unsettled
	add := func(g *upFeed) {
		if g != nil && g != f && !g.passed && !g.settled() {
			list = append(list, Unsettled{Feed: g.Feed, After: g.settledThrough(), Through: g.head.Seq})
		}
	}
	for _, g := range f.space.formers {
		add(g)
	}
	add(e.feeds[Feed{Space: f.Space, Origin: e.cfg.Origin}])
	if list == nil {
		return nil
	}
	return &list
}

// settledThrough is how far a core store is known to have a feed of ours as we have it,
// so that it cannot fork below.
func (f *upFeed) settledThrough() vclock.Seq {
	if f.halted {
		return 0
	}
	return max(f.released, f.stored)
}

// early notes what the next op of a feed waits for.
func (e *Edge) early(in Early, out *EdgeOutput) {
	f := e.feeds[in.Feed]
	if f == nil || f.phase != publishing || f.attempt != in.Attempt {
		out.fact(Ignored{"early", "old attempt"})
		return
	}
	e.touch(f)
	f.phase, f.behind = idle, in.Behind
}

// isEarly reports whether the next op of a feed waits for one of another feed of ours.
func (e *Edge) isEarly(f *upFeed) bool {
	g := e.feeds[f.behind.Feed]
	return g != nil && !g.passed && f.behind.Seq <= g.head.Seq && g.settledThrough() < f.behind.Seq
}

// isAwaited reports whether another feed of ours waits for an op of f. Only what the
// ops of such a feed depend on holds it up, or both could wait for each other.
func (e *Edge) isAwaited(f *upFeed) bool {
	awaits := func(g *upFeed) bool {
		return g != nil && g.behind.Seq > 0 && g.behind.Feed == f.Feed && g.pending() && e.isEarly(g)
	}
	return awaits(e.feeds[Feed{Space: f.Space, Origin: e.cfg.Origin}]) || slices.ContainsFunc(f.space.formers, awaits)
}
