package ledger

import (
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/sim/observe"
)

// TargetMessage is the message that an op answers, edits or redacts.
func TargetMessage(op *session.Op) string {
	switch b := op.Body.(type) {
	case session.Put:
		return b.Parent
	case session.Edit:
		return b.Message
	case session.Redact:
		return b.Message
	case session.Open, session.Transition, session.Set, session.Adjust, session.TextEdit, session.Claim,
		session.Complete, session.Expire, session.Deadline, session.Erase, session.Erased, session.Checkpoint, session.Unknown,
		session.Remove, session.Relabel, session.LabelErasure, session.Saw:
	}
	return ""
}

// ValuesOf gives the values that an op writes.
func ValuesOf(op *session.Op) []string {
	switch b := op.Body.(type) {
	case session.Put:
		return []string{observe.Text(b.Content)}
	case session.Edit:
		return []string{observe.Text(b.Content)}
	case session.Set:
		var list []string
		for _, l := range b.Leaves {
			if !l.Deleted {
				list = append(list, observe.Text(l.Value))
			}
		}
		return list
	case session.TextEdit:
		var list []string
		for _, e := range b.Edits {
			if e.Ins != "" {
				list = append(list, e.Ins)
			}
		}
		return list
	case session.Adjust:
		var list []string
		for _, c := range b.Changes {
			if c.Kind != session.CounterAdd {
				list = append(list, observe.Text(c.Value))
			}
		}
		return list
	case session.Open, session.Transition, session.Redact, session.Claim, session.Complete, session.Expire, session.Deadline,
		session.Erase, session.Erased, session.Checkpoint, session.Unknown,
		session.Remove, session.Relabel, session.LabelErasure, session.Saw:
	}
	return nil
}
