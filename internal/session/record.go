package session

import (
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/causeway-sync/causeway/vclock"
)

// Record is the stored form of one op. It is at [OpKey], or in a pack if the op is hollow (emptied); [Records] finds both. Bytes are
// the op as its author encoded it. In a hollow record they have the body [Erased], and Hash is the hash of the original. A record with
// an Outline has that Hash too, and no Bytes. A forgotten op has only its Fold.
type Record struct {
	Arrival uint64   // position among the ops of the space in order of arrival here
	Slot    uint64   // position in the session's log, see [merge.Applied]; 0 while the op waits
	Chain   [32]byte // of the feed, after this op; within a fold zero
	Hash    [32]byte // SHA-256 of the author's bytes; PutRecord needs it only if Hollow or with an Outline
	Hollow  bool     // the body was erased
	Bytes   []byte
	Fold    *Fold  // the fold or gap that holds the op, which then has neither Slot nor Bytes; else nil
	Outline []byte // the op without its content, if that was left out; else nil. See [retention.Outline]
}

const (
	recordPlain   = 1
	recordHollow  = 2 // written by earlier releases, which had no packs
	recordOutline = 3
)

// PutRecord stores rec for the op of dot. To replace a hollow op by a whole one,
// call [DropRecord] first. An applied op that names files is also put into the index of such ops.
func PutRecord(tx Tx, space string, dot vclock.Dot, rec Record) error {
	if rec.Hollow {
		return putHollow(tx, space, dot, rec)
	}
	if err := PutEncoded(tx, OpKey(space, dot.Origin, dot.Seq), rec.append); err != nil {
		return fmt.Errorf("store op %v: %w", dot, err)
	}
	if rec.Slot == 0 || !MayNameFile(rec.Bytes) {
		return nil
	}
	op, err := DecodeStoredOp(rec.Bytes)
	if err == nil {
		err = AddFileEntry(tx, space, op.Session, dot)
	}
	if err != nil {
		return fmt.Errorf("index the files of op %v: %w", dot, err)
	}
	return nil
}

// append encodes a record that is not hollow.
func (rec *Record) append(b []byte) []byte {
	if rec.Outline == nil {
		b = append(b, recordPlain)
	} else {
		b = append(append(b, recordOutline), rec.Hash[:]...)
	}
	b = binary.AppendUvarint(binary.AppendUvarint(b, rec.Arrival), rec.Slot)
	return append(append(b, rec.Chain[:]...), rec.Known()...)
}

// PutAlone is [PutRecord] for an op of a session that is here without the other sessions of its space. An emptied
// op has no pack then: it gets a record of its own, as earlier releases wrote them.
func PutAlone(tx Tx, space, session string, dot vclock.Dot, rec Record) error {
	if err := tx.Put(NamedKey(space, session, recAlone, ""), []byte{1}); err != nil {
		return fmt.Errorf("store op %v: %w", dot, err)
	}
	if !rec.Hollow {
		return PutRecord(tx, space, dot, rec)
	}
	b := append([]byte{recordHollow}, rec.Hash[:]...)
	b = binary.AppendUvarint(binary.AppendUvarint(b, rec.Arrival), rec.Slot)
	b = append(append(b, rec.Chain[:]...), rec.Bytes...)
	if err := tx.Put(OpKey(space, dot.Origin, dot.Seq), b); err != nil {
		return fmt.Errorf("store op %v: %w", dot, err)
	}
	return nil
}

// RecordAt reads the record of dot, false if there is none. Hash is set in
// hollow records and outlines only.
func RecordAt(r Reader, space string, dot vclock.Dot) (Record, bool, error) {
	key := OpKey(space, dot.Origin, dot.Seq)
	b, err := r.Get(key)
	if err != nil {
		return Record{}, false, fmt.Errorf("read op %v: %w", dot, err)
	}
	if b == nil {
		if rec, ok, err := hollowAt(r, space, dot); ok || err != nil {
			return rec, ok, err
		}
		f, ok, err := FoldAt(r, space, dot)
		if err != nil {
			return Record{}, false, err
		}
		if ok {
			return f.record(dot.Seq), true, nil
		}
		gap, err := GapAt(r, space, dot)
		if gap == nil {
			return Record{}, false, err
		}
		return gap.record(dot.Seq), true, nil
	}
	rec, err := ParseRecord(key, b)
	return rec, err == nil, err
}

// ParseRecord reads a stored op record. The record
// shares memory with b.
func ParseRecord(key, b []byte) (Record, error) {
	p := Unpacker{Rest: b}
	var rec Record
	kind := p.Byte()
	switch kind {
	case recordPlain:
	case recordGap:
		return parseGap(key, &p)
	case recordHollow, recordOutline:
		rec.Hollow = kind == recordHollow
		copy(rec.Hash[:], p.Take(sha256.Size))
	default:
		p.Fail()
	}
	rec.Arrival, rec.Slot = p.Uint(), p.Uint()
	copy(rec.Chain[:], p.Take(sha256.Size))
	rec.Bytes = p.Rest
	if p.Err != nil || len(rec.Bytes) == 0 {
		return Record{}, &CorruptError{Key: key, Err: ErrPacked, Hint: fetchHint}
	}
	if kind == recordOutline {
		rec.Outline, rec.Bytes = rec.Bytes, nil
	}
	return rec, nil
}

const fetchHint = "the op can be fetched again from another replica"

// OpAt reads and decodes an op that must exist. A forgotten op has an empty Session.
func OpAt(r Reader, space string, dot vclock.Dot) (Op, Record, error) {
	op, rec, err := OutlineAt(r, space, dot)
	if err == nil && rec.Outline != nil {
		return Op{}, Record{}, rec.Away(space, dot)
	}
	return op, rec, err
}

// OutlineAt is [OpAt] for callers that do not need the content of a message, which may be left out.
func OutlineAt(r Reader, space string, dot vclock.Dot) (Op, Record, error) {
	rec, ok, err := RecordAt(r, space, dot)
	if err != nil {
		return Op{}, Record{}, err
	}
	if !ok {
		return Op{}, Record{}, MissingError(OpKey(space, dot.Origin, dot.Seq))
	}
	if rec.InGap() {
		return Op{}, Record{}, AwayError(space, dot)
	}
	if rec.Fold != nil {
		return Op{Dot: dot, Space: space, Body: Erased{}}, rec, nil
	}
	op, err := DecodeStoredOp(rec.Known())
	if err != nil {
		return Op{}, Record{}, &CorruptError{Key: OpKey(space, dot.Origin, dot.Seq), Err: err, Hint: RepairHint}
	}
	return op, rec, nil
}

// CoveredOp is [OutlineAt] for a dot that a session's vector covers, and that may belong to another session. After [PutAlone] such an
// op may be absent, and the result is the zero op.
func CoveredOp(r Reader, space, session string, dot vclock.Dot) (Op, Record, error) {
	op, rec, err := OutlineAt(r, space, dot)
	if errors.Is(err, ErrCorrupt) {
		if alone, _ := r.Get(NamedKey(space, session, recAlone, "")); alone != nil { // if this read fails, err is returned
			return Op{}, Record{}, nil
		}
	}
	return op, rec, err
}

// HollowOp returns rec without the op's content. The dot, session, stamps and dependencies stay.
func HollowOp(op *Op, rec Record) (Record, error) {
	if !rec.Hollow && rec.Outline == nil {
		rec.Hash = sha256.Sum256(rec.Bytes)
	}
	bare := Op{Dot: op.Dot, Space: op.Space, Session: op.Session, Deps: op.Deps, Stamp: op.Stamp, Clock: op.Clock, Body: Erased{}}
	b, err := bare.Append(nil)
	if err != nil {
		return Record{}, fmt.Errorf("empty op %v: %w", op.Dot, err)
	}
	rec.Hollow, rec.Bytes, rec.Outline = true, b, nil
	return rec, nil
}
