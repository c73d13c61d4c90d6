package author

import (
	"cmp"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/build"
	"github.com/causeway-sync/causeway/internal/session/erase"
	"github.com/causeway-sync/causeway/internal/session/transfer"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/vclock"
)

// LateCleared lists up to limit sessions that were cleared and to which writes of a node
// came late, each with one of these writes. It leaves out sessions whose next one is not
// here yet, or was erased: their late writes stay where they are.
func LateCleared(r session.Reader, node string, limit int) ([]session.LateDot, error) {
	var list []session.LateDot
	for l, err := range session.EachLate(r, []byte(session.LatePrefixAll), nil) {
		if err != nil {
			return nil, err
		}
		if l.Op == nil || l.Dot.Origin.Node() != node ||
			slices.ContainsFunc(list, func(d session.LateDot) bool { return d.Space == l.Space && d.Session == l.Session }) {
			continue
		}
		m, err := session.HeadAt(r, l.Space, l.Session)
		if err != nil {
			return nil, err
		}
		if m == nil || !m.Cleared {
			continue
		}
		_, reopens := reopening(l.Op)
		switch newest, _, err := newestOfName(r, l.Space, l.Session); {
		case err == nil, errors.Is(err, session.ErrSessionExpired), reopens && newest == l.Session:
			list = append(list, l.LateDot)
		case !errors.Is(err, session.ErrSessionErased) && !errors.Is(err, session.ErrNoSession):
			return nil, err
		}
		if len(list) >= limit {
			break
		}
	}
	return list, nil
}

// newestOfName returns the newest session with the same name as sessionID.
func newestOfName(r session.Reader, space, sessionID string) (id string, m *session.Head, err error) {
	name, _ := session.NameOf(sessionID)
	if id, err = session.Locate(r, space, name); err == nil {
		m, err = session.ShownHead(r, space, id)
	}
	return id, m, err
}

// carryLate carries out a CarryLate. The last part also deletes the late writes.
func carryLate(tx session.Tx, env build.Env, cmd session.Command, m *session.Head) (session.Written, error) {
	if m != nil && m.ErasedOnRequest() {
		return carryOtherTurns(tx, env, cmd, m)
	}
	if m == nil || !m.Cleared {
		return session.Written{}, nil
	}
	if due, err := m.AnyErasureDue(tx, cmd.Space, cmd.Session); err != nil {
		return session.Written{}, err
	} else if due != nil {
		return erase.ForRequest(tx, env, cmd.Space, cmd.Session, due)
	}
	if m.Purged < m.Slots { // the purge has not set all late writes aside yet, and the last part would delete the others too
		return session.Written{}, nil
	}
	node := env.Next().Origin.Node()
	late, err := readLate(tx, cmd.Space, cmd.Session, node)
	if err != nil {
		return session.Written{}, err
	}
	target, to, err := newestOfName(tx, cmd.Space, cmd.Session)
	do, opens := session.OpenSession{Renew: true}, errors.Is(err, session.ErrSessionExpired)
	for _, op := range late.own {
		if again, ok := reopening(op); ok && target == cmd.Session {
			do, opens = again, true
		}
	}
	if opens {
		open := session.Command{Space: cmd.Space, Session: target, Actor: cmd.Actor, Subject: cmd.Subject, Do: do}
		if _, err = Run(tx, env, open); err == nil {
			target, to, err = newestOfName(tx, cmd.Space, cmd.Session)
		}
	}
	if err != nil {
		return session.Written{}, fmt.Errorf("session that goes on: %w", err)
	}
	c := carrying{tx: tx, space: cmd.Space, to: target, m: to, node: node, late: late,
		ids: map[string]string{}, claims: map[vclock.Dot]string{}}
	if c.present, err = build.StampAfter(env, clocksync.Stamp{}); err != nil {
		return session.Written{}, err
	}

	written, more, err := c.writeBatch(env)
	if more || err != nil {
		return written, err
	}
	for _, patch := range c.labels {
		labelled, err := Run(tx, env, patch)
		if err != nil {
			return session.Written{}, err
		}
		if !labelled.Replayed {
			written.Ops = append(written.Ops, labelled.Ops...)
		}
	}
	cmd.Do = session.ClearLate{}
	cleared, err := Run(tx, env, cmd)
	written.Ops = append(written.Ops, cleared.Ops...)
	return written, err
}

// carrying builds a [session.Import] from late writes.
type carrying struct {
	tx     session.Tx
	space  string
	node   string // whose writes are carried
	to     string // the target session
	m      *session.Head
	ids    map[string]string     // new message ids, by old id
	claims map[vclock.Dot]string // the names that the carried claims have in the import
	late   lateWrites
	do     session.Import
	bytes  int

	labels []session.Command // changes of labels, which are written with the last part

	present clocksync.Stamp
}

// writeBatch writes the first batch of which the target lacks something, and reports whether more writes are left.
func (c *carrying) writeBatch(env build.Env) (written session.Written, more bool, err error) {
	left := slices.Concat(c.late.own, c.late.ledger)
	for len(left) > 0 && len(written.Ops) == 0 { // a batch writes nothing if the target has newer values for all of it
		if left, err = c.fill(left); err == nil && len(c.do.Messages)+len(c.do.Changes) > 0 {
			written, err = Run(c.tx, env, session.Command{Space: c.space, Session: c.to, Do: c.do})
		}
		if err != nil {
			return session.Written{}, false, err
		}
	}
	return written, len(left) > 0, nil
}

// fill makes a new batch of the first of the writes, and returns those for which it has no room.
func (c *carrying) fill(ops []*session.Op) (left []*session.Op, err error) {
	c.do, c.bytes = session.Import{}, 0
	last, err := views.LastMessage(c.tx, c.space, c.to, c.m)
	if err != nil {
		return nil, err
	}
	defer c.takeDeadline(c.late.own)
	// A retry at another node may have put a message again. A batch has each id once, and the next batch finds the first copy.
	added := map[string]bool{} // by the old id of a message
	for i, op := range ops {
		id, messages := session.MessageID(op), len(c.do.Messages)
		if i > 0 && c.full(op) || added[id] {
			return ops[i:], nil
		}
		if last, err = c.take(op, last); err != nil {
			return nil, fmt.Errorf("write %v: %w", op.Dot, err)
		}
		added[id] = len(c.do.Messages) > messages
	}
	return nil, nil
}

// full reports whether the batch lacks room for a write. A message needs room for its edits too.
func (c *carrying) full(next *session.Op) bool {
	changes := len(c.do.Changes) + len(c.late.revisions[session.MessageID(next)])
	return len(c.do.Messages) == session.MaxBatchMessages || changes >= session.MaxLeaves-1 || c.bytes > session.MaxBatchBytes-session.MaxMessageBytes
}

// takeDeadline adds the last deadline among the late writes, if the target has no content but those writes. So a Redis key that was
// set during a DEL keeps its deadline. If the target has a deadline too, the later one wins. fill leaves room for this change.
func (c *carrying) takeDeadline(ops []*session.Op) {
	m := c.m
	if m.Messages > 0 || m.HasRegisters || m.HasCounters || m.HasSets || m.HasTexts || m.HasTools || len(c.do.Messages)+len(c.do.Changes) == 0 {
		return
	}
	for _, op := range slices.Backward(ops) {
		x, dates := op.Body.(session.Deadline)
		if !dates {
			continue
		}
		change := session.CopiedChange{Said: c.said(op), Expiry: x.After.String()}
		if x.Never {
			change.Expiry = session.NeverExpires
		}
		later := m.ExpiresAt() != 0 && (x.Never || op.Made().Wall+uint64(x.After.Milliseconds()) > m.ExpiresAt())
		if len(m.Deadlines) == 0 || m.Unused() || later {
			c.do.Changes = append(c.do.Changes, change)
		}
		return
	}
}

// take adds a write unless the target has it, and returns the id of the last message afterwards. A reply to a message that is gone
// follows the last message.
//
// Edits and redactions go with their message. Changes of a text or a state are dropped.
func (c *carrying) take(op *session.Op, last string) (string, error) {
	change := session.CopiedChange{Said: c.said(op)}
	switch x := op.Body.(type) {
	case session.Put:
		return c.message(op, &x, last)
	case session.Relabel:
		own := c.ownLabels(op.Session)
		remove := slices.DeleteFunc(slices.Clone(x.Remove), func(key string) bool { return slices.Contains(own, key) })
		if do := session.CarriedLabels(session.WithoutKeys(x.Set, own), remove); len(do.Set)+len(remove) > 0 {
			c.labels = append(c.labels, session.Command{Space: c.space, Session: c.to, Said: &change.Said, Do: do})
		}
		return last, nil
	case session.Set:
		change.Set = map[string]json.RawMessage{}
		for _, l := range x.Leaves {
			if l.Deleted {
				change.Unset = append(change.Unset, l.Path)
			} else {
				change.Set[l.Path] = l.Value
			}
		}
	case session.Adjust:
		change.Add, change.Insert = map[string]int64{}, map[string][]json.RawMessage{}
		for _, a := range x.Changes {
			switch a.Kind {
			case session.CounterAdd:
				change.Add[a.Path] = session.AddClamped(change.Add[a.Path], a.By)
			case session.SetInsert:
				change.Insert[a.Path] = append(change.Insert[a.Path], a.Value)
			case session.SetRemove:
			}
		}
	case session.Claim:
		change.Tool = c.claim(op, &x)
	case session.Complete:
		if claim := c.claims[x.Claim]; claim != "" {
			change.Tool = &session.ToolChange{Claim: claim, Result: x.Result, Failed: x.Failed}
		}
	case session.Open, session.Transition, session.Edit, session.Redact, session.Remove, session.TextEdit, session.Expire,
		session.Deadline, session.Erase, session.Erased, session.Checkpoint, session.LabelErasure, session.Saw, session.Unknown:
		return last, nil
	}
	if len(change.Set)+len(change.Unset)+len(change.Add)+len(change.Insert) == 0 && change.Tool == nil {
		return last, nil
	}
	return last, c.add(op, change)
}

// add adds the change that an op made, unless the target has it.
func (c *carrying) add(op *session.Op, change session.CopiedChange) error {
	for _, name := range copyNames(op, change.Op) {
		known, err := c.m.HasKey(c.tx, c.space, c.to, session.ImportedPrefix+name)
		if err != nil || known {
			return err
		}
		change.Op = name
	}
	c.do.Changes = append(c.do.Changes, change)
	for _, text := range op.JSON() {
		c.bytes += len(text)
	}
	return nil
}

// copyNames returns the names under which the target may have the copy of an op. A new copy gets the last one.
// The tries of one request to adjust share that name, so an addition counts once even if two nodes carry it.
func copyNames(op *session.Op, own string) []string {
	if _, adjusts := op.Body.(session.Adjust); !adjusts || op.Key == "" || op.Imported {
		return []string{own}
	}
	return []string{own, session.KeyedID(op.Session, op.Key+string(op.Request[:]), op.KeyIndex)}
}

// claim returns the copy of a claim, or nil if this node does not carry it. The claim of a call goes with the call's
// message, whichever node made the claim.
func (c *carrying) claim(op *session.Op, x *session.Claim) *session.ToolChange {
	copied := session.ChangeOf(op).Tool
	if message := session.CallerOf(x.Key); message == "" {
		if op.Dot.Origin.Node() != c.node {
			return nil
		}
	} else if c.ids[message] != "" {
		copied.Key = session.WithCaller(x.Key, c.ids[message])
	} else {
		return nil
	}
	copied.Over, c.claims[op.Dot] = c.claims[x.Over], c.said(op).Op
	return copied
}

// revise adds the edits or the redaction of a message that is carried. old is its id in the cleared session.
func (c *carrying) revise(old string) error {
	for _, op := range c.late.revisions[old] {
		change := session.CopiedChange{Said: c.said(op)}
		if x, edits := op.Body.(session.Edit); edits {
			change.Edit = &session.CopiedEdit{Message: c.ids[old], Content: x.Content, Metadata: x.Metadata}
		} else {
			change.Redact = c.ids[old]
		}
		if err := c.add(op, change); err != nil {
			return err
		}
	}
	return nil
}

// ownLabels lists the keys that a late change must leave alone, because the session that goes on has changed them. If other
// sessions lie between the two, any of its labels may have been changed there.
func (c *carrying) ownLabels(cleared string) (keys []string) {
	if name, generation := session.NameOf(cleared); c.to != session.SessionOf(name, generation+1) {
		keys = session.SortedKeys(c.m.AllLabels())
	}
	for _, v := range c.m.Relabels {
		keys = append(keys, v.Key)
	}
	for i := range c.m.Opens {
		keys = append(keys, c.m.Opens[i].Replaced...)
	}
	return keys
}

// said returns who wrote an op and when. A date that lies ahead counts as the present.
func (c *carrying) said(op *session.Op) session.Said {
	s := session.SaidBy(op)
	if op.Made().Wall > c.present.Wall {
		s.At, s.Rank = time.Time{}, time.Time{}
	}
	return s
}

func (c *carrying) message(op *session.Op, written *session.Put, last string) (string, error) {
	x := c.late.remainsOf(session.MessageID(op), *written)
	msg := session.ImportedMessage{Record: session.MessageRecord{Said: c.said(op)},
		ID: session.MessageID(op), Role: x.Role, Name: x.Name, ToolCallID: x.ToolCallID,
		Content: x.Content, ToolCalls: x.ToolCalls, Metadata: x.Metadata, More: x.More}
	old, stored := msg.ID, msg.ID
	switch {
	case x.ID == "" && op.Key != "": // a retry finds it by the key
		msg.ID = session.KeyedID(c.to, op.Key, op.KeyIndex)
		msg.Record.Key, msg.Record.KeyIndex, msg.Record.Request = op.Key, op.KeyIndex, hex.EncodeToString(op.Request[:])
		stored = msg.ID
	case session.ReservedID(msg.ID):
		stored = session.ImportedID(msg.ID)
	}
	there, other, err := c.there(stored, written)
	if err == nil && (other || session.CheckImportedMessage(&msg, "message") != nil) { // another message has its id, or the id is too long
		msg.ID = op.Dot.String()
		there, _, err = c.there(session.ImportedID(msg.ID), written)
	}
	c.ids[old] = msg.ID
	if err == nil {
		err = c.revise(old)
	}
	if err != nil || there {
		return last, err
	}
	if caller := c.ids[x.CallOf]; caller != "" { // a redacted call cannot be found by its id
		msg.Record.Call = session.CallName(caller, x.CallIndex)
	}
	parent := cmp.Or(c.ids[x.Parent], last)
	msg.Parent = &parent
	c.do.Messages = append(c.do.Messages, msg)
	c.bytes += session.PutSize(x)
	return msg.ID, nil
}

// there reports whether the target session has this message under id, perhaps as a copy without its content, or a different one.
func (c *carrying) there(id string, x *session.Put) (same, other bool, err error) {
	at, ok, err := session.LocateMessage(c.tx, c.space, c.to, c.m, id)
	if err != nil || !ok {
		return false, false, err
	}
	for _, dot := range at.Puts {
		op, _, err := session.OpAt(c.tx, c.space, dot)
		if err != nil {
			return false, false, err
		}
		put, ok := op.Body.(session.Put)
		redacted := op.Fate == session.Blanked || op.Imported && string(put.Content) == noContent
		if ok && put.Role == x.Role && (redacted || transfer.SameJSON(put.Content, x.Content)) {
			return true, false, nil
		}
	}
	return false, true, nil
}
