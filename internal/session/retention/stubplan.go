package retention

import (
	"slices"

	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/merge"
	"github.com/causeway-sync/causeway/vclock"
)

// maxStubStep is how far apart in their feed two messages of a run may be. A reader fetches whole gaps, so the step
// bounds how many ops of other sessions come with each message.
const maxStubStep = 64

// minStubRows is the number of messages from which a stub and its gaps take less room than outlines.
const minStubRows = 2

// runMessage is a message in a run, in which each one replies to the one before it or has no parent.
type runMessage struct {
	op     *session.Op
	put    session.Put
	slot   uint64
	stays  bool   // it cannot be in a stub
	caller uint64 // slot of the message whose call it closes; 0: none
	reach  uint64 // last slot that must be in the same stub
}

// Stubs chooses the messages that an edge can leave out among some ops of one session. The ops are in the order of the
// session's log, and may be outlines. Each stub lies between two messages among these ops that are in no stub.
func Stubs(r session.Reader, ops []*session.Op) ([]*session.Stub, error) {
	if len(ops) < minStubRows+2 {
		return nil, nil
	}
	m, err := session.HeadAt(r, ops[0].Space, ops[0].Session)
	if err != nil || !m.TakesStubs() {
		return nil, err
	}
	if long, err := anyOutlined(r, ops); !long { // a session of short messages stays readable without the core
		return nil, err
	}
	var stubs []*session.Stub
	for len(ops) > 0 {
		run, used, err := nextRun(r, m, ops)
		if err != nil {
			return nil, err
		}
		keepEnds(run)
		for i := 1; i < len(run); {
			n := closedPrefix(run[i:])
			if n < minStubRows {
				i++
				continue
			}
			stubs = append(stubs, stubOf(run[i-1].op, run[i:i+n]))
			i += n
		}
		ops = ops[used:]
	}
	return stubs, nil
}

// anyOutlined reports whether one of the ops is an outline, or would become one.
func anyOutlined(r session.Reader, ops []*session.Op) (bool, error) {
	for _, op := range ops {
		outline, err := Outline(r, *op)
		if put, ok := op.Body.(session.Put); ok && len(put.Content) == 0 {
			var rec session.Record
			rec, _, err = session.RecordAt(r, op.Space, op.Dot)
			outline = rec.Outline
		}
		if outline != nil || err != nil {
			return err == nil, err
		}
	}
	return false, nil
}

// nextRun returns the run at the beginning of ops, and how many ops it spans, at least one. The ops of a run have one
// origin and consecutive slots, and depend on nothing of other origins that the first one does not depend on.
func nextRun(r session.Reader, m *session.Head, ops []*session.Op) (run []runMessage, used int, err error) {
	first := ops[0]
	rec, _, err := session.RecordAt(r, first.Space, first.Dot)
	if err != nil || rec.Slot == 0 {
		return nil, 1, err
	}
	for ; used < len(ops) && rec.Slot+uint64(used) <= m.Slots; used++ {
		op, slot := ops[used], rec.Slot+uint64(used)
		if op.Dot.Origin != first.Dot.Origin || !first.Deps.With(op.Dot).Includes(op.Deps) {
			break
		}
		e, row, err := session.EntryOrRow(r, op.Space, op.Session, slot)
		if err != nil {
			return nil, 0, err
		}
		if row != nil || e.Dot != op.Dot || e.Shown != e.Dot || e.Again {
			break
		}
		put, isPut := op.Body.(session.Put)
		if !isPut {
			continue
		}
		msg := runMessage{op: op, put: put, slot: slot, caller: e.Caller, reach: slot}
		if n := len(run); n > 0 && (e.Root || !msg.follows(&run[n-1])) {
			break
		}
		if msg.stays, err = msg.mustStay(r, m, e); err != nil {
			return nil, 0, err
		}
		run = append(run, msg)
	}
	return run, max(used, 1), nil
}

// follows reports whether a message continues the run of another one, and replaces all times that the other one left in the head.
func (msg *runMessage) follows(before *runMessage) bool {
	a, b := before.op, msg.op
	return (msg.root() || msg.put.Parent == session.MessageID(a)) && msg.put.Epoch == before.put.Epoch &&
		b.Dot.Seq-a.Dot.Seq <= maxStubStep && b.Stamp.Compare(a.Stamp) >= 0 && b.Stamp.Trust == a.Stamp.Trust &&
		b.Made().Compare(a.Made()) >= 0 && b.Clock.Wall >= a.Clock.Wall
}

func (msg *runMessage) root() bool { return msg.put.Parent == "" }

// mustStay reports whether a message cannot be in a stub. Otherwise it sets the message's reach.
func (msg *runMessage) mustStay(r session.Reader, m *session.Head, e session.LogEntry) (bool, error) {
	op, put := msg.op, &msg.put
	if e.Edited || session.IsHollow(op) || modelapi.RoleFor(put.Role) == modelapi.System || put.CallOf != "" && e.Caller == 0 ||
		modelapi.Pinned(put.Metadata) || slices.ContainsFunc([][]byte{put.ToolCalls, put.Metadata, put.More}, session.MayNameFile) {
		return true, nil
	}
	if m.PutAgain {
		if twice, err := r.Get(session.NamedKey(op.Space, op.Session, session.RecPuts, session.MessageID(op))); twice != nil || err != nil {
			return true, err
		}
	}
	if op.Key != "" {
		known, err := session.KeyRecordAt(r, op.Space, op.Session, op.Key)
		if err != nil || len(known) != 1 || known[0].DotAt(uint64(op.KeyIndex)) != op.Dot {
			return true, err
		}
		if op.KeyIndex == 0 {
			msg.reach += known[0].Count - 1
		}
	}
	return msg.callsStay(r, e)
}

// callsStay reports whether a message has a call that is open, or that is the latest of several with one id.
func (msg *runMessage) callsStay(r session.Reader, e session.LogEntry) (stay bool, err error) {
	op := msg.op
	var results []session.CallResult
	if e.Called {
		if results, err = session.ResultsAt(r, op.Space, op.Session, msg.slot); err != nil {
			return true, err
		}
	}
	for _, one := range results {
		msg.reach = max(msg.reach, one.Slot)
		stay = stay || one.Slot < msg.slot
	}
	for i, call := range session.CallsOf(&msg.put) {
		answered := slices.ContainsFunc(results, func(one session.CallResult) bool { return one.Index == uint32(i) })
		ids, err := session.CallersOf(r, op.Space, op.Session, call.ID)
		if err != nil || !answered || len(ids) > 1 && ids[len(ids)-1] == session.MessageID(op) {
			return true, err
		}
	}
	return stay, nil
}

// keepEnds marks the messages of a run that other records rest on: the last one, the first and the last one of the
// person, which tell the [session.Owner], and those that are the [session.Op.Base] of others.
func keepEnds(run []runMessage) {
	bases, spoke := map[vclock.Seq]bool{}, false
	for i := range slices.Backward(run) {
		msg := &run[i]
		speaks := msg.put.Role == session.RoleUser
		msg.stays = msg.stays || i == len(run)-1 || speaks && !spoke || bases[msg.op.Dot.Seq]
		spoke, bases[msg.op.Base] = spoke || speaks, true
	}
	if i := slices.IndexFunc(run, func(msg runMessage) bool { return msg.put.Role == session.RoleUser }); i >= 0 {
		run[i].stays = true
	}
}

// closedPrefix returns the largest number of first messages that can be one stub.
func closedPrefix(run []runMessage) (n int) {
	var reach uint64
	for i := range run[:min(len(run), session.MaxStubRows)] {
		msg := &run[i]
		splitsBatch := i > 0 && msg.op.KeyIndex > 0 && msg.op.Dot.Seq != run[i-1].op.Dot.Seq+1
		if msg.stays || splitsBatch || msg.root() != run[0].root() ||
			msg.caller != 0 && (msg.caller < run[0].slot || msg.caller > msg.slot) {
			break
		}
		reach = max(reach, msg.reach)
		if reach == msg.slot {
			n = i + 1
		}
	}
	return n
}

func stubOf(before *session.Op, messages []runMessage) *session.Stub {
	s := &session.Stub{Origin: before.Dot.Origin, Session: before.Session, After: before.Dot.Seq, Roots: messages[0].root()}
	var keys []byte
	for i, msg := range messages {
		op := msg.op
		s.Rows = append(s.Rows, session.StubRow{Seq: op.Dot.Seq, Slot: msg.slot, Stamp: op.Stamp})
		s.Names = append(s.Names, session.NameHash(session.MessageID(op))...)
		switch {
		case merge.ContinuesBatch(op, i):
			s.Key, s.Continued = op.Key, i+1
		case op.Key != "" && op.KeyIndex == 0 && msg.put.ID != "":
			keys = append(keys, session.KeyHash(op.Session, op.Key)...)
		}
	}
	s.Names = append(s.Names, keys...)
	return s
}

// shed replaces messages in the slots from first to last by stubs. It returns the other ops of these slots.
func shed(tx session.Tx, space, sessionID string, m *session.Head, first, last uint64, withStubs bool) (kept []*session.Op, err error) {
	var stubs []*session.Stub
	byDot := map[vclock.Dot]*session.Op{}
	inStub := map[uint64]bool{}
	for slot := first; slot <= last; slot++ {
		if inStub[slot] {
			continue
		}
		e, row, err := session.EntryOrRow(tx, space, sessionID, slot)
		if err != nil {
			return nil, err
		}
		if row != nil { // some of the stub's ops may have been fetched with those of another session
			s, _, err := session.StubAt(tx, space, sessionID, slot)
			if err != nil {
				return nil, err
			}
			for _, row := range s.Rows {
				inStub[row.Slot] = true
			}
			stubs = append(stubs, s)
			continue
		}
		op, _, err := session.OutlineAt(tx, space, e.Dot)
		if err == nil {
			err = noteLeftOut(tx, &op)
		}
		if err != nil {
			return nil, err
		}
		if op.Session == sessionID { // else the op is folded, and the erasure is on its way
			kept, byDot[op.Dot] = append(kept, &op), &op
		}
	}
	if !withStubs {
		return kept, nil
	}
	fresh, err := Stubs(tx, kept)
	if err != nil {
		return nil, err
	}
	for _, s := range fresh {
		for i, row := range s.Rows {
			if err := unindex(tx, byDot[s.Dot(i)], row.Slot); err != nil {
				return nil, err
			}
			delete(byDot, s.Dot(i))
		}
		if err := s.Put(tx, space, sessionID, m); err != nil {
			return nil, err
		}
	}
	for _, s := range append(stubs, fresh...) {
		if err := session.MakeGaps(tx, space, s); err != nil {
			return nil, err
		}
	}
	return slices.DeleteFunc(kept, func(op *session.Op) bool { return byDot[op.Dot] == nil }), nil
}

// unindex deletes the records of a message that goes into a stub. [merge.FillStubs] writes them again.
func unindex(tx session.Tx, op *session.Op, slot uint64) error {
	space, sessionID, id, put := op.Space, op.Session, session.MessageID(op), op.Body.(session.Put)
	keys := [][]byte{session.LogKey(space, sessionID, slot), session.NamedKey(space, sessionID, session.RecMessage, id),
		session.ResultsKey(space, sessionID, slot)}
	if op.Key != "" && op.KeyIndex == 0 {
		keys = append(keys, session.NamedKey(space, sessionID, session.RecKey, op.Key))
	}
	for _, key := range keys {
		if err := tx.Delete(key); err != nil {
			return err
		}
	}
	for _, call := range session.CallsOf(&put) {
		ids, err := session.CallersOf(tx, space, sessionID, call.ID)
		if err == nil {
			err = session.PutCallers(tx, space, sessionID, call.ID, slices.DeleteFunc(ids, func(other string) bool { return other == id }))
		}
		if err != nil {
			return err
		}
	}
	return nil
}
