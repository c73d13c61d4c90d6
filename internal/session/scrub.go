package session

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/causeway-sync/causeway/vclock"
)

// A removal or a redaction hides content in its own commit, and leaves a note there. When the core has that op, the node
// empties the ops that the note names: see retention/removed.go. The note of an [AllExpired] lies among the session's
// records instead, until retention makes it due.

// ScrubPrefixAll begins the key of each [Scrub] that is due.
const ScrubPrefixAll = "G/"

// Scrub is a note that some slots of a session may have ops with removed content.
type Scrub struct {
	Space, Session string
	Cause          uint64 // slot of the op that removed the content, or of an op that was removed before it arrived
	From, To       uint64
	Before         vclock.Vector // for AllExpired: what earlier clearings had seen
}

// ScrubPrefix begins the keys of a session's due notes, which sort by their causes.
func ScrubPrefix(space, session string) []byte {
	return []byte(ScrubPrefixAll + space + "\x00" + session + "\x00")
}

// Key is the key of the note when it is due.
func (n *Scrub) Key() []byte {
	return binary.BigEndian.AppendUint64(ScrubPrefix(n.Space, n.Session), n.Cause)
}

// ExpiredKey is the key of the note while it waits for retention.
func (n *Scrub) ExpiredKey() []byte {
	return binary.BigEndian.AppendUint64(NamedKey(n.Space, n.Session, RecExpired, ""), n.Cause)
}

// Value is the stored form of the note.
func (n *Scrub) Value() []byte {
	return n.Before.AppendBinary(binary.AppendUvarint(binary.AppendUvarint(nil, n.From), n.To))
}

// ScrubsFrom reads up to limit notes below a prefix, starting at the key from.
func ScrubsFrom(r Reader, prefix, from []byte, limit int) (notes []Scrub, _ error) {
	for e, err := range r.Scan(prefix, from, false) {
		if err != nil {
			return nil, fmt.Errorf("read notes of removed content: %w", err)
		}
		parts := bytes.SplitN(e.Key[len(ScrubPrefixAll):], []byte{0}, 3)
		if len(parts) < 3 || len(parts[2]) < 8 {
			return nil, &CorruptError{Key: e.Key, Err: ErrPacked, Hint: RepairHint}
		}
		n := Scrub{Space: string(parts[0]), Session: string(parts[1]), Cause: binary.BigEndian.Uint64(e.Key[len(e.Key)-8:])}
		p := Unpacker{Rest: e.Value}
		n.From, n.To, n.Before = p.Uint(), p.Uint(), p.Vector()
		if p.Err != nil { // the note is empty after a repair
			n.From, n.To = 1, n.Cause
		}
		notes = append(notes, n)
		if len(notes) == limit {
			break
		}
	}
	return notes, nil
}

// ExpiriesTried bounds how many later expiries are asked whether they covered an op. Usually the first one did.
const ExpiriesTried = 16

// OnlyExpired reports whether an op was taken away by the reuse of an expired session, and by no client's request.
func (rd *Source) OnlyExpired(op *Op) (bool, error) {
	_, only, err := rd.ExpiredWith(op)
	return only, err
}

// ExpiredWith is [Source.OnlyExpired], and also returns the last version of the expired session that had the op.
func (rd *Source) ExpiredWith(op *Op) (ended vclock.Vector, onlyExpired bool, _ error) {
	if !rd.Head.WasCleared() || op.Fate != Intact {
		return ended, false, nil
	}
	rec, _, err := RecordAt(rd.Reader, rd.Space, op.Dot)
	if err != nil {
		return ended, false, err
	}
	after := Scrub{Space: rd.Space, Session: rd.Session, Cause: rec.Slot}
	notes, err := ScrubsFrom(rd.Reader, NamedKey(rd.Space, rd.Session, RecExpired, ""), after.ExpiredKey(), ExpiriesTried)
	for _, n := range notes {
		cause, err := rd.OpInSlot(n.Cause)
		if err != nil || n.Before.Covers(op.Dot) {
			return ended, false, err
		}
		if cause.Deps.Covers(op.Dot) {
			id, err := rd.MessageOf(op)
			tombstone, unread := rd.Reader.Get(NamedKey(rd.Space, rd.Session, RecTombstone, id))
			if err = cmp.Or(err, unread); err != nil || tombstone != nil {
				return ended, false, err
			}
			redactions, err := rd.Redactions(id)
			return cause.Deps, redactions.IsEmpty(), err
		}
	}
	return ended, false, err
}

// OpInSlot reads an op of the session's log, or its outline. A message in a gap is empty.
func (rd *Source) OpInSlot(slot uint64) (Op, error) {
	e, row, err := EntryOrRow(rd.Reader, rd.Space, rd.Session, slot)
	if err != nil {
		return Op{}, err
	}
	op, _, err := OutlineAt(rd.Reader, rd.Space, e.Dot)
	if row != nil && errors.Is(err, ErrHistoryAway) {
		return Op{Dot: e.Dot, Body: Put{}}, nil
	}
	return op, err
}
