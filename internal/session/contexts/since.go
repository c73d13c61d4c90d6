package contexts

import (
	"errors"

	"github.com/causeway-sync/causeway/conflict"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/vclock"
)

// WrittenLeaf is a place in the context to which an op has written.
type WrittenLeaf struct {
	Members []string      // of its path
	By      vclock.Origin // of the op
	Value   []byte        // the value that wins at that path now; nil if a removal wins
}

// LeavesSince lists what the ops after a version have written to the context, so that a reader who knows that version
// need not read the whole context again. The session must have had that version at this node.
// ok is false if there are more ops than most, or if one of them may have changed
// anything but those leaves and the deadline. Errors are as for [views.View].
func LeavesSince(r session.Reader, space, sessionID string, since vclock.Vector, most int) (written []WrittenLeaf, ok bool, err error) {
	m, err := session.ShownHead(r, space, sessionID)
	if err != nil || !m.Vector.Includes(since) {
		return nil, false, err
	}
	if _, spares := m.SparingDeadline(); spares {
		return nil, false, nil
	}
	dots, ok, err := lastOps(r, space, sessionID, m, since, most)
	if err != nil || !ok {
		return nil, false, err
	}
	for _, dot := range dots {
		op, _, err := session.OutlineAt(r, space, dot)
		if err != nil && !errors.Is(err, session.ErrHistoryAway) { // what was left out is a message
			return nil, false, err
		}
		x, sets := op.Body.(session.Set)
		if _, dates := op.Body.(session.Deadline); !sets && !dates || op.Key != "" { // a repeat can undo other writes
			return nil, false, nil
		}
		for _, l := range x.Leaves {
			reg, _, err := session.ReadNamed(r, session.NamedKey(space, sessionID, session.RecRegister, l.Path), conflict.DecodeRegister)
			if err != nil {
				return nil, false, err
			}
			leaf := WrittenLeaf{Members: session.PointerMembers(l.Path), By: dot.Origin}
			if v, held := reg.Shown(); held && !v.Deleted {
				leaf.Value = v.Data
			}
			written = append(written, leaf)
		}
	}
	return written, true, nil
}

// lastOps returns the ops that have arrived since the session had a version at this node; false if they are more than most.
func lastOps(r session.Reader, space, sessionID string, m *session.Head, since vclock.Vector, most int) (dots []vclock.Dot, ok bool, err error) {
	for slot := m.Slots; slot > 0 && len(dots) <= most; slot-- {
		e, _, err := session.EntryOrRow(r, space, sessionID, slot)
		if err != nil {
			return nil, false, err
		}
		if since.Covers(e.Dot) {
			return dots, since.Merge(vclock.Of(dots...)).Includes(m.Vector), nil
		}
		dots = append(dots, e.Dot)
	}
	return nil, false, nil
}
