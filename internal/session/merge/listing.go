package merge

import (
	"slices"

	"github.com/causeway-sync/causeway/conflict"
	"github.com/causeway-sync/causeway/internal/session"
)

// This file keeps the listing of a session of the order turns: no message stands before one that its author had seen. The
// rule is in package conflict. The result is stored as the waits of the timeline, and must be what a sort of all messages
// gives, in whatever order the ops came.
//
// A sort reads each message that it places. So an op takes the first of these ways that fits:
//
//  1. A new message is the last one of the tree, and no other message has to wait for it. It is listed last, and nothing
//     is read. Every ordinary append ends here.
//  2. A new message leaves the order of all others as it is. It is inserted: see insert.go.
//  3. The listing is sorted again, behind the beginning that the op cannot change: see [applier.sortFrom].

// Relist computes the listing of a stored session from its messages, and returns how many it may have read.
func Relist(tx session.Tx, space, id string) (messages int, _ error) {
	m, err := session.HeadAt(tx, space, id)
	if err != nil || m == nil || m.Gone() || !m.HasSeveralRuns() && !mayHaveCycle(m) {
		return 0, err
	}
	a := applier{Tx: tx, Head: m, Op: &session.Op{Space: space, Session: id}}
	before := m.Listing
	if err := a.sortAll(); err != nil || m.Listing == before && len(m.Line.Waits) == 0 && before.Moved == 0 {
		return int(m.Messages), err
	}
	if err := putRuns(tx, space, id, m); err != nil {
		return 0, err
	}
	return int(m.Messages), session.PutHead(tx, space, id, m)
}

// setListingStep sets the step that updates the listing once the op has its entry in the log. If a step is set already, a
// sort of all messages replaces both.
func (a *applier) setListingStep(step func() error) {
	if a.list != nil {
		step = a.sortAll
	}
	a.list = step
}

// noteSaw stores a [session.Saw]. One about an earlier op can move messages that are here.
func (a *applier) noteSaw(x session.Saw) error {
	s := session.StoredSaw{Op: a.Op.Dot, From: a.slot, Of: a.Op.Dot, Version: x.Version}
	if x.Earlier {
		s.Before = a.Op.Stamp
	}
	if !x.Of.IsZero() {
		s.Of, s.From = x.Of, 1
		a.setListingStep(a.sortAll)
	}
	a.Head.Listing.HasSaw = true
	return s.Put(a.Tx, a.Op.Space, a.Op.Session)
}

// announcement is a message, with what the [session.Saw] ops of its session say about it.
type announcement struct {
	conflict.Causes
	all      []session.StoredSaw // of the session
	awaiting []session.StoredSaw // those whose client had seen the message, so that other messages may wait for it
}

// announcementAt reads the message at a slot, and the [session.Saw] ops.
func (r *causeReader) announcementAt(slot uint64) (msg announcement, err error) {
	if msg.Causes, _, err = r.causesAt(slot); err != nil {
		return msg, err
	}
	if msg.all, err = r.source().Saws(); err != nil {
		return msg, err
	}
	for _, s := range msg.all {
		if s.Covers(&msg.Causes) || s.Contests(&msg.Causes) {
			msg.awaiting = append(msg.awaiting, s)
		}
	}
	return msg, nil
}

// firstAffected returns the lowest slot of the message, which is at the given slot, and of all that may wait for it.
func (msg *announcement) firstAffected(slot uint64) uint64 {
	for i := range msg.awaiting {
		slot = min(slot, msg.awaiting[i].From)
	}
	return slot
}

// listNew lists the message of the op, which replies to the one at parent.
func (a *applier) listNew(parent uint64) error {
	m := a.Head
	last, err := m.LastSlot(a.Tx, a.Op.Space, a.Op.Session)
	if err != nil {
		return err
	}
	if last == a.slot && (!m.Listing.HasSaw && !m.Listing.Cyclic || a.Op.Deps.Includes(a.before)) {
		return nil
	}
	r := a.causeReader()
	msg, err := r.announcementAt(a.slot)
	if err != nil || last == a.slot && len(msg.awaiting) == 0 && !m.Listing.Cyclic {
		return err
	}
	line, err := m.WholeLine(a.Tx, a.Op.Space, a.Op.Session)
	if err != nil {
		return err
	}
	if m.Listing.Cyclic {
		return a.sortBehindLastIn(line.SettledEnds(msg.firstAffected(a.slot)))
	}
	listed := line.Listed()
	if inserted, err := r.insert(line, listed, &msg, parent); inserted || err != nil {
		return err
	}
	return a.sortFrom(listed, msg.firstAffected(a.slot))
}

// listAgain returns the step that updates the listing when the op puts the message at a slot again. It is called before the
// message moves in the tree.
func (a *applier) listAgain(slot uint64) (func() error, error) {
	line, err := a.Head.WholeLine(a.Tx, a.Op.Space, a.Op.Session)
	listed := line.Listed()
	return func() error {
		msg, err := a.causeReader().announcementAt(slot)
		if err != nil {
			return err
		}
		return a.sortFrom(listed, msg.firstAffected(slot))
	}, err
}

// listRows lists the messages of a stub, which begin at a slot. Their author had seen no more than the author of the message
// before them. So a chain of rows waits only for that message, unless the session has hearsay.
func (a *applier) listRows(firstRow uint64, roots bool) error {
	m := a.Head
	if !m.Listing.HasSaw && !m.Listing.Cyclic && !roots {
		return nil
	}
	line, err := m.WholeLine(a.Tx, a.Op.Space, a.Op.Session)
	if err != nil || !m.Listing.HasSaw && !m.Listing.Cyclic && len(line.Waits) == 0 {
		return err
	}
	first, err := a.causeReader().announcementAt(firstRow) // no Saw covers a later row without the first one
	if err != nil {
		return err
	}
	return a.sortFrom(line.Listed(), first.firstAffected(firstRow))
}

// listSurvivors updates the listing after messages were cut out of the timeline. old is the timeline before the cut, and
// firstCut is the lowest slot that was cut.
func (a *applier) listSurvivors(old conflict.Timeline, firstCut uint64) error {
	was := conflict.PositionsIn(old.Segments())
	byOldOrder := func(x, y conflict.Segment) int { return was.Compare(x.From, y.From) }
	if len(old.Waits) == 0 && !a.Head.Listing.Cyclic && slices.IsSortedFunc(a.Head.Line.Segments(), byOldOrder) {
		return nil // the tree was the listing, and fewer messages have fewer causes
	}
	return a.sortFrom(old.Listed(), firstCut)
}
