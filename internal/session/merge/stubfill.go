package merge

import (
	"cmp"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/vclock"
)

// FillStubs stores fetched ops in the place of a gap that the caller has deleted; now is the time in milliseconds since
// 1970. The records need no slots. A stub that has all its ops again is replaced by the records of its messages.
//
// Damage in a session does not hold up the ops, because the repair of the session needs them.
func FillStubs(tx session.Tx, ops []session.Op, recs []session.Record, now uint64) error {
	var sessions []*filling
	for i := range ops {
		op := &ops[i]
		at := slices.IndexFunc(sessions, func(f *filling) bool { return f.session == op.Session })
		if at < 0 {
			stubs, err := stubsOf(tx, op.Space, op.Session)
			if unlessDamage(err) != nil {
				return err
			}
			at = len(sessions)
			sessions = append(sessions, &filling{space: op.Space, session: op.Session, stubs: stubs, damaged: err != nil})
		}
		if err := sessions[at].store(tx, op, recs[i]); err != nil {
			return err
		}
	}
	for _, f := range sessions {
		if err := unlessDamage(f.finish(tx, now)); err != nil {
			return err
		}
	}
	return nil
}

// filling is a session that gets ops back.
type filling struct {
	space, session string
	stubs, touched []*session.Stub
	damaged        bool // one of its stubs is damaged
}

// slotOf returns the slot of an op, or 0 if no stub lists it: the session is purged or damaged.
func (f *filling) slotOf(dot vclock.Dot) uint64 {
	for _, s := range f.stubs {
		row, ok := slices.BinarySearchFunc(s.Rows, dot.Seq, func(r session.StubRow, seq vclock.Seq) int { return cmp.Compare(r.Seq, seq) })
		if ok && s.Origin == dot.Origin {
			if !slices.Contains(f.touched, s) {
				f.touched = append(f.touched, s)
			}
			return s.Rows[row].Slot
		}
	}
	return 0
}

func (f *filling) store(tx session.Tx, op *session.Op, rec session.Record) error {
	rec.Slot = f.slotOf(op.Dot)
	m, err := session.HeadAt(tx, f.space, f.session)
	switch {
	case err != nil || f.damaged && rec.Slot == 0: // the rebuild gives the op its slot
		err = unlessDamage(err)
	case m != nil && m.Forgotten && rec.Slot <= m.Purged: // Purge has fetched the ops that came late, so this is none
		return session.FoldOp(tx, f.space, op.Dot, rec)
	case m != nil && m.Erased && rec.Slot <= m.Purged:
		if rec, err = session.HollowOp(op, rec); err == nil && rec.Slot == 0 {
			rec.Slot, err = slotAfterPurge(m, tx, op)
		}
	case session.ShowsErasure(op):
		err = Emptied(tx, f.space, f.session)
	case m != nil && op.Fate == session.Intact: // the core may not have emptied it yet
		err = noteIfRemoved(tx, m, op, rec.Slot)
	}
	if err != nil {
		return err
	}
	return session.PutRecord(tx, f.space, op.Dot, rec)
}

// noteIfRemoved has a fetched message emptied if it was cleared or redacted while it was in a stub.
func noteIfRemoved(tx session.Tx, m *session.Head, op *session.Op, slot uint64) error {
	fate, err := (&session.Source{Reader: tx, Space: op.Space, Session: op.Session, Head: m}).FateOf(op)
	if err != nil || fate == session.Intact {
		return unlessDamage(err) // a rebuild writes all notes again
	}
	return NoteRestored(tx, op, slot)
}

// slotAfterPurge gives a new slot to an emptied op whose stub was purged. Without a slot the op would seem to wait.
func slotAfterPurge(m *session.Head, tx session.Tx, op *session.Op) (uint64, error) {
	if m.Slots++; m.Purged == m.Slots-1 {
		m.Purged++
	} else if err := putEntry(tx, op.Space, op.Session, m.Slots, session.LogEntry{Dot: op.Dot, Shown: op.Dot}); err != nil {
		return 0, err
	}
	return m.Slots, session.PutHead(tx, op.Space, op.Session, m)
}

func (f *filling) finish(tx session.Tx, now uint64) error {
	m, err := session.HeadAt(tx, f.space, f.session)
	if err != nil || m == nil || m.Gone() {
		return err
	}
	for _, s := range f.touched {
		if err := unlessDamage(expandStub(s, tx, f.space, f.session, m)); err != nil { // usually because more of its ops are missing
			return err
		}
	}
	m.HasStubs = false
	for _, err := range tx.Scan(session.NamedKey(f.space, f.session, session.RecStub, ""), nil, false) {
		if m.HasStubs = true; unlessDamage(err) != nil {
			return err
		}
		break
	}
	if err := session.PutHead(tx, f.space, f.session, m); err != nil {
		return err
	}
	return session.Outlined{Fetched: now}.Put(tx, f.space, f.session)
}

// expandStub replaces a stub by the records of its messages, if all of its ops are here. If a stand-in has taken the place of
// one, the stub stays, and the next reader has the session rebuilt; see [session.Stub.lack].
func expandStub(s *session.Stub, tx session.Tx, space, sessionID string, m *session.Head) error {
	ops := make([]session.Op, len(s.Rows))
	for i, row := range slices.Backward(s.Rows) {
		op, rec, err := session.OutlineAt(tx, space, s.Dot(i))
		if _, isPut := op.Body.(session.Put); err != nil || !isPut || rec.Slot != row.Slot {
			return err
		}
		ops[i] = op
	}
	// If damage interrupts what follows, log entries are missing, and that has the session rebuilt.
	if err := tx.Delete(session.StubKey(space, sessionID, s.Rows[0].Slot)); err != nil {
		return err
	}
	for i, row := range s.Rows {
		a := applier{Tx: tx, Head: m, Op: &ops[i], slot: row.Slot, at: s.Entry(i)}
		if err := a.reindexMessage(ContinuesBatch(a.Op, i)); err != nil {
			return err
		}
	}
	return nil
}

// reindexMessage restores the records that package retention deleted for a stub. counted says that the record of the op's key still counts the op.
func (a *applier) reindexMessage(counted bool) error {
	space, sessionID, id, put := a.Op.Space, a.Op.Session, session.MessageID(a.Op), a.Op.Body.(session.Put)
	if dot, own := session.OwnDot(id); a.at.Message && (!own || dot != a.Op.Dot) {
		if err := a.putLocated(id, session.Location{Slot: a.slot, Puts: []vclock.Dot{a.Op.Dot}}); err != nil {
			return err
		}
	}
	if a.Op.Key != "" && !counted {
		known, err := session.KeyRecordAt(a.Tx, space, sessionID, a.Op.Key)
		if err == nil {
			err = a.Remember(known)
		}
		if err != nil {
			return err
		}
	}
	if !a.at.Message { // only the key is left of a removed message
		return putEntry(a.Tx, space, sessionID, a.slot, a.at)
	}
	for _, call := range session.CallsOf(&put) {
		if err := a.insertCaller(call.ID, id); err != nil {
			return err
		}
	}
	if err := a.attach(&put, a.slot, &a.at); err != nil {
		return err
	}
	if a.Head.HasEdits {
		edits, err := a.Tx.Get(session.NamedKey(space, sessionID, session.RecEdits, id))
		if a.at.Edited = edits != nil; a.at.Edited { // an edit may have a large value, which the session shows from now on
			err = a.Tx.Put(session.FileNoticeKey(space, sessionID), nil)
		}
		if err != nil {
			return err
		}
	}
	return putEntry(a.Tx, space, sessionID, a.slot, a.at)
}

// insertCaller lists a message under the id of a call, in the order of slots.
func (a *applier) insertCaller(call, id string) error {
	space, sessionID := a.Op.Space, a.Op.Session
	ids, err := session.CallersOf(a.Tx, space, sessionID, call)
	if err != nil || call == "" || slices.Contains(ids, id) {
		return err
	}
	at := len(ids)
	for ; at > 0; at-- {
		other, _, err := session.LocateMessage(a.Tx, space, sessionID, a.Head, ids[at-1])
		if err != nil {
			return err
		}
		if other.Slot < a.slot {
			break
		}
	}
	return session.PutCallers(a.Tx, space, sessionID, call, slices.Insert(ids, at, id))
}

// nothingLeftOut returns an error that wraps [session.ErrHistoryAway] if a session has ops in gaps: a rebuild needs them all. ops are
// the session's other ops. Where the stubs are damaged, the op after a gap tells of it, because it depends on it.
func nothingLeftOut(r session.Reader, space, sessionID string, ops []rebuilt) error {
	stubs, err := stubsOf(r, space, sessionID)
	if unlessDamage(err) != nil {
		return err
	}
	var needed []vclock.Dot
	for _, s := range stubs {
		needed = append(needed, s.Dots()...)
	}
	held, erased := make(map[vclock.Dot]bool, len(ops)), false
	for i := range ops {
		x, erases := ops[i].op.Body.(session.Erase)
		held[ops[i].op.Dot], erased = true, erased || erases && !x.Forget
		origin := ops[i].op.Dot.Origin
		if seq := ops[i].op.Deps.At(origin); seq > 0 && !erases {
			needed = append(needed, vclock.Dot{Origin: origin, Seq: seq})
		}
	}
	return session.NotInGaps(r, space, slices.DeleteFunc(needed, func(dot vclock.Dot) bool { return erased || held[dot] }))
}

// ContinuesBatch reports whether the op of a row belongs to a batch that began before the stub. The record of that key stays.
func ContinuesBatch(op *session.Op, row int) bool {
	return op.Key != "" && uint64(op.KeyIndex) > uint64(row)
}
