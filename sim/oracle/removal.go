package oracle

import (
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/sim/ledger"
)

// Removed returns the ops of a session's log that its clearings have taken away. It is a reference for the product's merge,
// and goes by the causes of the ops alone. Each op has the body that its author wrote. An op with the fate Removed counts as
// taken away, because it may arrive before its clearing.
func Removed(log []*session.Op) []*session.Op {
	var seen, gone, left []*session.Op
	for _, op := range log {
		if op.Fate == session.Removed || slices.ContainsFunc(log, func(by *session.Op) bool { return Clears(by, op) }) {
			seen = append(seen, op)
		}
	}
	for _, op := range log {
		retry := func(o *session.Op) bool { return o == op || op.Key != "" && o.Key == op.Key && sameRequest(o, op) }
		if slices.ContainsFunc(seen, retry) || editsOneOf(op, gone) && !editsOneOf(op, left) {
			gone = append(gone, op)
		} else {
			left = append(left, op)
		}
	}
	// A request that is sent again after the clearing is a new write.
	return slices.DeleteFunc(gone, func(op *session.Op) bool {
		return slices.ContainsFunc(left, func(o *session.Op) bool { return sameRequest(o, op) })
	})
}

// Clears reports whether by is the op of a clearing that takes op away. A clearing deletes the texts and resets the state
// by ops of their own, which no simulated client writes.
func Clears(by, op *session.Op) bool {
	_, moves := op.Body.(session.Transition)
	if x, ok := by.Body.(session.Transition); ok {
		return moves && x.To == session.Initialized && by.Deps.Covers(op.Dot)
	}
	if x, ok := by.Body.(session.TextEdit); ok {
		edit, _ := op.Body.(session.TextEdit)
		return edit.Name == x.Name && len(ledger.ValuesOf(by)) == 0 && by.Deps.Covers(op.Dot)
	}
	_, removes := by.Body.(session.Remove)
	return removes && !moves && by.Deps.Covers(op.Dot)
}

// sameRequest reports whether two ops come from the same part of one request. Without a client's key, they are copies after a fork.
// The stamp alone does not tell that, because nodes whose clocks are behind give the same stamp to different writes.
func sameRequest(a, b *session.Op) bool {
	if a.ClientKey() != b.ClientKey() || a.KeyIndex != b.KeyIndex || a.Request != b.Request {
		return false
	}
	return a.ClientKey() != "" || a.Stamp == b.Stamp && a.Dot.Origin.Node() == b.Dot.Origin.Node() && slices.Equal(ledger.ValuesOf(a), ledger.ValuesOf(b))
}

// editsOneOf reports whether op edits a message that one of the ops has put, and had seen that put.
func editsOneOf(op *session.Op, ops []*session.Op) bool {
	edit, edits := op.Body.(session.Edit)
	return edits && slices.ContainsFunc(ops, func(put *session.Op) bool {
		return session.MessageID(put) == edit.Message && op.Deps.Covers(put.Dot)
	})
}

// Unexpired returns an op with content that a clearing has seen and no expiry has, or nil. An expiry among the lost ops counts too.
func Unexpired(log, lost []*session.Op) *session.Op {
	written := slices.Concat(log, lost)
	for _, op := range log {
		cleared := slices.ContainsFunc(log, func(by *session.Op) bool { return Clears(by, op) })
		expired := slices.ContainsFunc(written, func(by *session.Op) bool {
			_, expires := by.Body.(session.Expire)
			return expires && by.Deps.Covers(op.Dot)
		})
		if cleared && !expired && len(ledger.ValuesOf(op)) > 0 {
			return op
		}
	}
	return nil
}
