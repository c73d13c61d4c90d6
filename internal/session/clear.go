package session

import (
	"cmp"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/vclock"
)

// ClearSession takes away all that the session has here, and opens the next one of its name,
// with the same order, idle time and labels. What others wrote at the same time comes to
// that one; see [CarryLate].
type ClearSession struct{}

// CarryLate moves what this node wrote to a session that others had cleared into the newest
// session of its name, a part at a time.
type CarryLate struct{}

func (ClearSession) isAction() {}
func (CarryLate) isAction()    {}

// clearSession carries out a ClearSession.
func clearSession(tx Tx, env Env, cmd Command, m *meta) (Written, error) {
	open := cmd
	known, err := KnownKey(tx, cmd)
	if known || err != nil {
		open.Do = OpenSession{}
		return Author(tx, env, open) // which answers again
	}
	if err := m.refusal(); err != nil && !errors.Is(err, ErrSessionExpired) {
		return Written{}, err
	}
	// The next session would have the label from a node that knew of the request, and the cleared one would have none.
	if due, err := m.anyErasureDue(tx, cmd.Space, cmd.Session); due != nil || err != nil {
		return Written{}, cmp.Or(err, ErrSessionErased)
	}
	name, generation := NameOf(cmd.Session)
	open.Session = SessionOf(name, generation+1)
	if len(open.Session) > MaxNameBytes {
		return Written{}, &LimitError{Err: ErrTooBig, What: "name of a session that is cleared", Got: len(open.Session), Max: MaxNameBytes}
	}
	if next, err := metaAt(tx, open.Space, open.Session); err != nil || !errors.Is(next.refusal(), ErrNoSession) {
		return Written{}, cmp.Or(err, ErrSessionExists)
	}
	first := m.opens[0]
	open.Do, open.IfMatch, open.IfMatchToo = OpenSession{Order: first.order, TTL: first.ttl, Labels: m.shownLabels()}, nil, nil
	cmd.Do, cmd.Key, cmd.Request = EraseSession{Forget: true, Cleared: true}, "", Digest{}
	cleared, err := Author(tx, env, cmd)
	if err != nil {
		return Written{}, err
	}
	opened, err := Author(tx, env, open)
	opened.Ops = append(cleared.Ops, opened.Ops...)
	return opened, err
}

// ofNode gives what a vector covers of one node.
func ofNode(v vclock.Vector, node string) vclock.Vector {
	var own []vclock.Dot
	for o, seq := range v.All() {
		if o.Node() == node {
			own = append(own, vclock.Dot{Origin: o, Seq: seq})
		}
	}
	return vclock.Of(own...)
}

// LateCleared lists up to limit sessions that were cleared and to which writes of a node
// came late, each with one of these writes. It leaves out sessions whose next one is not
// here yet, or was erased: their late writes stay where they are.
func LateCleared(r Reader, node string, limit int) ([]LateDot, error) {
	var list []LateDot
	for l, err := range eachLate(r, []byte(latePrefixAll), nil) {
		if err != nil {
			return nil, err
		}
		if l.op == nil || l.Dot.Origin.Node() != node ||
			slices.ContainsFunc(list, func(d LateDot) bool { return d.Space == l.Space && d.Session == l.Session }) {
			continue
		}
		m, err := metaAt(r, l.Space, l.Session)
		if err != nil {
			return nil, err
		}
		if m == nil || !m.cleared {
			continue
		}
		switch _, _, err := goesOn(r, l.Space, l.Session); {
		case err == nil, errors.Is(err, ErrSessionExpired):
			list = append(list, l.LateDot)
		case !errors.Is(err, ErrSessionErased) && !errors.Is(err, ErrNoSession):
			return nil, err
		}
		if len(list) >= limit {
			break
		}
	}
	return list, nil
}

// goesOn gives the newest session of the name that a session has.
func goesOn(r Reader, space, session string) (id string, m *meta, err error) {
	name, _ := NameOf(session)
	if id, err = Locate(r, space, name); err == nil {
		m, err = shownMeta(r, space, id)
	}
	return id, m, err
}

// carryLate carries out a CarryLate. The last part also deletes the late writes.
func carryLate(tx Tx, env Env, cmd Command, m *meta) (Written, error) {
	if m == nil || !m.cleared {
		return Written{}, nil
	}
	if due, err := m.anyErasureDue(tx, cmd.Space, cmd.Session); err != nil {
		return Written{}, err
	} else if due != nil {
		e := erasing{tx: tx, env: env, space: cmd.Space}
		err := e.eraseFor(due, cmd.Session)
		return Written{Ops: e.ops}, err
	}
	target, to, err := goesOn(tx, cmd.Space, cmd.Session)
	if errors.Is(err, ErrSessionExpired) {
		open := Command{Space: cmd.Space, Session: target, Actor: cmd.Actor, Subject: cmd.Subject, Do: OpenSession{Renew: true}}
		if _, err = Author(tx, env, open); err == nil {
			target, to, err = goesOn(tx, cmd.Space, cmd.Session)
		}
	}
	if err != nil {
		return Written{}, fmt.Errorf("session that goes on: %w", err)
	}
	c := carrying{tx: tx, space: cmd.Space, to: target, m: to, node: env.Next().Origin.Node(), ids: map[string]string{}}
	if c.present, err = stampAfter(env, clocksync.Stamp{}); err != nil {
		return Written{}, err
	}
	more, err := c.read(cmd.Session)
	if err != nil {
		return Written{}, err
	}
	var written Written
	if len(c.do.Messages)+len(c.do.Changes) > 0 {
		into := Command{Space: cmd.Space, Session: target, Do: c.do}
		if written, err = Author(tx, env, into); err != nil {
			return Written{}, err
		}
	}
	if more {
		return written, nil
	}
	for _, patch := range c.labels {
		labelled, err := Author(tx, env, patch)
		if err != nil {
			return Written{}, err
		}
		if !labelled.Replayed {
			written.Ops = append(written.Ops, labelled.Ops...)
		}
	}
	cmd.Do = ClearLate{}
	cleared, err := Author(tx, env, cmd)
	written.Ops = append(written.Ops, cleared.Ops...)
	return written, err
}

// carrying makes an [Import] of what came late.
type carrying struct {
	tx    Tx
	space string
	node  string // whose writes are carried
	to    string // the session that they come to
	m     *meta
	ids   map[string]string // of messages there, by the ids that they had
	do    Import
	bytes int

	labels []Command // changes of labels, which are written with the last part

	present clocksync.Stamp
}

// read takes late writes as long as there is room; more says that others are left.
func (c *carrying) read(session string) (more bool, err error) {
	var ops []*Op
	for l, err := range eachLate(c.tx, latePrefix(c.space, session), nil) {
		if err != nil {
			return false, err
		}
		if l.op != nil && l.Dot.Origin.Node() == c.node {
			ops = append(ops, l.op)
		}
	}
	slices.SortStableFunc(ops, func(a, b *Op) int { return a.Made().Compare(b.Made()) })
	last, err := lastMessage(c.tx, c.space, c.to, c.m)
	if err != nil {
		return false, err
	}
	for _, op := range ops {
		if len(c.do.Messages) == MaxBatchMessages || len(c.do.Changes) == MaxLeaves || c.bytes > MaxBatchBytes-MaxMessageBytes {
			return true, nil
		}
		if last, err = c.take(op, last); err != nil {
			return false, fmt.Errorf("write %v: %w", op.Dot, err)
		}
	}
	return false, nil
}

// take adds what a write says, unless it is there. A reply to a message that is gone follows
// the last message. It returns the message that is the last one then.
//
// Changes of a message, a text, a state or a tool call are left out: they say nothing without what they changed.
func (c *carrying) take(op *Op, last string) (string, error) {
	change := CopiedChange{Said: c.said(op)}
	switch x := op.Body.(type) {
	case Put:
		return c.message(op, &x, last)
	case Relabel:
		own := c.ownLabels(op.Session)
		remove := slices.DeleteFunc(slices.Clone(x.Remove), func(key string) bool { return slices.Contains(own, key) })
		if do := (PatchLabels{Set: withoutKeys(x.Set, own), Remove: remove, carried: true}); len(do.Set)+len(remove) > 0 {
			c.labels = append(c.labels, Command{Space: c.space, Session: c.to, Said: &change.Said, Do: do})
		}
		return last, nil
	case Set:
		change.Set = map[string]json.RawMessage{}
		for _, l := range x.Leaves {
			if l.Deleted {
				change.Unset = append(change.Unset, l.Path)
			} else {
				change.Set[l.Path] = l.Value
			}
		}
	case Adjust:
		change.Add, change.Insert = map[string]int64{}, map[string][]json.RawMessage{}
		for _, a := range x.Changes {
			switch a.Kind {
			case CounterAdd:
				change.Add[a.Path] = addWithin(change.Add[a.Path], a.By)
			case SetInsert:
				change.Insert[a.Path] = append(change.Insert[a.Path], a.Value)
			case SetRemove:
			}
		}
	case Open, Transition, Edit, Redact, TextEdit, Claim, Complete, Expire, Deadline, Erase, Erased, Checkpoint, LabelErasure, Unknown:
		return last, nil
	}
	known, err := commandsAt(c.tx, c.space, c.to, importedPrefix+change.Op)
	if err == nil && len(known) == 0 && len(change.Set)+len(change.Unset)+len(change.Add)+len(change.Insert) > 0 {
		c.do.Changes = append(c.do.Changes, change)
	}
	return last, err
}

// ownLabels lists the keys that a late change must leave alone, because the session that goes on has changed them. If other
// sessions lie between the two, any of its labels may have been changed there.
func (c *carrying) ownLabels(cleared string) (keys []string) {
	if name, generation := NameOf(cleared); c.to != SessionOf(name, generation+1) {
		keys = sortedKeys(c.m.allLabels())
	}
	for _, v := range c.m.relabels {
		keys = append(keys, v.key)
	}
	for i := range c.m.opens {
		keys = append(keys, c.m.opens[i].replaced...)
	}
	return keys
}

// said gives who wrote an op and when. A date that lies ahead counts as the present.
func (c *carrying) said(op *Op) Said {
	s := saidBy(op)
	if op.Made().Wall > c.present.Wall {
		s.At, s.Rank = time.Time{}, time.Time{}
	}
	return s
}

func (c *carrying) message(op *Op, x *Put, last string) (string, error) {
	msg := ImportedMessage{Record: MessageRecord{Said: c.said(op)}, Draft: Draft{
		ID: MessageID(op), Role: x.Role, Name: x.Name, ToolCallID: x.ToolCallID,
		Content: x.Content, ToolCalls: x.ToolCalls, Metadata: x.Metadata, More: x.More,
	}}
	old, stored := msg.ID, msg.ID
	switch {
	case x.ID == "" && op.Key != "": // a retry finds it by the key
		msg.ID = keyedID(c.to, op.Key, op.KeyIndex)
		msg.Record.Key, msg.Record.KeyIndex, msg.Record.Request = op.Key, op.KeyIndex, hex.EncodeToString(op.Request[:])
		stored = msg.ID
	case ReservedID(msg.ID):
		stored = namedAgain(msg.ID)
	}
	there, other, err := c.there(stored, x)
	if err == nil && (other || msg.check("message") != nil) { // another message has its id, or the id is too long
		msg.ID = op.Dot.String()
		there, _, err = c.there(namedAgain(msg.ID), x)
	}
	c.ids[old] = msg.ID
	if err != nil || there {
		return last, err
	}
	parent := cmp.Or(c.ids[x.Parent], last)
	msg.Parent = &parent
	c.do.Messages = append(c.do.Messages, msg)
	c.bytes += x.bytes()
	return msg.ID, nil
}

// there reports whether the session has the message under an id, or another one.
func (c *carrying) there(id string, x *Put) (same, other bool, err error) {
	at, ok, err := locate(c.tx, c.space, c.to, c.m, id)
	if err != nil || !ok {
		return false, false, err
	}
	for _, dot := range at.puts {
		op, _, err := opAt(c.tx, c.space, dot)
		if err != nil {
			return false, false, err
		}
		if put, ok := op.Body.(Put); ok && put.Role == x.Role && sameJSON(put.Content, x.Content) {
			return true, false, nil
		}
	}
	return false, true, nil
}
