package sim

import (
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/writes"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/sim/check"
	"github.com/causeway-sync/causeway/sim/ledger"
)

// A cut-off edge may open an expired session again while the core forgets that session. The edge then copies its writes to
// the next session of the name. This file enters the copies in the history as calls, so that the checkers judge them.

// carriesCalls reports whether a command has copied late writes of a session that the checkers know. cmd may be nil.
func (w *world) carriesCalls(cmd *session.Command, a *writes.Answer) bool {
	if cmd == nil || len(a.Ops) == 0 {
		return false
	}
	_, carries := cmd.Do.(session.CarryLate)
	return carries && !w.beside(cmd.Session)
}

// noteCarried is called in the transaction of a [session.CarryLate]. The calls have no answer until [node.carried].
func (n *node) noteCarried(tx session.Reader, from topic, ops []session.Op, try *ledger.Try) error {
	w := n.w
	name, _ := session.NameOf(from.id)
	id, err := session.Locate(tx, from.space, name)
	if err != nil {
		return err
	}
	m, err := session.HeadAt(tx, from.space, id)
	if m == nil {
		return err
	}
	add := func(c check.Call) int {
		c.ID, c.Begin, c.Client, c.Node, c.Space, c.Session, c.Carried = len(w.history.Calls), w.now, n.name, n.lane, from.space, id, true
		c.Try, c.Tried = try.Number, try.At
		w.history.Calls = append(w.history.Calls, c)
		return c.ID
	}
	open := check.Call{Do: check.Open, Clears: m.WasCleared()}
	for i := range w.history.Calls {
		if c := &w.history.Calls[i]; (topic{c.Space, c.Session}) == from {
			open.TTL = max(open.TTL, c.TTL)
		}
	}
	add(open)
	w.reused, n.carrying = append(w.reused, topic{from.space, id}), nil
	for i := range ops {
		c, ok := callFor(&ops[i])
		if !ok {
			continue
		}
		if c.Do == check.Append && c.Values[0].Value == "" {
			c.Values[0].Value = w.redactedValue(from, &ops[i], ops[i:])
		}
		n.carrying = append(n.carrying, carriedOp{add(c), ops[i], try.Answer[i]})
	}
	return nil
}

// redactedValue returns the original value of a message that was copied without its content. It returns "", which the checkers
// refuse, unless one of the later copies redacts that message.
func (w *world) redactedValue(from topic, copied *session.Op, later []session.Op) string {
	id := session.MessageID(copied)
	redacted := slices.ContainsFunc(later, func(op session.Op) bool {
		redact, _ := op.Body.(session.Redact)
		return redact.Message == id
	})
	if !redacted {
		return ""
	}
	for _, write := range w.ledger.Writes() {
		for _, op := range write.Ops {
			// The id of a message with a key depends on the session, so the copy has another one.
			sameKey := op.Session == from.id && op.Key != "" && op.Key == copied.Key && op.KeyIndex == copied.KeyIndex
			if original := session.MessageID(&op.Op); op.Space == from.space && (original == id || original != "" && sameKey) {
				return ledger.ValuesOf(&op.Op)[0]
			}
		}
	}
	return ""
}

// carriedOp is the copy of a write, with its call in the history.
type carriedOp struct {
	call int
	op   session.Op
	hash protocol.Hash
}

// callFor returns the call that would have written a copy. It returns false for an op without content.
func callFor(op *session.Op) (check.Call, bool) {
	c, place := check.Call{Key: op.ClientKey(), Target: ledger.TargetMessage(op)}, ""
	_, edits := op.Body.(session.Edit)
	_, redacts := op.Body.(session.Redact)
	set, _ := op.Body.(session.Set)
	adjust, _ := op.Body.(session.Adjust)
	switch {
	case session.MessageID(op) != "":
		c.Do, c.Target, place = check.Append, "", session.MessageID(op)
	case edits:
		c.Do = check.Edit
	case redacts:
		c.Do = check.Redact
	case len(set.Leaves) > 0:
		c.Do, place = check.Patch, set.Leaves[0].Path
	case len(adjust.Changes) == 0:
		return c, false
	case adjust.Changes[0].Kind == session.CounterAdd:
		c.Do, c.Target, c.By = check.Add, adjust.Changes[0].Path, adjust.Changes[0].By
	default:
		c.Do, c.Target = check.Insert, adjust.Changes[0].Path
	}
	for _, v := range ledger.ValuesOf(op) {
		c.Values = append(c.Values, check.Value{ID: place, Value: v})
	}
	return c, true
}

// carried is called when the ops of a [session.CarryLate] are durable.
func (n *node) carried(ops []session.Op) {
	w := n.w
	for _, copied := range n.carrying {
		c := &w.history.Calls[copied.call]
		c.Outcome, c.End = check.OK, w.now
		w.noteCall(copied.call, &copied.op, w.ledger.WriteOf(copied.hash))
		w.facts["write_carried"]++
	}
	n.carrying = nil
	for i := range ops {
		if x, _ := ops[i].Body.(session.Erase); x.Forget {
			n.checkAllCarried(&ops[i])
		}
	}
}

// checkAllCarried is an oracle for the erasure that ends the copying. Each message of the node has a copy, unless it was
// removed, redacted or forgotten before.
func (n *node) checkAllCarried(end *session.Op) {
	for _, op := range n.disk.holds.Wrote {
		id := session.MessageID(&op.Op)
		if id == "" || op.Space != end.Space || op.Session != end.Session || !end.Deps.Covers(op.Dot) || op.Write.Excuse != nil {
			continue
		}
		if op != op.Write.Ops[0] { // the write was stored again, and is judged by its first op
			continue
		}
		n.w.judged["what came too late is kept"]++
		explained := slices.ContainsFunc(n.w.ledger.Writes(), func(write *ledger.Write) bool {
			by := &write.Ops[0].Op
			if by.Space != op.Space || by.Session != op.Session {
				return by.Imported && write.At >= op.Write.At && slices.Equal(ledger.ValuesOf(by), ledger.ValuesOf(&op.Op))
			}
			_, erases := by.Body.(session.Erase)
			_, removes := by.Body.(session.Remove)
			redact, _ := by.Body.(session.Redact)
			retried := op.Key != "" && by.Key == op.Key && by.Dot.Origin != op.Dot.Origin
			return retried || redact.Message == id || (erases || removes) && by.Dot != end.Dot && by.Deps.Covers(op.Dot)
		})
		if !explained {
			n.w.problem("what came too late is kept", n.lane, "%v of %s/%s is deleted, and has no copy in the next session", op.Dot, op.Space, op.Session)
		}
	}
}
