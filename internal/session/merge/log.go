package merge

import (
	"encoding/binary"
	"fmt"
	"iter"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/vclock"
)

func putEntry(tx session.Tx, space, sessionID string, slot uint64, e session.LogEntry) error {
	if err := session.PutEncoded(tx, session.LogKey(space, sessionID, slot), e.Append); err != nil {
		return fmt.Errorf("store slot %d of session %s: %w", slot, sessionID, err)
	}
	return nil
}

func (a *applier) putLocated(id string, at session.Location) error {
	tx, space, sessionID := a.Tx, a.Op.Space, a.Op.Session
	a.Head.Unnamed = false
	b := session.PackDot(binary.AppendUvarint(nil, at.Slot), at.Puts[0])
	b = append(b, byte(session.BoolNumber(len(at.Puts) > 1)))
	if err := tx.Put(session.NamedKey(space, sessionID, session.RecMessage, id), b); err != nil {
		return fmt.Errorf("store place of message %s: %w", id, err)
	}
	if len(at.Puts) == 1 {
		return nil
	}
	a.touch(session.RecPuts, id)
	b = binary.AppendUvarint(nil, uint64(len(at.Puts)))
	for _, dot := range at.Puts {
		b = session.PackDot(b, dot)
	}
	if err := tx.Put(session.NamedKey(space, sessionID, session.RecPuts, id), b); err != nil {
		return fmt.Errorf("store puts of message %s: %w", id, err)
	}
	return nil
}

// UncoveredOps yields the ops in a session's log that since does not cover. The log must not be purged.
func UncoveredOps(r session.Reader, space, sessionID string, m *session.Head, since vclock.Vector) iter.Seq2[vclock.Dot, error] {
	return func(yield func(vclock.Dot, error) bool) {
		slot, err := firstMissing(r, space, sessionID, m, since)
		for ; err == nil && slot <= m.Slots; slot++ {
			var e session.LogEntry
			if e, _, err = session.EntryOrRow(r, space, sessionID, slot); err == nil && !since.Covers(e.Dot) && !yield(e.Dot, nil) {
				return
			}
		}
		if err != nil {
			yield(vclock.Dot{}, err)
		}
	}
}

// firstMissing returns the first slot that may hold an op beyond since, without reading the whole log. If since ends with an op of
// this session, the op's record has its slot. Otherwise since is a vector of the space, and the log is read backwards until all
// origins are found.
func firstMissing(r session.Reader, space, sessionID string, m *session.Head, since vclock.Vector) (uint64, error) {
	first := m.Slots + 1
	var unmet []vclock.Dot
	for o := range m.Vector.Beyond(since).All() {
		held := vclock.Dot{Origin: o, Seq: since.At(o)}
		if held.Seq == 0 {
			first = min(first, m.First(o))
			continue
		}
		slot, ok, err := SlotOfOp(r, space, sessionID, held)
		switch {
		case err != nil:
			return 0, err
		case ok:
			first = min(first, slot+1)
		default:
			unmet = append(unmet, held)
		}
	}
	for slot := first; len(unmet) > 0 && slot > 1; {
		slot--
		e, _, err := session.EntryOrRow(r, space, sessionID, slot)
		if err != nil {
			return 0, err
		}
		kept := unmet[:0]
		for _, held := range unmet {
			if held.Origin == e.Dot.Origin && e.Dot.Seq > held.Seq {
				first = min(first, slot)
			}
			met := held.Origin == e.Dot.Origin && e.Dot.Seq <= held.Seq
			if !met && slot > m.First(held.Origin) {
				kept = append(kept, held)
			}
		}
		unmet = kept
	}
	return first, nil
}

// SlotOfOp returns the slot in an op's record, and whether the op is applied to this session.
func SlotOfOp(r session.Reader, space, sessionID string, dot vclock.Dot) (uint64, bool, error) {
	rec, ok, err := session.RecordAt(r, space, dot)
	if err != nil || !ok || rec.Fold != nil {
		return 0, false, err
	}
	op, err := session.DecodeStoredOp(rec.Known())
	if err != nil {
		return 0, false, &session.CorruptError{Key: session.OpKey(space, dot.Origin, dot.Seq), Err: err, Hint: session.RepairHint}
	}
	return rec.Slot, op.Session == sessionID && rec.Slot != 0, nil
}
