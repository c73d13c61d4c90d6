package replica

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/merge"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/vclock"
)

// sparse is what is still to be taken of the gaps and stubs of a frame. For other frames it is empty.
type sparse struct {
	gaps  []protocol.FrameGap
	stubs map[string][]*session.Stub // by session, in order
	open  map[string]bool            // sessions whose latest message is in a stub
}

// sparseOf decodes the stubs of a frame, and checks that they list exactly the ops of its gaps.
func (a *appender) sparseOf(f *protocol.Frame) (s sparse, err error) {
	if !f.Sparse() {
		return s, nil
	}
	if f.From != a.head.Seq+1 {
		return s, fmt.Errorf("ops of %s of %s came meanwhile: %w", f.Origin, f.Space, session.ErrStubMisfit)
	}
	s = sparse{gaps: f.Gaps, stubs: map[string][]*session.Stub{}, open: map[string]bool{}}
	var listed, left []vclock.Dot
	for _, encoded := range f.Stubs {
		stub, err := session.DecodeStub(encoded.Bytes)
		if err != nil {
			return s, err
		}
		s.stubs[stub.Session], listed = append(s.stubs[stub.Session], stub), append(listed, stub.Dots()...)
	}
	for _, g := range f.Gaps {
		for i := range vclock.Seq(g.Ops) {
			left = append(left, vclock.Dot{Origin: f.Origin, Seq: g.From + i})
		}
	}
	if slices.SortFunc(listed, vclock.Dot.Compare); !slices.Equal(listed, left) {
		return s, fmt.Errorf("stubs and gaps of %s of %s differ: %w", f.Origin, f.Space, ErrForeign)
	}
	return s, nil
}

// takeBefore stores the gaps before an op of the frame, and applies the messages of its session that were left out.
func (s *sparse) takeBefore(a *appender, op *session.Op) error {
	for ; len(s.gaps) > 0 && s.gaps[0].From < op.Dot.Seq; s.gaps = s.gaps[1:] {
		g := s.gaps[0]
		gap := session.Fold{First: g.From, Last: g.From + vclock.Seq(g.Ops) - 1, Arrival: a.space.arrivals + 1,
			Before: a.head.Chain, Chain: g.Last, Bytes: g.Bytes}
		if err := session.PutGap(a.tx, a.feed.Space, a.feed.Origin, gap); err != nil {
			return err
		}
		a.head = protocol.Head{Seq: gap.Last, Chain: g.Last}
		a.space.arrivals += g.Ops
	}
	for len(s.stubs[op.Session]) > 0 {
		done, err := merge.ApplyStubBefore(s.stubs[op.Session][0], a.tx, a.feed.Space, op.Dot.Seq)
		if err != nil {
			return fmt.Errorf("old messages of session %s: %w", op.Session, err)
		}
		if !done {
			break
		}
		if s.stubs[op.Session], s.open[op.Session] = s.stubs[op.Session][1:], true; len(s.stubs[op.Session]) == 0 {
			delete(s.stubs, op.Session)
		}
	}
	if _, isPut := op.Body.(session.Put); !isPut || !s.open[op.Session] {
		return nil
	}
	delete(s.open, op.Session)
	if ready, err := merge.Ready(a.tx, *op); !ready {
		return cmp.Or(err, session.ErrStubMisfit)
	}
	return nil
}

// end checks that a message has followed each stub.
func (s *sparse) end() error {
	if len(s.stubs)+len(s.open) > 0 {
		return fmt.Errorf("no message follows: %w", session.ErrStubMisfit)
	}
	return nil
}

// FillGap puts the ops of a frame, or its fold, in the place of the gap that begins at f.From; now is the time in
// milliseconds since 1970. It does nothing if no gap begins there. If the frame does not have the gap's chains, it returns
// a *[ForkError] and writes nothing.
//
// HAZARD: of a frame that ends within the gap, only the chain before it is checked, as for a delivery. Such a frame must
// come from a core node.
func FillGap(tx session.Tx, f *protocol.Frame, now uint64) error {
	gap, err := session.GapAt(tx, f.Space, vclock.Dot{Origin: f.Origin, Seq: f.From})
	if gap == nil || gap.First != f.From {
		return err
	}
	last := min(f.To(), gap.Last)
	chain, _ := f.ChainAt(last)
	if f.HasOutlines() || f.Prev.Differs(gap.Before) || last == gap.Last && chain.Differs(gap.Chain) {
		return &ForkError{Feed: f.Feed, At: last}
	}
	ops, err := decodeOps(f, 0)
	if err == nil {
		err = tx.Delete(session.OpKey(f.Space, f.Origin, gap.First))
	}
	if rest := *gap; last == gap.Last {
		chain = gap.Chain
	} else if err == nil {
		rest.First, rest.Before, rest.Forgotten = last+1, chain, gap.Forgotten>>(last+1-gap.First)
		err = session.PutGap(tx, f.Space, f.Origin, rest)
	}
	if err != nil {
		return err
	}
	if f.Folded > 0 {
		return session.PutFold(tx, f.Space, f.Origin,
			session.Fold{First: f.From, Last: last, Arrival: gap.Arrival, Before: gap.Before, Chain: chain})
	}
	recs := make([]session.Record, last-f.From+1)
	chain = f.Prev
	for i := range recs {
		e := f.Entries[i]
		chain = chain.Next(e.Hash)
		recs[i] = session.Record{Arrival: gap.Arrival, Chain: chain, Hash: e.Hash, Hollow: e.Hollow, Bytes: e.Bytes}
	}
	return merge.FillStubs(tx, ops[:len(recs)], recs, now)
}

// gapsBehind lists the first ops of the gaps of a feed that end behind a number.
func gapsBehind(r session.Reader, f protocol.Feed, after vclock.Seq) (firsts []vclock.Dot, err error) {
	head, err := HeadOf(r, f)
	for seq := after + 1; err == nil && seq <= head.Seq; seq++ {
		var rec session.Record
		if rec, err = record(r, f, seq); rec.InGap() {
			firsts = append(firsts, vclock.Dot{Origin: f.Origin, Seq: rec.Fold.First})
		}
		if rec.Fold != nil {
			seq = rec.Fold.Last
		}
	}
	return firsts, err
}

// lostFrame is [cursor.frame] at a dropped message that no node has any more. An outline goes as a stand-in. A gap has no
// hashes for stand-ins, so it goes as a fold. The store stays as it is, in case a newer backup of the core turns up.
func (c *cursor) lostFrame(r session.Reader, left Budget) (f *protocol.Frame, err error) {
	if g := c.rec.Fold; g != nil {
		return &protocol.Frame{Feed: c.feed, From: g.First, Prev: g.Before, Folded: uint64(g.Last-g.First) + 1, Last: g.Chain}, nil
	}
	f = &protocol.Frame{Feed: c.feed, From: c.next}
	f.Prev, err = chainBefore(r, c.feed, c.next)
	for err == nil && c.read && c.rec.Outline != nil && left.Ops > 0 && left.Bytes > 0 {
		var op session.Op
		if op, err = session.DecodeOp(c.rec.Outline); err != nil {
			break
		}
		op = session.Op{Dot: op.Dot, Space: op.Space, Session: op.Session, Deps: op.Deps, Stamp: op.Stamp, Clock: op.Clock,
			Actor: c.feed.Origin.Node(), Body: session.Erased{}}
		rec := session.Record{Hollow: true, Hash: c.rec.Hash, Chain: c.rec.Chain}
		rec.Bytes, err = op.Append(nil)
		if c.take(f, rec, &left); err == nil && c.next <= c.head.Seq {
			err = c.peek(r)
		}
	}
	return f, err
}
