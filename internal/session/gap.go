package session

import (
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"math/bits"

	"github.com/causeway-sync/causeway/vclock"
)

// A gap is a stretch of a feed whose ops an edge has left at the core. All of them are messages that a [Stub] lists.
// Like a fold, a gap has only the chains at its ends, so [RecordAt] gives it as a [Fold] with Away set.
//
// A gap is stored as the record of its first op, and never among the folds. If the record is damaged, or a release that
// does not know gaps reads it, the ops count as damaged and are fetched. They are never taken for forgotten.

// A gap is fetched whole, because the chain at its end proves it. These bounds keep it within one answer of the core.
const (
	MaxGapOps   = 64       // also the bits of Fold.Forgotten
	MaxGapBytes = 64 << 10 // unless the gap has only one op
)

const recordGap = 9

// InGap reports whether the record is that of a gap.
func (rec *Record) InGap() bool { return rec.Fold != nil && rec.Fold.Away }

// PutGap stores a gap. Its ops must have no records.
func PutGap(tx Tx, space string, origin vclock.Origin, g Fold) error {
	b := binary.AppendUvarint([]byte{recordGap}, uint64(g.Last-g.First))
	b = binary.AppendUvarint(binary.AppendUvarint(b, g.Arrival), g.Bytes)
	b = binary.AppendUvarint(b, g.Forgotten)
	if err := tx.Put(OpKey(space, origin, g.First), append(append(b, g.Chain[:]...), g.Before[:]...)); err != nil {
		return fmt.Errorf("store gap of %s of %s: %w", origin, space, err)
	}
	return nil
}

// parseGap reads the record of a gap after its first byte.
func parseGap(key []byte, p *Unpacker) (Record, error) {
	g := Fold{Away: true}
	if len(key) < 8 {
		p.Fail()
	} else {
		g.First = vclock.Seq(binary.BigEndian.Uint64(key[len(key)-8:]))
	}
	more := p.Uint()
	g.Last, g.Arrival, g.Bytes, g.Forgotten = g.First+vclock.Seq(more), p.Uint(), p.Uint(), p.Uint()
	copy(g.Chain[:], p.Take(sha256.Size))
	copy(g.Before[:], p.Take(sha256.Size))
	if p.End(key) != nil || more >= MaxGapOps {
		return Record{}, &CorruptError{Key: key, Err: ErrPacked, Hint: fetchHint}
	}
	return g.record(g.First), nil
}

// GapAt returns the gap that an op is in, or nil. The ops of a damaged gap are in none: their records are missing.
func GapAt(r Reader, space string, dot vclock.Dot) (*Fold, error) {
	for e, err := range r.Scan(OpPrefix(space, dot.Origin), OpKey(space, dot.Origin, dot.Seq), true) {
		var rec Record
		if err == nil {
			rec, err = ParseRecord(e.Key, e.Value)
		}
		if err != nil && !errors.Is(err, ErrCorrupt) {
			return nil, fmt.Errorf("read gap at %v: %w", dot, err)
		}
		if rec.InGap() && rec.Fold.Last >= dot.Seq {
			return rec.Fold, nil
		}
		break
	}
	return nil, nil
}

// NotInGaps returns an error that wraps [ErrHistoryAway] if any of the ops is in a gap.
func NotInGaps(r Reader, space string, dots []vclock.Dot) error {
	for i, dot := range dots {
		g, err := GapAt(r, space, dot)
		if err != nil {
			return err
		}
		if g != nil {
			return &CorruptError{Key: OpKey(space, dot.Origin, dot.Seq), Err: &moreAway{space, dots[i+1:]}, Hint: awayHint}
		}
	}
	return nil
}

// moreAway is an [ErrHistoryAway] with further ops that the same reader needs.
type moreAway struct {
	space string
	dots  []vclock.Dot
}

func (*moreAway) Error() string { return ErrHistoryAway.Error() }
func (*moreAway) Unwrap() error { return ErrHistoryAway }

// KeysAway lists the key of an error that wraps [ErrHistoryAway], and those of further ops that the same reader needs.
func KeysAway(c *CorruptError) [][]byte {
	keys := [][]byte{c.Key}
	if more, ok := errors.AsType[*moreAway](c.Err); ok {
		for _, dot := range more.dots {
			keys = append(keys, OpKey(more.space, dot.Origin, dot.Seq))
		}
	}
	return keys
}

// join extends a gap by the next one, if the two meet and stay within the bounds.
func (f *Fold) join(next *Fold) bool {
	if f.Last+1 != next.First || next.Last-f.First >= MaxGapOps || f.Bytes+next.Bytes > MaxGapBytes {
		return false
	}
	f.Forgotten |= next.Forgotten << (next.First - f.First)
	f.Last, f.Chain, f.Bytes = next.Last, next.Chain, f.Bytes+next.Bytes
	return true
}

// ForgetInGap notes that an op of a gap was forgotten. The gap becomes a fold when all its ops are. It cannot be split
// earlier, because it has no chains within.
func ForgetInGap(tx Tx, space string, dot vclock.Dot) error {
	g, err := GapAt(tx, space, dot)
	if g == nil {
		return err
	}
	if g.Forgotten |= 1 << (dot.Seq - g.First); bits.OnesCount64(g.Forgotten) <= int(g.Last-g.First) {
		return PutGap(tx, space, dot.Origin, *g)
	}
	if err := tx.Delete(OpKey(space, dot.Origin, g.First)); err != nil {
		return err
	}
	return PutFold(tx, space, dot.Origin, Fold{First: g.First, Last: g.Last, Arrival: g.Arrival, Chain: g.Chain, Before: g.Before})
}

// outlinedBytes is the size that is assumed for a content that was left out earlier.
const outlinedBytes = 1 << 10

// MakeGaps replaces the records of the ops of a stub by gaps. It passes over ops without a record of their own.
func MakeGaps(tx Tx, space string, s *Stub) error {
	var gaps []Fold
	for _, row := range s.Rows {
		key := OpKey(space, s.Origin, row.Seq)
		b, err := tx.Get(key)
		if err != nil {
			return err
		}
		if b == nil {
			continue
		}
		rec, err := ParseRecord(key, b)
		if err != nil {
			return err
		}
		if rec.Hollow {
			continue
		}
		g := Fold{First: row.Seq, Last: row.Seq, Arrival: rec.Arrival, Chain: rec.Chain, Bytes: uint64(len(rec.Known()))}
		if rec.Outline != nil {
			g.Bytes = max(g.Bytes, outlinedBytes)
		}
		if n := len(gaps); n == 0 || !gaps[n-1].join(&g) {
			gaps = append(gaps, g)
		}
	}
	for _, g := range gaps {
		if err := replaceByGap(tx, space, s.Origin, g); err != nil {
			return err
		}
	}
	return nil
}

// replaceByGap deletes the records of a stretch, and stores its gap, joined with the gaps beside it.
func replaceByGap(tx Tx, space string, origin vclock.Origin, g Fold) error {
	before, _, err := RecordAt(tx, space, vclock.Dot{Origin: origin, Seq: g.First - 1})
	if err != nil {
		return err
	}
	if before.Chain == [32]byte{} { // without that chain nothing could prove the gap
		return MissingError(OpKey(space, origin, g.First-1))
	}
	after, _, err := RecordAt(tx, space, vclock.Dot{Origin: origin, Seq: g.Last + 1})
	if err != nil {
		return err
	}
	first, last := g.First, g.Last
	if g.Before = before.Chain; before.InGap() && before.Fold.join(&g) {
		g = *before.Fold
	}
	if after.InGap() && g.join(after.Fold) {
		last++
	}
	for seq := first; seq <= last; seq++ {
		if err := tx.Delete(OpKey(space, origin, seq)); err != nil {
			return err
		}
	}
	return PutGap(tx, space, origin, g)
}
