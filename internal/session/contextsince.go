package session

import (
	"errors"

	"github.com/causeway-sync/causeway/conflict"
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
// anything but those leaves and the deadline. Errors are as for [View].
func LeavesSince(r Reader, space, session string, since vclock.Vector, most int) (written []WrittenLeaf, ok bool, err error) {
	m, err := shownMeta(r, space, session)
	if err != nil || !m.vector.Includes(since) {
		return nil, false, err
	}
	dots, ok, err := lastOps(r, space, session, m, since, most)
	if err != nil || !ok {
		return nil, false, err
	}
	for _, dot := range dots {
		op, _, err := outlineAt(r, space, dot)
		if err != nil && !errors.Is(err, ErrHistoryAway) { // what was left out is a message
			return nil, false, err
		}
		x, sets := op.Body.(Set)
		if _, dates := op.Body.(Deadline); !sets && !dates || op.Key != "" { // a repeat can undo other writes
			return nil, false, nil
		}
		for _, l := range x.Leaves {
			reg, _, err := readNamed(r, namedKey(space, session, recRegister, l.Path), conflict.DecodeRegister)
			if err != nil {
				return nil, false, err
			}
			leaf := WrittenLeaf{Members: members(l.Path), By: dot.Origin}
			if v, held := reg.Shown(); held && !v.Deleted {
				leaf.Value = v.Data
			}
			written = append(written, leaf)
		}
	}
	return written, true, nil
}

// lastOps gives the ops that have arrived since the session had a version at this node; false if they are more than most.
func lastOps(r Reader, space, session string, m *meta, since vclock.Vector, most int) (dots []vclock.Dot, ok bool, err error) {
	for slot := m.slots; slot > 0 && len(dots) <= most; slot-- {
		e, _, err := entryOrRow(r, space, session, slot)
		if err != nil {
			return nil, false, err
		}
		if since.Covers(e.dot) {
			return dots, since.Merge(vclock.Of(dots...)).Includes(m.vector), nil
		}
		dots = append(dots, e.dot)
	}
	return nil, false, nil
}
