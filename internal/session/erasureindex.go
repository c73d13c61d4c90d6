package session

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/causeway-sync/causeway/vclock"
)

// This file keeps the list of the ops that erase something at a client's request. The erasure report is made
// from that list.
//
// An entry is an empty record t/<space>\0<origin>\0<seq>. It is written with the op's record, also if the op has to
// wait. An entry stays when its feed is cut back, so readers check the op.
//
// Most entries are requests to erase by label, since a request for all spaces is an op in each space. The few ops that such
// requests have caused are therefore listed under T/ too, in the same form.

const (
	erasureIndexPrefix = "t/"
	erasurePartsPrefix = "T/"
)

// IsListedErasure reports whether an op belongs in the index of erasures. Retention and clearing are not requests to
// erase. The erasure of an earlier session of a name is a part of the erasure of that name.
func IsListedErasure(op *Op) bool {
	if x, erases := op.Body.(Erase); erases {
		return !x.Forget && !x.Implied
	}
	_, byLabel := op.Body.(LabelErasure)
	return byLabel
}

// NoteErasure puts an op into the index of erasures if it belongs there. For a label it also writes the note of
// [RemainsKey].
func NoteErasure(tx Tx, op *Op) error {
	if !IsListedErasure(op) {
		return nil
	}
	if err := errors.Join(tx.Put(erasureIndexKey(erasureIndexPrefix, op), nil), NoteErasurePart(tx, op)); err != nil {
		return fmt.Errorf("list erasure %v: %w", op.Dot, err)
	}
	if _, byLabel := op.Body.(LabelErasure); !byLabel {
		return nil
	}
	return tx.Put(RemainsKey(op.Space, op.Dot), RemainsValue(op.Stamp.Wall, 1))
}

// IsErasurePart reports whether a request to erase by label has caused an op of the index.
func IsErasurePart(op *Op) bool {
	erase, _ := op.Body.(Erase)
	receipt, _ := op.Body.(LabelErasure)
	return IsListedErasure(op) && (!erase.Cause.IsZero() || receipt.Departed != "")
}

// NoteErasurePart puts an op among the [ErasureParts] if it belongs there.
func NoteErasurePart(tx Tx, op *Op) error {
	if !IsErasurePart(op) {
		return nil
	}
	return tx.Put(erasureIndexKey(erasurePartsPrefix, op), nil)
}

func erasureIndexKey(prefix string, op *Op) []byte {
	return binary.BigEndian.AppendUint64([]byte(prefix+op.Space+"\x00"+string(op.Dot.Origin)+"\x00"), uint64(op.Dot.Seq))
}

// RemainsPrefix begins the keys of the notes that make a compaction due.
const RemainsPrefix = "q/"

// RemainsKey is the key of the note for a request to erase by label. The note stands for the sessions that were forgotten or
// cleared before: their labels are gone, but their bytes may not be.
func RemainsKey(space string, request vclock.Dot) []byte {
	return []byte(RemainsPrefix + "\x00" + space + " " + request.String())
}

// RemainsValue encodes the note at a [RemainsKey]: when the deletion was asked for, and how often the note was written.
func RemainsValue(since, times uint64) []byte {
	return binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(nil, since), times)
}

// ErasureDots returns the ops of a space that the index of erasures lists, by origin and number.
func ErasureDots(r Reader, space string) ([]vclock.Dot, error) {
	return listErasureIndex(r, erasureIndexPrefix, space)
}

// ErasureParts returns those of the [ErasureDots] for which [IsErasurePart] holds.
func ErasureParts(r Reader, space string) ([]vclock.Dot, error) {
	return listErasureIndex(r, erasurePartsPrefix, space)
}

func listErasureIndex(r Reader, prefix, space string) (dots []vclock.Dot, _ error) {
	begin := []byte(prefix + space + "\x00")
	for e, err := range r.Scan(begin, nil, false) {
		if err != nil {
			return nil, fmt.Errorf("read the erasures of %s: %w", space, err)
		}
		origin, seq, _ := bytes.Cut(e.Key[len(begin):], []byte{0})
		if len(seq) != 8 {
			return nil, fmt.Errorf("key %q of an erasure: %w", e.Key, ErrCorrupt)
		}
		dots = append(dots, vclock.Dot{Origin: vclock.Origin(origin), Seq: vclock.Seq(binary.BigEndian.Uint64(seq))})
	}
	return dots, nil
}
