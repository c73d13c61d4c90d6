package merge

import (
	"fmt"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/vclock"
)

// A cut-off edge may write to a session that the core has forgotten, and then redact or clear what it wrote. All of these
// ops come late, and none is merged. So the purge carries out the redactions and removals among them.

// applyLateRemovals blanks or deletes the late ops that a late redaction or removal covers. It stops after about limit
// ops.
func applyLateRemovals(tx session.Tx, space, sessionID string, limit int) (done int, _ error) {
	ops, err := session.LateOps(tx, space, sessionID)
	if err != nil {
		return 0, err
	}
	removals := lateRemovalsOf(ops)
	// Deletions come last: without its claim, the next part of the purge could not find the message of a result.
	for _, fate := range []session.Fate{session.Blanked, session.Removed} {
		for _, op := range ops {
			if done >= limit {
				return done, nil
			}
			if fate <= op.Fate || removals.fateOf(op) != fate {
				continue
			}
			size, err := reduceLate(tx, session.LateKey(space, sessionID, op.Dot), fate)
			if err != nil {
				return 0, fmt.Errorf("empty late op %v: %w", op.Dot, err)
			}
			done += 1 + size/lateBytesEach
		}
	}
	return done, nil
}

// reduceLate stores what a fate leaves of a late op, and returns its length in bytes.
func reduceLate(tx session.Tx, key []byte, fate session.Fate) (int, error) {
	if fate == session.Removed {
		return 0, tx.Delete(key)
	}
	stored, err := tx.Get(key)
	if err != nil {
		return 0, err
	}
	op, err := session.DecodeStoredOp(stored) // with the dependencies that its author wrote
	if err != nil {
		return 0, err
	}
	op = session.Reduced(op, fate)
	blanked, err := op.Append(nil)
	if err != nil {
		return 0, err
	}
	return len(blanked), tx.Put(key, blanked)
}

// lateRemovals has the late ops of a session that decide the fate of the others.
type lateRemovals struct {
	redactions map[string][]*session.Op // by message id
	removes    []lateRemove
	claims     map[vclock.Dot]*session.Op
}

// lateRemove is a [session.Remove] that came late.
type lateRemove struct {
	session.Remove
	seen  vclock.Vector
	takes func(id string) bool
}

func lateRemovalsOf(ops []*session.Op) lateRemovals {
	l := lateRemovals{redactions: map[string][]*session.Op{}, claims: map[vclock.Dot]*session.Op{}}
	for _, op := range ops {
		if x, redacts := op.Body.(session.Redact); redacts {
			l.redactions[x.Message] = append(l.redactions[x.Message], op)
		}
		if x, removes := op.Body.(session.Remove); removes {
			l.removes = append(l.removes, lateRemove{x, op.Deps, x.Takes()})
		}
		if _, claims := op.Body.(session.Claim); claims {
			l.claims[op.Dot] = op
		}
	}
	return l
}

// fateOf is [session.Source.FateOf] for a late op. Where the late ops do not tell, the op stays intact.
func (l *lateRemovals) fateOf(op *session.Op) session.Fate {
	var blanked, removed bool
	switch x := op.Body.(type) {
	case session.Put:
		id := session.MessageID(op)
		removed = l.messageRemoved(op, id)
		blanked = slices.ContainsFunc(l.redactions[id], func(by *session.Op) bool { return by.Deps.Covers(op.Dot) })
	case session.Edit:
		removed, blanked = l.messageRemoved(op, x.Message), l.missedRedaction(op, x.Message)
	case session.Claim:
		removed = l.cleared(op, session.CallerOf(x.Key))
	case session.Complete:
		blanked = l.resultGone(op, x)
	case session.Set, session.Adjust:
		removed = l.cleared(op, "")
	case session.TextEdit:
		blanked = l.cleared(op, "")
	case session.Open:
		blanked = len(x.Context) > 0 && l.cleared(op, "")
	case session.Transition, session.Redact, session.Remove, session.Expire, session.Deadline, session.Erase, session.Erased,
		session.Checkpoint, session.Relabel, session.LabelErasure, session.Saw, session.Unknown:
	}
	switch {
	case removed:
		return session.Removed
	case blanked:
		return session.Blanked
	}
	return session.Intact
}

// messageRemoved reports whether a removal of the message had seen op.
func (l *lateRemovals) messageRemoved(op *session.Op, id string) bool {
	return slices.ContainsFunc(l.removes, func(x lateRemove) bool { return x.seen.Covers(op.Dot) && x.takes(id) })
}

// cleared reports whether a clearing had seen op, and does not keep the message to which op belongs, if any.
func (l *lateRemovals) cleared(op *session.Op, id string) bool {
	return slices.ContainsFunc(l.removes, func(x lateRemove) bool {
		return x.Scope != session.OnlyMessages && x.seen.Covers(op.Dot) && x.takes(id)
	})
}

// missedRedaction reports whether the message has a redaction that op had not seen. An op that had seen them all is
// about a later message with the same id.
func (l *lateRemovals) missedRedaction(op *session.Op, id string) bool {
	return slices.ContainsFunc(l.redactions[id], func(by *session.Op) bool { return !op.Deps.Covers(by.Dot) })
}

// resultGone reports whether the result of a tool call goes with its claim, or with a redaction of the calling message.
func (l *lateRemovals) resultGone(op *session.Op, result session.Complete) bool {
	claimed := l.claims[result.Claim]
	if claimed == nil { // the calling message is unknown, so only a clearing that keeps none is sure to take it
		return slices.ContainsFunc(l.removes, func(x lateRemove) bool {
			return x.Scope != session.OnlyMessages && len(x.Keep) == 0 && x.seen.Covers(op.Dot)
		})
	}
	claim, _ := claimed.Body.(session.Claim)
	id := session.CallerOf(claim.Key)
	return l.cleared(claimed, id) || l.missedRedaction(claimed, id)
}
