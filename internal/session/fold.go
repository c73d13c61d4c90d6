package session

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/causeway-sync/causeway/vclock"
)

// Fold replaces a range of ops in a feed whose sessions were forgotten. It keeps only the range and the chains at its ends. A feed
// cannot skip numbers, so a replica that lacks the range receives the fold instead.
//
// Invariant: folds of a feed neither meet nor overlap, and none of their ops has a record or a place in a pack.
type Fold struct {
	First, Last vclock.Seq
	Arrival     uint64   // that of the first op, see [Record]
	Chain       [32]byte // of the feed, after the last op; zero: it is damaged, and to be fetched
	Before      [32]byte // of the feed, before the first op: it proves the op there; zero: not known

	// Away says that this is a gap: the ops were not forgotten, but left at the core. A gap is never sent to another node.
	Away      bool
	Bytes     uint64 // with Away: about how large the ops are together
	Forgotten uint64 // with Away: bit i says that op First+i was forgotten since
}

const foldPrefixAll = "e/"

// foldPrefix begins the keys of all folds of one feed.
func foldPrefix(space string, origin vclock.Origin) []byte {
	return feedPrefix(foldPrefixAll, space, origin)
}

// FoldKey returns the key of the fold that begins with an op.
func FoldKey(space string, origin vclock.Origin, first vclock.Seq) []byte {
	return binary.BigEndian.AppendUint64(foldPrefix(space, origin), uint64(first))
}

// FoldsPrefix begins the keys of all folds of a space.
func FoldsPrefix(space string) []byte { return append([]byte(foldPrefixAll+space), 0) }

// ParseFold reads a stored fold; key is that of its record.
func ParseFold(key, value []byte) (Fold, error) {
	p := Unpacker{Rest: value}
	f := Fold{First: vclock.Seq(binary.BigEndian.Uint64(key[len(key)-8:]))}
	f.Last = f.First + vclock.Seq(p.Uint())
	f.Arrival = p.Uint()
	copy(f.Chain[:], p.Take(sha256.Size))
	if len(p.Rest) > 0 {
		copy(f.Before[:], p.Take(sha256.Size))
	}
	return f, p.End(key)
}

func writeFold(tx Tx, space string, origin vclock.Origin, f Fold) error {
	b := binary.AppendUvarint(nil, uint64(f.Last-f.First))
	b = append(binary.AppendUvarint(b, f.Arrival), f.Chain[:]...)
	if f.Before != [32]byte{} {
		b = append(b, f.Before[:]...)
	}
	if err := tx.Put(FoldKey(space, origin, f.First), b); err != nil {
		return fmt.Errorf("store fold of %s of %s: %w", origin, space, err)
	}
	return nil
}

// FoldAt returns the fold that an op is in, false if there is none.
func FoldAt(r Reader, space string, dot vclock.Dot) (Fold, bool, error) {
	for e, err := range r.Scan(foldPrefix(space, dot.Origin), FoldKey(space, dot.Origin, dot.Seq), true) {
		if err != nil {
			return Fold{}, false, fmt.Errorf("read fold at %v: %w", dot, err)
		}
		f, err := ParseFold(e.Key, e.Value)
		return f, err == nil && f.Last >= dot.Seq, err
	}
	return Fold{}, false, nil
}

// record is what [RecordAt] gives for an op of the fold.
func (f *Fold) record(seq vclock.Seq) Record {
	rec := Record{Arrival: f.Arrival, Hollow: true, Fold: f}
	if seq == f.Last {
		rec.Chain = f.Chain
	}
	return rec
}

// PutFold stores a fold in place of a range of ops, and joins it with adjacent folds. The caller deletes the records of the ops. If
// f.Before is zero, it is taken from the preceding op, unless that op is damaged.
func PutFold(tx Tx, space string, origin vclock.Origin, f Fold) error {
	if err := noteFolded(tx, space, vclock.Dot{Origin: origin, Seq: f.First}); err != nil {
		return err
	}
	if f.First > 1 {
		at := vclock.Dot{Origin: origin, Seq: f.First - 1}
		before, ok, err := FoldAt(tx, space, at)
		if err != nil {
			return err
		}
		if ok {
			f.First, f.Arrival, f.Before = before.First, before.Arrival, before.Before
		}
		if ok && before.Last > f.Last {
			f.Last, f.Chain = before.Last, before.Chain
		}
		if !ok && f.Before == [32]byte{} {
			rec, _, err := RecordAt(tx, space, at)
			if err != nil && !errors.Is(err, ErrCorrupt) {
				return err
			}
			f.Before = rec.Chain
		}
	}
	var taken [][]byte
	for e, err := range tx.Scan(foldPrefix(space, origin), FoldKey(space, origin, f.First+1), false) {
		if err != nil {
			return fmt.Errorf("read folds of %s of %s: %w", origin, space, err)
		}
		other, err := ParseFold(e.Key, e.Value)
		if err != nil {
			return err
		}
		if other.First > f.Last+1 {
			break
		}
		if other.Last >= f.Last {
			f.Last, f.Chain = other.Last, other.Chain
		}
		taken = append(taken, e.Key)
	}
	for _, key := range taken {
		if err := tx.Delete(key); err != nil {
			return fmt.Errorf("join folds of %s of %s: %w", origin, space, err)
		}
	}
	return writeFold(tx, space, origin, f)
}

// FoldOp replaces the record of an op of a forgotten session by a fold.
func FoldOp(tx Tx, space string, dot vclock.Dot, rec Record) error {
	f := Fold{First: dot.Seq, Last: dot.Seq, Arrival: rec.Arrival, Chain: rec.Chain}
	if err := PutFold(tx, space, dot.Origin, f); err != nil {
		return err
	}
	return DropRecord(tx, space, dot)
}

// DropFolds deletes the folds of a feed after a number. No fold may span that number.
func DropFolds(tx Tx, space string, origin vclock.Origin, after vclock.Seq) error {
	var keys [][]byte
	for e, err := range tx.Scan(foldPrefix(space, origin), FoldKey(space, origin, after+1), false) {
		if err != nil {
			return fmt.Errorf("read folds of %s of %s: %w", origin, space, err)
		}
		keys = append(keys, e.Key)
	}
	for _, key := range keys {
		if err := tx.Delete(key); err != nil {
			return fmt.Errorf("drop folds of %s of %s: %w", origin, space, err)
		}
	}
	return nil
}

// LastFolded is the highest number of a feed that is in a fold, 0 if there is none.
func LastFolded(r Reader, space string, origin vclock.Origin) (vclock.Seq, error) {
	for e, err := range r.Scan(foldPrefix(space, origin), nil, true) {
		if err != nil {
			return 0, fmt.Errorf("read folds of %s of %s: %w", origin, space, err)
		}
		f, err := ParseFold(e.Key, e.Value)
		return f.Last, err
	}
	return 0, nil
}

// ParseFoldKey returns the space and the first op of a fold.
func ParseFoldKey(key []byte) (space string, first vclock.Dot, err error) {
	space, first, ok := parseFeedKey(foldPrefixAll, key)
	if !ok {
		return "", first, fmt.Errorf("key of a fold %q: %w", key, ErrCorrupt)
	}
	return space, first, nil
}

// RemakeFold rebuilds a damaged fold. The fold extends to the next stored op, and its chain must then be fetched from another node.
// Without such an op it extends to the end of the feed, which end and chain describe. If the end is unknown (0) too, the fold is
// deleted.
func RemakeFold(tx Tx, key []byte, end vclock.Seq, chain [32]byte) error {
	space, first, err := ParseFoldKey(key)
	if err != nil {
		return err
	}
	back, err := keptApart(tx, space, first)
	if err != nil {
		return err
	}
	if back || end > 0 && first.Seq > end {
		return tx.Delete(key) // its ops were restored one by one, or the feed was truncated
	}
	next, err := nextKept(tx, space, first)
	if err != nil {
		return err
	}
	f := Fold{First: first.Seq, Last: end, Chain: chain}
	switch {
	case next != 0 && (end == 0 || next <= end):
		f.Last, f.Chain = next-1, [32]byte{}
	case end == 0:
		return tx.Delete(key)
	}
	if first.Seq > 1 {
		before, _, err := RecordAt(tx, space, vclock.Dot{Origin: first.Origin, Seq: first.Seq - 1})
		if err != nil && !errors.Is(err, ErrCorrupt) { // the repair of that record may be waiting for this fold
			return err
		}
		f.Arrival, f.Before = before.Arrival, before.Chain
	}
	return writeFold(tx, space, first.Origin, f)
}

// keptApart reports whether an op has a record or a place in a pack, damaged or not.
func keptApart(r Reader, space string, dot vclock.Dot) (bool, error) {
	key := OpKey(space, dot.Origin, dot.Seq)
	b, err := r.Get(key)
	if b != nil {
		return true, nil
	}
	kept := false
	if err == nil {
		_, kept, err = hollowAt(r, space, dot)
	}
	if bad, ok := errors.AsType[*CorruptError](err); ok {
		return bytes.Equal(bad.Key, key), nil
	}
	return kept, err
}

// nextKept returns the number of the first op after dot that has a record, is in a pack, or begins a fold; 0 if there is none.
func nextKept(r Reader, space string, dot vclock.Dot) (next vclock.Seq, err error) {
	note := func(seq vclock.Seq) {
		if seq > dot.Seq && (next == 0 || seq < next) {
			next = seq
		}
	}
	number := func(e Entry, err error) (vclock.Seq, error) {
		key := e.Key
		if bad, ok := errors.AsType[*CorruptError](err); ok {
			key, err = bad.Key, nil // the key is enough
		}
		if err != nil {
			return 0, fmt.Errorf("read what is behind %v: %w", dot, err)
		}
		return vclock.Seq(binary.BigEndian.Uint64(key[len(key)-8:])), nil
	}
	for _, at := range []struct{ prefix, from []byte }{
		{OpPrefix(space, dot.Origin), OpKey(space, dot.Origin, dot.Seq+1)},
		{foldPrefix(space, dot.Origin), FoldKey(space, dot.Origin, dot.Seq+1)},
	} {
		for e, err := range r.Scan(at.prefix, at.from, false) {
			seq, err := number(e, err)
			if err != nil {
				return 0, err
			}
			note(seq)
			break
		}
	}
	for e, err := range r.Scan(packPrefix(space, dot.Origin), PackKey(space, dot.Origin, packOf(dot.Seq+1)), false) {
		if bad, ok := errors.AsType[*CorruptError](err); ok { // all ops of the pack must be fetched
			note(max(dot.Seq+1, vclock.Seq(packNumber(bad.Key)*packOps+1)))
			break
		}
		if err != nil {
			return 0, fmt.Errorf("read what is behind %v: %w", dot, err)
		}
		ops, err := DecodePack(e.Key, e.Value, packNumber(e.Key))
		if err != nil {
			return 0, err
		}
		for i := range ops {
			note(ops[i].Seq)
		}
		if len(ops) > 0 && ops[len(ops)-1].Seq > dot.Seq {
			break
		}
	}
	return next, nil
}
