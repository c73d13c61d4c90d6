package merge

import (
	"cmp"
	"slices"

	"github.com/causeway-sync/causeway/conflict"
	"github.com/causeway-sync/causeway/internal/session"
)

// This file sorts the end of a listing from the messages, and stores the result as waits.

func (a *applier) sortAll() error { return a.sortBehind(0) }

// sortFrom sorts the listing after a change. listed is the listing before the change. No message below the slot
// firstAffected may have moved in the tree, or have got another cause.
//
// When a message moves or goes, a cycle of causes anywhere in the session may have to be broken in another way. So all messages
// are sorted if there is a cycle.
func (a *applier) sortFrom(listed []conflict.Segment, firstAffected uint64) error {
	m := a.Head
	if m.Listing.Cyclic {
		return a.sortAll()
	}
	if err := m.LoadLine(a.Tx, a.Op.Space, a.Op.Session); err != nil {
		return err
	}
	return a.sortBehind(m.Line.LastSettled(listed, firstAffected))
}

// sortBehindLastIn is [applier.sortBehind] for the last message in some segments. It sorts all messages if the segments have none.
func (a *applier) sortBehindLastIn(segments []conflict.Segment) error {
	for _, seg := range slices.Backward(segments) {
		for slot := seg.To; slot >= seg.From; slot-- {
			e, _, err := a.entryAt(slot)
			if err != nil {
				return err
			}
			if e.Message {
				return a.sortBehind(slot)
			}
		}
	}
	return a.sortAll()
}

// mayHaveCycle reports whether the causes of a session's messages can contradict each other.
func mayHaveCycle(m *session.Head) bool { return m.PutAgain || m.Listing.HasSaw }

// sortBehind sorts the messages that the tree has behind a slot, or all messages for 0. The messages up to that slot must
// also be the first ones of the listing.
func (a *applier) sortBehind(settled uint64) error {
	m := a.Head
	if err := m.LoadLine(a.Tx, a.Op.Space, a.Op.Session); err != nil {
		return err
	}
	tree := m.Line.Segments()
	inTree := conflict.PositionsIn(tree)
	waited := len(m.Line.Waits) > 0
	m.Line.Waits = without(m.Line.Waits, func(w conflict.Wait) bool {
		return inTree.Index(w.Slot) < 0 || inTree.Compare(w.Slot, settled) > 0
	})
	m.Listing.Cyclic = m.Listing.Cyclic && settled != 0
	// A chain has only one order. But a later branch must know whether the chain has a cycle.
	forks := slices.ContainsFunc(tree, func(s conflict.Segment) bool { return s.Depth > 0 })
	if m.Order() == session.Turns && (forks || mayHaveCycle(m)) {
		if i := inTree.Index(settled); i >= 0 {
			tree = tree[i:]
			tree[0].From = settled + 1
		}
		if err := a.addWaits(tree); err != nil {
			return err
		}
	}
	if waited || len(m.Line.Waits) > 0 {
		m.Listing.Moved = m.Slots
	}
	return nil
}

// addWaits sorts the messages in an end of the tree. Each message that the tree would list earlier then waits for the message
// before it.
func (a *applier) addWaits(end []conflict.Segment) error {
	m := a.Head
	messages, slots, err := a.readCauses(end)
	if err != nil {
		return err
	}
	hearsay, err := a.readHearsay(messages, slots)
	if err != nil {
		return err
	}
	order, cyclic := conflict.SortByCauses(messages, hearsay)
	m.Listing.Cyclic = m.Listing.Cyclic || cyclic
	furthest := -1 // in the tree, of all that is listed
	for at, i := range order {
		if i > furthest {
			furthest = i
		} else if previous := order[at-1]; messages[i].Parent != previous {
			m.Line.Waits = append(m.Line.Waits, conflict.Wait{Slot: slots[i], Behind: slots[previous]})
		}
	}
	slices.SortFunc(m.Line.Waits, func(x, y conflict.Wait) int { return cmp.Compare(x.Slot, y.Slot) })
	return nil
}

// readCauses reads the messages in an end of the tree, and returns them with their slots in the order of the tree.
func (a *applier) readCauses(end []conflict.Segment) (messages []conflict.Causes, slots []uint64, _ error) {
	r := a.causeReader()
	lastOfRun := map[uint64]int{} // the index of a message, by its slot
	for _, seg := range end {
		if seg.From > seg.To {
			continue
		}
		parent, read := lastOfRun[a.Head.Line.RunOf(seg.From).Parent]
		if !read {
			parent = -1
		}
		for slot := seg.From; slot <= seg.To; slot++ {
			c, isMessage, err := r.causesAt(slot)
			if err != nil {
				return nil, nil, err
			}
			if isMessage {
				c.Parent, parent = parent, len(messages)
				messages, slots = append(messages, c), append(slots, slot)
			}
		}
		lastOfRun[seg.To] = parent
	}
	return messages, slots, nil
}

// readHearsay returns what the session's [session.Saw] ops say.
//
// A retried message keeps the slot of the put that came first, although it may show a put that followed a Saw. The Saw then
// holds for a message in an earlier slot than its own. Each change of the shown put leads to a sort of that message, so
// readHearsay corrects [session.StoredSaw].From for the messages that are being sorted.
func (a *applier) readHearsay(messages []conflict.Causes, slots []uint64) ([]conflict.Hearsay, error) {
	saws, err := a.source().Saws()
	if err != nil {
		return nil, err
	}
	hearsay := make([]conflict.Hearsay, len(saws))
	for k, s := range saws {
		hearsay[k] = s.Hearsay
		for i := 0; i < len(slots) && a.Head.PutAgain; i++ {
			if slots[i] < s.From && messages[i].Seen.Covers(s.Of) {
				s.From = slots[i]
			}
		}
		if s.From == saws[k].From {
			continue
		}
		if err := s.Put(a.Tx, a.Op.Space, a.Op.Session); err != nil {
			return nil, err
		}
	}
	return hearsay, nil
}
