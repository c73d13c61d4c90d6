package session

import (
	"cmp"
	"slices"

	"github.com/causeway-sync/causeway/internal/format/fileindex"
	"github.com/causeway-sync/causeway/vclock"
)

// FillStubs stores fetched ops in the place of a gap that the caller has deleted; now is the time in milliseconds since
// 1970. The records need no slots. A stub that has all its ops again is replaced by the records of its messages.
//
// Damage in a session does not hold up the ops, because the repair of the session needs them.
func FillStubs(tx Tx, ops []Op, recs []Record, now uint64) error {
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
	stubs, touched []*Stub
	damaged        bool // a stub is
}

// slotOf returns the slot of an op, or 0 if no stub lists it: the session is purged or damaged.
func (f *filling) slotOf(dot vclock.Dot) uint64 {
	for _, s := range f.stubs {
		row, ok := slices.BinarySearchFunc(s.rows, dot.Seq, func(r stubRow, seq vclock.Seq) int { return cmp.Compare(r.seq, seq) })
		if ok && s.origin == dot.Origin {
			if !slices.Contains(f.touched, s) {
				f.touched = append(f.touched, s)
			}
			return s.rows[row].slot
		}
	}
	return 0
}

func (f *filling) store(tx Tx, op *Op, rec Record) error {
	rec.Slot = f.slotOf(op.Dot)
	m, err := metaAt(tx, f.space, f.session)
	switch {
	case err != nil || f.damaged && rec.Slot == 0: // the rebuild gives the op its slot
		err = unlessDamage(err)
	case m != nil && m.forgotten && rec.Slot <= m.purged: // Purge has fetched the ops that came late, so this is none
		return FoldOp(tx, f.space, op.Dot, rec)
	case m != nil && m.erased && rec.Slot <= m.purged:
		if rec, err = hollow(op, rec); err == nil && rec.Slot == 0 {
			rec.Slot, err = m.slotAfterPurge(tx, op)
		}
	case rec.Hollow && !op.StandsIn():
		err = Emptied(tx, f.space, f.session)
	}
	if err != nil {
		return err
	}
	return PutRecord(tx, f.space, op.Dot, rec)
}

// slotAfterPurge gives a new slot to an emptied op whose stub was purged. Without a slot the op would seem to wait.
func (m *meta) slotAfterPurge(tx Tx, op *Op) (uint64, error) {
	if m.slots++; m.purged == m.slots-1 {
		m.purged++
	} else if err := putEntry(tx, op.Space, op.Session, m.slots, entry{dot: op.Dot, shown: op.Dot}); err != nil {
		return 0, err
	}
	return m.slots, putMeta(tx, op.Space, op.Session, m)
}

func (f *filling) finish(tx Tx, now uint64) error {
	m, err := metaAt(tx, f.space, f.session)
	if err != nil || m == nil || m.gone() {
		return err
	}
	for _, s := range f.touched {
		if err := unlessDamage(s.expand(tx, f.space, f.session, m)); err != nil { // mostly it lacks further ops
			return err
		}
	}
	m.stubs = false
	for _, err := range tx.Scan(namedKey(f.space, f.session, recStub, ""), nil, false) {
		if m.stubs = true; unlessDamage(err) != nil {
			return err
		}
		break
	}
	if err := putMeta(tx, f.space, f.session, m); err != nil {
		return err
	}
	return outlined{fetched: now}.put(tx, f.space, f.session)
}

// expand replaces a stub by the records of its messages, if all of its ops are here. If a stand-in has taken the place of
// one, the stub stays, and the next reader has the session rebuilt; see [Stub.lack].
func (s *Stub) expand(tx Tx, space, session string, m *meta) error {
	ops := make([]Op, len(s.rows))
	for i, row := range slices.Backward(s.rows) {
		op, rec, err := outlineAt(tx, space, s.dot(i))
		if _, isPut := op.Body.(Put); err != nil || !isPut || rec.Slot != row.slot {
			return err
		}
		ops[i] = op
	}
	// If damage interrupts what follows, log entries are missing, and that has the session rebuilt.
	if err := tx.Delete(stubKey(space, session, s.rows[0].slot)); err != nil {
		return err
	}
	for i, row := range s.rows {
		a := applier{tx: tx, m: m, op: &ops[i], slot: row.slot, at: entry{message: true, dot: s.dot(i), shown: s.dot(i)}}
		if err := a.reindexMessage(continuesBatch(a.op, i)); err != nil {
			return err
		}
	}
	return nil
}

// reindexMessage undoes unindex. counted says that the record of the op's key still counts the op.
func (a *applier) reindexMessage(counted bool) error {
	space, session, id, put := a.op.Space, a.op.Session, MessageID(a.op), a.op.Body.(Put)
	if dot, own := ownDot(id); !own || dot != a.op.Dot {
		if err := a.putLocated(id, located{slot: a.slot, puts: []vclock.Dot{a.op.Dot}}); err != nil {
			return err
		}
	}
	if a.op.Key != "" && !counted {
		known, err := commandsAt(a.tx, space, session, a.op.Key)
		if err == nil {
			err = a.remember(known)
		}
		if err != nil {
			return err
		}
	}
	for _, call := range callsOf(&put) {
		if err := a.insertOpen(call.ID, id); err != nil {
			return err
		}
	}
	if err := a.attach(&put, a.slot, &a.at); err != nil {
		return err
	}
	if a.m.edits {
		edits, err := a.tx.Get(namedKey(space, session, recEdits, id))
		if a.at.edited = edits != nil; a.at.edited { // an edit may have a large value, which the session shows from now on
			err = a.tx.Put(fileindex.Notice(space, session), nil)
		}
		if err != nil {
			return err
		}
	}
	return putEntry(a.tx, space, session, a.slot, a.at)
}

// insertOpen lists a message under the id of a call, in the order of slots.
func (a *applier) insertOpen(call, id string) error {
	space, session := a.op.Space, a.op.Session
	ids, err := opensOf(a.tx, space, session, call)
	if err != nil || call == "" || slices.Contains(ids, id) {
		return err
	}
	at := len(ids)
	for ; at > 0; at-- {
		other, _, err := locate(a.tx, space, session, a.m, ids[at-1])
		if err != nil {
			return err
		}
		if other.slot < a.slot {
			break
		}
	}
	return putOpens(a.tx, space, session, call, slices.Insert(ids, at, id))
}

// nothingLeftOut returns an error around [ErrHistoryAway] if a session has ops in gaps: a rebuild needs them all. ops are
// the session's other ops. Where the stubs are damaged, the op after a gap tells of it, because it depends on it.
func nothingLeftOut(r Reader, space, session string, ops []rebuilt) error {
	stubs, err := stubsOf(r, space, session)
	if unlessDamage(err) != nil {
		return err
	}
	var needed []vclock.Dot
	for _, s := range stubs {
		needed = append(needed, s.Dots()...)
	}
	held, erased := make(map[vclock.Dot]bool, len(ops)), false
	for i := range ops {
		x, erases := ops[i].op.Body.(Erase)
		held[ops[i].op.Dot], erased = true, erased || erases && !x.Forget
		origin := ops[i].op.Dot.Origin
		if seq := ops[i].op.Deps.At(origin); seq > 0 && !erases {
			needed = append(needed, vclock.Dot{Origin: origin, Seq: seq})
		}
	}
	return notInGaps(r, space, slices.DeleteFunc(needed, func(dot vclock.Dot) bool { return erased || held[dot] }))
}
