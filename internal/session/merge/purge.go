package merge

import (
	"errors"
	"fmt"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/vclock"
)

// Purge deletes about limit records of an erased session, and reports whether there are more. Feeds cannot skip numbers, so op records
// stay as hollow ops, without key, actor and content. The ops of a forgotten session are folded. The erasure itself is kept, so that
// it reaches every replica. Purge does nothing to a session that is not erased.
func Purge(tx session.Tx, space, sessionID string, limit int) (more bool, err error) {
	m, err := session.HeadAt(tx, space, sessionID)
	if err != nil || m == nil || !m.Erased || m.Erasing { // the last part of the erasure makes a purge due again
		return false, err
	}
	left := max(limit, 1)
	for ; m.Purged < m.Slots && left > 0; left-- {
		late, err := purgeSlot(tx, space, sessionID, m, m.Purged+1)
		if err != nil {
			return false, fmt.Errorf("purge session %s: %w", sessionID, err)
		}
		m.Purged++
		left -= late / lateBytesEach
	}
	if m.Purged == m.Slots && left > 0 {
		n, err := purgeRest(tx, space, sessionID, m, left)
		if err != nil {
			return false, fmt.Errorf("purge session %s: %w", sessionID, err)
		}
		left -= n
	}
	if left > 0 {
		m.Known = vclock.Vector{} // what is still to come is late in any case
	}
	return left <= 0, session.PutHead(tx, space, sessionID, m)
}

// Emptied hides a session because another node has emptied one of its ops. That means that an erasure is on its way.
func Emptied(tx session.Tx, space, sessionID string) error {
	m, err := session.HeadAt(tx, space, sessionID)
	if errors.Is(err, session.ErrCorrupt) { // the rebuild applies the emptied op too
		return nil
	}
	if err != nil || m == nil || m.Gone() {
		return err
	}
	m.Emptied = true
	return session.PutHead(tx, space, sessionID, m)
}

// KeptOf returns the record to store for an op: a hollow one if the session is erased. A session with a damaged head is purged after its rebuild.
func KeptOf(r session.Reader, space string, op *session.Op, rec session.Record) (session.Record, error) {
	m, err := session.HeadAt(r, space, op.Session)
	if errors.Is(err, session.ErrCorrupt) {
		return rec, nil
	}
	if _, erase := op.Body.(session.Erase); err != nil || m == nil || !m.Erased || erase {
		return rec, err
	}
	if m.CameLate(op) && rec.Slot > m.Purged { // Purge will keep it
		return rec, nil
	}
	return session.HollowOp(op, rec)
}

// purgeSlot empties the op of a slot, or folds it if it was held where the session
// was forgotten: then the erasure covers it. The content of an op that came late is
// kept beside the session; late is its length in bytes.
func purgeSlot(tx session.Tx, space, sessionID string, m *session.Head, slot uint64) (late int, err error) {
	e, _, err := session.EntryOrRow(tx, space, sessionID, slot)
	if err != nil {
		return 0, err
	}
	op, rec, err := session.OutlineAt(tx, space, e.Dot)
	switch inGap := errors.Is(err, session.ErrHistoryAway); {
	case inGap && !m.Forgotten:
		return 0, nil // a gap has nothing of the op
	case inGap && m.Known.Covers(e.Dot):
		return 0, session.ForgetInGap(tx, space, e.Dot)
	case err != nil:
		return 0, err
	}
	if session.MayNameFile(rec.Bytes) {
		if err := tx.Delete(session.FileEntryKey(space, sessionID, e.Dot)); err != nil {
			return 0, err
		}
	}
	switch _, erase := op.Body.(session.Erase); {
	case erase || rec.Fold != nil:
	case m.Forgotten && m.Known.Covers(e.Dot):
		if err := session.FoldOp(tx, space, e.Dot, rec); err != nil {
			return 0, err
		}
	case !rec.Hollow || op.Freed() || op.Fate != session.Intact: // these still have their keys
		if m.CameLate(&op) {
			if err := rec.Away(space, e.Dot); err != nil {
				return 0, err
			}
			if x, opens := op.Body.(session.Open); opens && x.After == session.AfterExpiry {
				m.Cleared = true // the name was used again, so the late writes belong in its next session
			}
			late = len(rec.Bytes)
			if err := tx.Put(session.LateKey(space, sessionID, e.Dot), rec.Bytes); err != nil {
				return 0, fmt.Errorf("keep late op %v: %w", e.Dot, err)
			}
			if err := noteLabelled(tx, space, sessionID, session.LabelHashesOf(&op)); err != nil {
				return 0, err
			}
		}
		if rec, err = session.HollowOp(&op, rec); err != nil {
			return 0, err
		}
		if err := session.PutRecord(tx, space, e.Dot, rec); err != nil {
			return 0, err
		}
	}
	return late, tx.Delete(session.LogKey(space, sessionID, slot))
}

// purgeRest deletes all remaining records of the session except its head. purgeSlot has deleted the log.
func purgeRest(tx session.Tx, space, sessionID string, m *session.Head, limit int) (int, error) {
	var n int
	var err error
	if m.Forgotten {
		n, err = clearLate(tx, space, sessionID, m.Known, limit)
	} else { // somebody asked for all of it to be erased
		n, err = session.ClearPrefix(tx, session.LatePrefix(space, sessionID), limit)
	}
	if err != nil || n >= limit {
		return n, err
	}
	if m.Forgotten && !m.Cleared { // else [session.CarryLate] applies the removals, and deletes all late ops
		removed, err := applyLateRemovals(tx, space, sessionID, limit-n)
		n += removed
		if err != nil || n >= limit {
			return n, err
		}
	}
	notes, err := session.ClearPrefix(tx, session.ScrubPrefix(space, sessionID), limit-n)
	n += notes
	if err != nil || n >= limit {
		return n, err
	}
	cleared, err := session.ClearPrefixExcept(tx, session.Prefix(space, sessionID), session.HeadKey(space, sessionID), limit-n)
	return n + cleared, err
}

// lateBytesEach is how many bytes of late ops count in a purge as one record.
const lateBytesEach = 1 << 10

// clearLate deletes up to limit late ops that known covers.
func clearLate(tx session.Tx, space, sessionID string, known vclock.Vector, limit int) (int, error) {
	var seen []vclock.Dot
	for l, err := range session.EachLate(tx, session.LatePrefix(space, sessionID), nil) {
		if err != nil {
			return 0, err
		}
		if known.Covers(l.Dot) && len(seen) < limit {
			seen = append(seen, l.Dot)
		}
	}
	for _, dot := range seen {
		if err := tx.Delete(session.LateKey(space, sessionID, dot)); err != nil {
			return 0, fmt.Errorf("clear late op %v: %w", dot, err)
		}
	}
	return len(seen), nil
}
