package protocol

import (
	"fmt"
	"math"
	"slices"

	"github.com/causeway-sync/causeway/internal/format/wire"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/vclock"
)

// MaxSparseOps is how many ops a sparse frame leaves out at most.
const MaxSparseOps = 4096

// FrameGap is a stretch of ops that a sparse frame leaves out.
type FrameGap struct {
	From  vclock.Seq
	Ops   uint64 // 1 to session.MaxGapOps
	Bytes uint64 // of these ops
	Last  Chain  // chain after them
}

func (g *FrameGap) fields(c *wire.Codec) {
	seqField(c, 1, &g.From)
	wire.Uint(c, 2, &g.Ops, session.MaxGapOps)
	wire.Uint(c, 3, &g.Bytes, math.MaxUint32)
	c.Hash(4, g.Last[:])
}

// FrameStub is an encoded [session.Stub].
type FrameStub struct{ Bytes []byte }

func (s *FrameStub) fields(c *wire.Codec) { c.Bytes(1, &s.Bytes, MaxFrameBytes) }

// Sparse reports whether the frame leaves out old messages. Only a core node delivers such a frame, and only after an
// Attach with SparseFrom. It cannot be split, and tells chains only at its ends.
func (f *Frame) Sparse() bool { return len(f.Gaps)+len(f.Stubs) > 0 }

// verifySparse checks that gaps and entries cover the frame's numbers, begin and end with an entry, and lead to its chain.
func (f *Frame) verifySparse(hashed bool) error {
	at, gaps := Head{Seq: f.From - 1, Chain: f.Prev}, f.Gaps
	for i := range f.Entries {
		for ; i > 0 && len(gaps) > 0 && gaps[0].From == at.Seq+1; gaps = gaps[1:] {
			if gaps[0].Ops == 0 || gaps[0].Ops > session.MaxGapOps || gaps[0].Last == (Chain{}) {
				return fmt.Errorf("gap: %w", ErrMalformed)
			}
			at = Head{Seq: at.Seq + vclock.Seq(gaps[0].Ops), Chain: gaps[0].Last}
		}
		if err := f.Entries[i].verify(hashed); err != nil {
			return err
		}
		at = Head{Seq: at.Seq + 1, Chain: at.Chain.Next(f.Entries[i].Hash)}
	}
	switch {
	case len(gaps) > 0 || at.Seq != f.To() || f.Folded == 0 || f.Folded > MaxSparseOps || len(f.Stubs) == 0:
		return fmt.Errorf("extent of gaps: %w", ErrMalformed)
	case at.Chain != f.Last:
		return ErrChain
	}
	return nil
}

func hasSparse(frames []Frame) bool {
	return slices.ContainsFunc(frames, func(f Frame) bool { return f.Sparse() })
}

// sparseFrom gives [Attach.SparseFrom].
func (e *Edge) sparseFrom() uint64 {
	if e.cfg.History == 0 {
		return 0
	}
	return 1 << min(e.misfits, 32)
}

// noteSparse counts the deliveries with sparse frames that have failed in a row. A sparse frame fits only a store that
// holds what the core node assumed. Each failure doubles the number of plain deliveries with which the next attachment
// begins, so the edge gets past any such frame.
func (e *Edge) noteSparse(in Ingested) {
	switch {
	case in.Of == nil || !hasSparse(in.Of.Frames):
	case in.Err != nil:
		e.misfits++
	default:
		e.misfits = 0
	}
}
