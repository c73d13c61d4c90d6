package migrate

import (
	"errors"

	"github.com/causeway-sync/causeway/internal/session"
)

// noteRedacted has the sweep empty the ops of redacted messages. Releases before 0.5.0 hid such a message, and wrote no
// [session.Scrub]. Migration 19 does the same for what 0.7.0 kept: a second message under a redacted id, and the removal of a
// cleared element.
func noteRedacted(h Host) error {
	return eachBatch(h, func(h Host, space string, from []byte) (next []byte, err error) {
		var due []session.Op
		err = h.View(func(r session.Reader) (err error) {
			var ops []session.Op
			ops, next, err = opIndex{lists: redactable}.find(r, space, from)
			for i := 0; i < len(ops) && err == nil; i++ {
				var notes []session.Scrub
				if notes, err = notesFor(r, &ops[i]); len(notes) > 0 {
					due = append(due, ops[i])
				}
			}
			return err
		})
		if err != nil || len(due) == 0 {
			return next, err
		}
		return next, h.Update(func(tx session.Tx) error {
			for i := range due {
				notes, err := notesFor(tx, &due[i])
				for _, n := range notes {
					err = errors.Join(err, tx.Put(n.Key(), n.Value()))
				}
				if err != nil {
					return err
				}
			}
			return nil
		})
	})
}

// redactable reports whether an op still has content that a redaction or a concurrent clearing would take.
func redactable(op *session.Op) bool {
	_, puts := op.Body.(session.Put)
	_, edits := op.Body.(session.Edit)
	_, completes := op.Body.(session.Complete)
	return op.Fate == session.Intact && (puts || edits || completes || session.RemovesElements(op.Body))
}

// notesFor returns a note for each redaction of an op's message. The note covers the op, and what is noted already.
func notesFor(r session.Reader, op *session.Op) (notes []session.Scrub, _ error) {
	m, err := session.HeadAt(r, op.Space, op.Session)
	if m == nil || m.Gone() {
		return nil, err
	}
	src := session.Source{Reader: r, Space: op.Space, Session: op.Session, Head: m}
	fate, err := src.FateOf(op)
	if err != nil || fate == session.Intact {
		return nil, err
	}
	id, err := src.MessageOf(op)
	if err != nil {
		return nil, err
	}
	redactions, err := src.Redactions(id)
	rec, _, unread := session.RecordAt(r, op.Space, op.Dot)
	if err = errors.Join(err, unread); err != nil || rec.Slot == 0 {
		return nil, err
	}
	if fate == session.Blanked && session.RemovesElements(op.Body) {
		return []session.Scrub{{Space: op.Space, Session: op.Session, Cause: rec.Slot, From: rec.Slot, To: rec.Slot}}, nil
	}
	for _, dot := range session.DotsOf(redactions) {
		if fate == session.Removed && op.Deps.Covers(dot) { // a later message with that id, which may only have expired
			continue
		}
		cause, _, err := session.RecordAt(r, op.Space, dot)
		if err != nil || cause.Slot == 0 { // a repair has restored the op, and the rebuild will write the notes
			return nil, err
		}
		n := session.Scrub{Space: op.Space, Session: op.Session, Cause: cause.Slot, From: rec.Slot, To: rec.Slot}
		stored, err := session.ScrubsFrom(r, n.Key(), nil, 1)
		if err != nil {
			return nil, err
		}
		for _, before := range stored {
			n.From, n.To = min(n.From, before.From), max(n.To, before.To)
		}
		notes = append(notes, n)
	}
	return notes, nil
}
