package session

import (
	"slices"

	"github.com/causeway-sync/causeway/internal/format/fileindex"
	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/vclock"
)

// maxStubStep is how far apart in their feed two messages of a run may be. A reader fetches whole gaps, so the step
// bounds how many ops of other sessions come with each message.
const maxStubStep = 64

// minStubRows is the number of messages from which a stub and its gaps take less room than outlines.
const minStubRows = 2

// runMessage is a message in a run, in which each one replies to the one before it or has no parent.
type runMessage struct {
	op     *Op
	put    Put
	slot   uint64
	stays  bool   // it cannot be in a stub
	caller uint64 // slot of the message whose call it closes; 0: none
	reach  uint64 // last slot that must be in the same stub
}

// Stubs chooses the messages that an edge can leave out among some ops of one session. The ops are in the order of the
// session's log, and may be outlines. Each stub lies between two messages among these ops that are in no stub.
func Stubs(r Reader, ops []*Op) ([]*Stub, error) {
	if len(ops) < minStubRows+2 {
		return nil, nil
	}
	m, err := metaAt(r, ops[0].Space, ops[0].Session)
	if err != nil || !m.takesStubs() {
		return nil, err
	}
	if long, err := anyOutlined(r, ops); !long { // a session of short messages stays readable without the core
		return nil, err
	}
	var stubs []*Stub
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
func anyOutlined(r Reader, ops []*Op) (bool, error) {
	for _, op := range ops {
		outline, err := Outline(r, *op)
		if put, ok := op.Body.(Put); ok && len(put.Content) == 0 {
			var rec Record
			rec, _, err = RecordAt(r, op.Space, op.Dot)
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
func nextRun(r Reader, m *meta, ops []*Op) (run []runMessage, used int, err error) {
	first := ops[0]
	rec, _, err := RecordAt(r, first.Space, first.Dot)
	if err != nil || rec.Slot == 0 {
		return nil, 1, err
	}
	for ; used < len(ops) && rec.Slot+uint64(used) <= m.slots; used++ {
		op, slot := ops[used], rec.Slot+uint64(used)
		if op.Dot.Origin != first.Dot.Origin || !first.Deps.With(op.Dot).Includes(op.Deps) {
			break
		}
		e, row, err := entryOrRow(r, op.Space, op.Session, slot)
		if err != nil {
			return nil, 0, err
		}
		if row != nil || e.dot != op.Dot || e.shown != e.dot || e.again {
			break
		}
		put, isPut := op.Body.(Put)
		if !isPut {
			continue
		}
		msg := runMessage{op: op, put: put, slot: slot, caller: e.caller, reach: slot}
		if n := len(run); n > 0 && (e.root || !msg.follows(&run[n-1])) {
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
	return (msg.root() || msg.put.Parent == MessageID(a)) && msg.put.Epoch == before.put.Epoch &&
		b.Dot.Seq-a.Dot.Seq <= maxStubStep && b.Stamp.Compare(a.Stamp) >= 0 && b.Stamp.Trust == a.Stamp.Trust &&
		b.Made().Compare(a.Made()) >= 0 && b.Clock.Wall >= a.Clock.Wall
}

func (msg *runMessage) root() bool { return msg.put.Parent == "" }

// mustStay reports whether a message cannot be in a stub. Otherwise it sets the message's reach.
func (msg *runMessage) mustStay(r Reader, m *meta, e entry) (bool, error) {
	op, put := msg.op, &msg.put
	if e.edited || modelapi.RoleFor(put.Role) == modelapi.System || put.CallOf != "" && e.caller == 0 ||
		slices.ContainsFunc([][]byte{put.ToolCalls, put.Metadata, put.More}, fileindex.MayName) {
		return true, nil
	}
	if m.putAgain {
		if twice, err := r.Get(namedKey(op.Space, op.Session, recPuts, MessageID(op))); twice != nil || err != nil {
			return true, err
		}
	}
	if op.Key != "" {
		known, err := commandsAt(r, op.Space, op.Session, op.Key)
		if err != nil || len(known) != 1 || known[0].dotAt(uint64(op.KeyIndex)) != op.Dot {
			return true, err
		}
		if op.KeyIndex == 0 {
			msg.reach += known[0].count - 1
		}
	}
	return msg.callsStay(r, e)
}

// callsStay reports whether a message has a call that is open, or that is the latest of several with one id.
func (msg *runMessage) callsStay(r Reader, e entry) (stay bool, err error) {
	op := msg.op
	var results []result
	if e.called {
		if results, err = resultsAt(r, op.Space, op.Session, msg.slot); err != nil {
			return true, err
		}
	}
	for _, one := range results {
		msg.reach = max(msg.reach, one.slot)
		stay = stay || one.slot < msg.slot
	}
	for i, call := range callsOf(&msg.put) {
		answered := slices.ContainsFunc(results, func(one result) bool { return one.index == uint32(i) })
		ids, err := opensOf(r, op.Space, op.Session, call.ID)
		if err != nil || !answered || len(ids) > 1 && ids[len(ids)-1] == MessageID(op) {
			return true, err
		}
	}
	return stay, nil
}

// keepEnds marks the messages of a run that other records rest on: the last one, the first and the last one of the
// person, which tell the [Owner], and those that are the [Op.Base] of others.
func keepEnds(run []runMessage) {
	bases, spoke := map[vclock.Seq]bool{}, false
	for i := range slices.Backward(run) {
		msg := &run[i]
		speaks := msg.put.Role == roleUser
		msg.stays = msg.stays || i == len(run)-1 || speaks && !spoke || bases[msg.op.Dot.Seq]
		spoke, bases[msg.op.Base] = spoke || speaks, true
	}
	if i := slices.IndexFunc(run, func(msg runMessage) bool { return msg.put.Role == roleUser }); i >= 0 {
		run[i].stays = true
	}
}

// closedPrefix returns the largest number of first messages that can be one stub.
func closedPrefix(run []runMessage) (n int) {
	var reach uint64
	for i := range run[:min(len(run), maxStubRows)] {
		msg := &run[i]
		splitsBatch := i > 0 && msg.op.KeyIndex > 0 && msg.op.Dot.Seq != run[i-1].op.Dot.Seq+1
		if msg.stays || splitsBatch || msg.root() != run[0].root() ||
			msg.caller != 0 && (msg.caller < run[0].slot || msg.caller > msg.slot) {
			break
		}
		if reach = max(reach, msg.reach); reach == msg.slot {
			n = i + 1
		}
	}
	return n
}

func stubOf(before *Op, messages []runMessage) *Stub {
	s := &Stub{origin: before.Dot.Origin, session: before.Session, after: before.Dot.Seq, roots: messages[0].root()}
	var keys []byte
	for i, msg := range messages {
		op := msg.op
		s.rows = append(s.rows, stubRow{seq: op.Dot.Seq, slot: msg.slot, stamp: op.Stamp})
		s.names = append(s.names, nameHash(MessageID(op))...)
		switch {
		case continuesBatch(op, i):
			s.key, s.continued = op.Key, i+1
		case op.Key != "" && op.KeyIndex == 0 && msg.put.ID != "":
			keys = append(keys, keyHash(op.Session, op.Key)...)
		}
	}
	s.names = append(s.names, keys...)
	return s
}

// continuesBatch reports whether the op of a row belongs to a batch that began before the stub. The record of that key stays.
func continuesBatch(op *Op, row int) bool { return op.Key != "" && uint64(op.KeyIndex) > uint64(row) }

// shed replaces messages in the slots from first to last by stubs. It returns the other ops of these slots.
func shed(tx Tx, space, session string, m *meta, first, last uint64, withStubs bool) (kept []*Op, err error) {
	var stubs []*Stub
	byDot := map[vclock.Dot]*Op{}
	inStub := map[uint64]bool{}
	for slot := first; slot <= last; slot++ {
		if inStub[slot] {
			continue
		}
		e, row, err := entryOrRow(tx, space, session, slot)
		if err != nil {
			return nil, err
		}
		if row != nil { // some of the stub's ops may have been fetched with those of another session
			s, _, err := stubAt(tx, space, session, slot)
			if err != nil {
				return nil, err
			}
			for _, row := range s.rows {
				inStub[row.slot] = true
			}
			stubs = append(stubs, s)
			continue
		}
		op, _, err := outlineAt(tx, space, e.dot)
		if err != nil {
			return nil, err
		}
		if op.Session == session { // else the op is folded, and the erasure is on its way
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
		for i, row := range s.rows {
			if err := unindex(tx, byDot[s.dot(i)], row.slot); err != nil {
				return nil, err
			}
			delete(byDot, s.dot(i))
		}
		if err := s.put(tx, space, session, m); err != nil {
			return nil, err
		}
	}
	for _, s := range append(stubs, fresh...) {
		if err := makeGaps(tx, space, s); err != nil {
			return nil, err
		}
	}
	return slices.DeleteFunc(kept, func(op *Op) bool { return byDot[op.Dot] == nil }), nil
}

// unindex deletes the records of a message that goes into a stub. [applier.reindexMessage] writes them again.
func unindex(tx Tx, op *Op, slot uint64) error {
	space, session, id, put := op.Space, op.Session, MessageID(op), op.Body.(Put)
	keys := [][]byte{logKey(space, session, slot), namedKey(space, session, recMessage, id), resultsKey(space, session, slot)}
	if op.Key != "" && op.KeyIndex == 0 {
		keys = append(keys, namedKey(space, session, recKey, op.Key))
	}
	for _, key := range keys {
		if err := tx.Delete(key); err != nil {
			return err
		}
	}
	for _, call := range callsOf(&put) {
		ids, err := opensOf(tx, space, session, call.ID)
		if err == nil {
			err = putOpens(tx, space, session, call.ID, slices.DeleteFunc(ids, func(other string) bool { return other == id }))
		}
		if err != nil {
			return err
		}
	}
	return nil
}
