package keyexpiry

import (
	"bytes"
	"iter"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/conflict"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/internal/sync/timesync"
	"github.com/causeway-sync/causeway/vclock"
)

// A Redis list is the messages of its session, and may end before that session. No node redacts the messages at the deadline,
// because a cut-off site may have extended it, and a redaction is final. Readers get them as redacted instead, for as long as
// the deadline stands. A message that was written at the deadline or later belongs to the next list, and is shown.

// ListPart is the part that has the deadline of the session's messages.
const ListPart = "messages"

const listDeadlinePath = partsPath + ListPart + "/until"

// unwrittenRedaction stands for the op that has redacted an expired message. No op has seen it.
var unwrittenRedaction = vclock.Dot{Origin: "expiry~aaaaaaaa", Seq: 1}

// ExpiredList is a reader of the store in which the messages of one session's expired list are redacted. It changes three kinds of
// records, as a redaction does: the head, the entries of the log, and the edits. It serves one read of the store.
//
// HAZARD: the store does not have these records. Compute no write and no digest from them, and cache nothing.
type ExpiredList struct {
	stored   session.Source
	deadline int64

	headKey, logPrefix, editsPrefix []byte
}

// FindExpiredList returns nil unless the list of a session is past its own deadline. It reads one record of a session without such
// a deadline, and does not call clock for it.
func FindExpiredList(r session.Reader, space, id string, clock func() Clock) (*ExpiredList, error) {
	reg, _, err := session.ReadNamed(r, session.NamedKey(space, id, session.RecRegister, listDeadlinePath), conflict.DecodeRegister)
	until, shown := reg.Shown()
	if err != nil || !shown {
		return nil, err
	}
	d, c := timesync.Deadline{At: numberIn(until.Data)}, clock()
	if d.At <= 0 || d.End(c.Now, c.Doubt) > c.Now.UnixMilli() {
		return nil, nil
	}
	m, err := session.HeadAt(r, space, id)
	if m == nil || m.Gone() {
		return nil, err
	}
	return &ExpiredList{
		stored:      session.Source{Reader: r, Space: space, Session: id, Head: m},
		deadline:    d.At,
		headKey:     session.HeadKey(space, id),
		logPrefix:   session.NamedKey(space, id, session.RecLog, ""),
		editsPrefix: session.NamedKey(space, id, session.RecEdits, ""),
	}, err
}

// Get implements [session.Reader].
func (l *ExpiredList) Get(key []byte) ([]byte, error) {
	value, err := l.stored.Reader.Get(key)
	switch {
	case err != nil:
		return nil, err
	case bytes.Equal(key, l.headKey):
		m := *l.stored.Head
		m.HasEdits = true
		return m.Append(nil), nil
	case bytes.HasPrefix(key, l.logPrefix) && value != nil:
		return l.markEdited(key, value)
	case bytes.HasPrefix(key, l.editsPrefix):
		if hides, err := l.hidesEdits(key, value); err != nil || !hides {
			return value, err
		}
		by := conflict.Rank{Stamp: clocksync.Stamp{Wall: uint64(l.deadline)}, Dot: unwrittenRedaction}
		return session.StoredEdits{Redacted: true, By: by}.AppendBinary(nil), nil
	}
	return value, nil
}

// Scan implements [session.Reader]. It leaves out the edits of expired messages, and lists no redactions in their place, because an
// export would look for their ops.
func (l *ExpiredList) Scan(prefix, from []byte, reverse bool) iter.Seq2[session.Entry, error] {
	return func(yield func(session.Entry, error) bool) {
		for e, err := range l.stored.Reader.Scan(prefix, from, reverse) {
			hidden := false
			switch {
			case err != nil:
			case bytes.HasPrefix(e.Key, l.logPrefix):
				e.Value, err = l.markEdited(e.Key, e.Value)
			case bytes.HasPrefix(e.Key, l.editsPrefix):
				hidden, err = l.hidesEdits(e.Key, e.Value)
			}
			if hidden && err == nil {
				continue
			}
			if !yield(e, err) || err != nil {
				return
			}
		}
	}
}

// markEdited makes the reader of a log entry look for the edits of its message.
func (l *ExpiredList) markEdited(key, value []byte) ([]byte, error) {
	e, err := session.DecodeLogEntry(key, value)
	if err != nil || !e.Message || e.Edited {
		return value, err
	}
	if e.Edited, err = l.hasExpired(e.Shown); err != nil {
		return nil, err
	}
	return e.Append(nil), nil
}

// hidesEdits reports whether a record of edits, which may be absent, is that of an expired message without a redaction.
func (l *ExpiredList) hidesEdits(key, value []byte) (bool, error) {
	if value != nil {
		if edits, err := session.DecodeEdits(key, value); err != nil || edits.Redacted {
			return false, err
		}
	}
	return l.Hides(string(key[len(l.editsPrefix):]))
}

// Hides reports whether the session has a message of this id that has expired.
func (l *ExpiredList) Hides(message string) (bool, error) {
	src := &l.stored
	at, found, err := session.LocateMessage(src.Reader, src.Space, src.Session, src.Head, message)
	switch {
	case err != nil || !found:
		return false, err
	case at.Row != nil: // the edge has left the op at the core
		return int64(at.Row.Stamp.Wall) < l.deadline, nil
	}
	return l.hasExpired(at.Puts[0])
}

func (l *ExpiredList) hasExpired(put vclock.Dot) (bool, error) {
	op, _, err := session.OutlineAt(l.stored.Reader, l.stored.Space, put)
	return err == nil && l.isBeforeDeadline(&op), err
}

func (l *ExpiredList) isBeforeDeadline(op *session.Op) bool {
	return int64(op.Made().Wall) < l.deadline
}

// HideInChange takes an expired message, or the result of its tool call, out of c, the change of op.
func (l *ExpiredList) HideInChange(op *session.Op, c *session.Change) error {
	if _, puts := op.Body.(session.Put); puts && c.Message != nil && !l.stored.Head.Vector.Covers(op.Dot) { // the op waits
		if l.isBeforeDeadline(op) {
			(&session.StoredEdits{Blanked: true}).Onto(c.Message)
		}
		return nil
	}
	left, err := views.ChangeIn(l, op)
	if err != nil {
		return err
	}
	if left.Message != nil && left.Message.Redacted {
		c.Message = left.Message
	}
	c.Tool = left.Tool
	return nil
}

// ExpiredList is [FindExpiredList] for the session of the check.
func (c *Check) ExpiredList() (_ *ExpiredList, err error) {
	if src := c.Source; !c.listKnown && src.Head.HasRegisters {
		c.list, err = FindExpiredList(src.Reader, src.Space, src.Session, func() Clock { return c.Clock })
		c.listKnown = err == nil
	}
	return c.list, err
}

// hideListConflicts takes the conflicts of expired messages out of the session's document.
func (c *Check) hideListConflicts(doc *session.Document) error {
	if len(doc.Conflicts) == 0 {
		return nil
	}
	list, err := c.ExpiredList()
	if list == nil {
		return err
	}
	m := *c.Source.Head
	m.HasEdits = true
	shown, err := views.ViewOf(list, c.Source.Space, c.Source.Session, &m)
	doc.Conflicts = shown.Conflicts
	return err
}
