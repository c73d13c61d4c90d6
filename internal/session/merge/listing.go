package merge

import (
	"cmp"
	"slices"

	"github.com/causeway-sync/causeway/conflict"
	"github.com/causeway-sync/causeway/internal/session"
)

// This file keeps the listing of a session of the order turns: no message stands before one that its author had seen. The
// rule is in package conflict. The result is stored as the waits of the timeline, and depends only on the applied ops.
//
// A new message does not change the order of the others, unless a [session.Saw] has announced it. So there are three ways:
//
//   - The last message of the tree is listed last. An ordinary append ends here, and reads nothing.
//   - Any other new message waits for the last one that its author had seen; see [applier.listNew].
//   - If messages may have moved, the listing is sorted again from the first place that can differ; see [applier.sortBehind].

// Relist computes the listing of a stored session from its messages, and returns how many it may have read.
func Relist(tx session.Tx, space, id string) (messages int, _ error) {
	m, err := session.HeadAt(tx, space, id)
	if err != nil || m == nil || m.Gone() || !m.HasSeveralRuns() {
		return 0, err
	}
	a := applier{Tx: tx, Head: m, Op: &session.Op{Space: space, Session: id}}
	before := m.Listing
	if err := a.sortBehind(nil); err != nil || m.Listing == before && len(m.Line.Waits) == 0 {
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

func (a *applier) sortAll() error { return a.sortBehind(nil) }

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

// listNew lists the message of the op, which replies to the one at parent. tail is the slot of the message that came before it.
func (a *applier) listNew(parent, tail uint64) error {
	m := a.Head
	last, err := m.LastSlot(a.Tx, a.Op.Space, a.Op.Session)
	if err != nil {
		return err
	}
	if last == a.slot && (!m.Listing.HasSaw && !m.Listing.Cyclic || a.Op.Deps.Includes(a.before)) {
		return nil
	}
	if m.Listing.Cyclic {
		return a.sortAll()
	}
	r := a.causeReader()
	msg, _, err := r.causesAt(a.slot)
	if err != nil {
		return err
	}
	heard, err := r.hearsayOn(&msg, parent)
	if err != nil || last == a.slot && heard.awaitedFrom == 0 {
		return err
	}
	line, err := m.WholeLine(a.Tx, a.Op.Space, a.Op.Session)
	if err != nil {
		return err
	}
	if len(line.Waits) > 0 {
		m.Listing.Moved = a.slot
	}
	listed := conflict.SplitSegments(line.Listed(), []uint64{parent + 1, a.slot})
	if heard.isNew {
		return a.sortBehind(listingBefore(listingThrough(listed, parent), cmp.Or(heard.awaitedFrom, a.slot)))
	}
	behind, err := r.lastSeen(line, listed, &msg, parent)
	if err != nil {
		return err
	}
	if heard.awaitedFrom != 0 {
		follows, err := a.directlyFollows(parent, tail)
		if err != nil {
			return err
		}
		if !follows || behind != parent || !heard.likeParent {
			return a.sortBehind(listingBefore(listingThrough(listed, behind), heard.awaitedFrom))
		}
		return a.moveWaits(line, parent)
	}
	if behind != parent && hasLater(line, listingThrough(listed, behind), a.slot) {
		m.Line.Waits = append(m.Line.Waits, conflict.Wait{Slot: a.slot, Behind: behind})
		m.Listing.Moved = a.slot
	}
	return nil
}

// hearsayEffect is what the [session.Saw] ops of a session say about a new message.
type hearsayEffect struct {
	isNew       bool   // one holds for the message, and not for its parent
	awaitedFrom uint64 // messages from this slot on may have to stand behind it; 0: none
	likeParent  bool   // the same ones announce the message and its parent, which has one put
}

func (r *causeReader) hearsayOn(msg *conflict.Causes, parent uint64) (h hearsayEffect, _ error) {
	saws, err := r.source().Saws()
	if err != nil || len(saws) == 0 {
		return h, err
	}
	var above conflict.Causes
	if parent != 0 {
		if above, _, err = r.causesAt(parent); err != nil {
			return h, err
		}
	}
	h.likeParent = len(above.Puts) == 1
	for i := range saws {
		s := &saws[i]
		h.isNew = h.isNew || msg.Seen.Covers(s.Of) && (above.Placed || !above.Seen.Covers(s.Of))
		h.likeParent = h.likeParent && s.Covers(msg) == s.Covers(&above)
		if s.Covers(msg) {
			h.awaitedFrom = min(cmp.Or(h.awaitedFrom, s.From), s.From)
		}
	}
	return h, nil
}

// directlyFollows reports whether no put has come between the message at parent and that of the op. Then no other author had
// seen the parent, except by hearsay.
func (a *applier) directlyFollows(parent, tail uint64) (bool, error) {
	if parent != tail || parent == 0 {
		return false, nil
	}
	for slot := parent + 1; slot < a.slot && a.Head.PutAgain; slot++ {
		if e, _, err := a.entryAt(slot); e.Again || err != nil {
			return false, err
		}
	}
	return true, nil
}

// moveWaits lets the messages that waited for parent wait for its reply, the message of the op. So a branch that a
// [session.Saw] has announced arrives without a sort for each of its messages.
func (a *applier) moveWaits(line conflict.Timeline, parent uint64) error {
	m := a.Head
	waitsForParent := func(w conflict.Wait) bool { return w.Behind == parent }
	if !slices.ContainsFunc(line.Waits, waitsForParent) {
		return nil
	}
	if err := m.LoadLine(a.Tx, a.Op.Space, a.Op.Session); err != nil {
		return err
	}
	for i, w := range m.Line.Waits {
		if waitsForParent(w) {
			m.Line.Waits[i].Behind = a.slot
		}
	}
	return nil
}

// lastSeen returns the slot of the last listed message that the op's node had seen. It returns parent if no such
// message is listed behind the parent. In listed, the parent must end a segment, and the op's message must be a segment
// of its own.
func (r *causeReader) lastSeen(line conflict.Timeline, listed []conflict.Segment, msg *conflict.Causes, parent uint64) (uint64, error) {
	byOthers, err := r.seenByOtherPuts(msg.Seen)
	if err != nil {
		return 0, err
	}
	for _, seg := range slices.Backward(listed[len(listingThrough(listed, parent)):]) {
		if seg.From == r.slot {
			continue
		}
		if !slices.ContainsFunc(byOthers, seg.Has) {
			unseen, err := r.sawNoneOf(line, seg, msg)
			if err != nil {
				return 0, err
			}
			if unseen {
				continue
			}
		}
		for slot := seg.To; slot >= seg.From; slot-- {
			e, _, err := r.entryAt(slot)
			if err != nil || e.Message && (msg.Seen.Covers(e.Shown) || slices.Contains(byOthers, slot)) {
				return slot, err
			}
		}
	}
	return parent, nil
}

// sawNoneOf reports whether the first message of a segment proves that the author of msg had seen none of the segment. The
// author of a reply had seen its parent, unless an order has made it a reply or the session lacks causes.
func (a *applier) sawNoneOf(line conflict.Timeline, seg conflict.Segment, msg *conflict.Causes) (bool, error) {
	if a.Head.HasHoles {
		return false, nil
	}
	if run := line.RunOf(seg.From); run.From == seg.From && len(a.Head.Removals.Orders) == 0 {
		return !msg.Seen.Covers(run.Rank.Dot), nil
	}
	for slot := seg.From; slot <= seg.To; slot++ {
		if e, _, err := a.entryAt(slot); e.Message || err != nil {
			return e.Place == 0 && !msg.Seen.Covers(e.Shown), err
		}
	}
	return true, nil
}

// listAgain returns the step that updates the listing when the op puts the message at a slot again, under parent. It is
// called before the message moves. shown says that the op's put is shown from now on.
func (a *applier) listAgain(slot, parent uint64, shown bool) (func() error, error) {
	if a.Head.Listing.Cyclic {
		return a.sortAll, nil
	}
	line, err := a.Head.WholeLine(a.Tx, a.Op.Space, a.Op.Session)
	line.Runs = slices.Clone(line.Runs)
	return func() error {
		from, err := a.firstMovedByRepeat(slot, shown)
		if err != nil || from == 0 {
			return err
		}
		settled := line.Listed()
		if shown {
			settled = listingThrough(conflict.SplitSegments(settled, []uint64{parent + 1}), parent)
		}
		return a.sortBehind(listingBefore(settled, from))
	}, err
}

// firstMovedByRepeat returns the first slot whose message may move because the one at slot was put again, or 0 if none does.
func (a *applier) firstMovedByRepeat(slot uint64, shown bool) (from uint64, _ error) {
	if shown {
		from = slot
	}
	saws, err := a.source().Saws()
	if err != nil || len(saws) == 0 {
		return from, err
	}
	msg, _, err := a.causeReader().causesAt(slot)
	for i := 0; i < len(saws) && err == nil; i++ {
		s := &saws[i]
		if shown && slot < s.From && msg.Seen.Covers(s.Of) {
			s.From = slot
			err = s.Put(a.Tx, a.Op.Space, a.Op.Session)
		}
		switch {
		case shown && (!s.Before.IsZero() || slices.ContainsFunc(msg.Puts, s.Version.Covers)):
			from = 1 // a message that waited for this one may now stand earlier
		case s.Version.Covers(a.Op.Dot):
			from = min(cmp.Or(from, slot), s.From)
		}
	}
	return from, err
}

// listRows lists the messages of a stub, which follow the one at tail. They stand where the tree has them, unless the session
// has hearsay, or they are roots among messages that wait.
func (a *applier) listRows(tail, firstRow uint64, roots bool) error {
	m := a.Head
	if !m.Listing.HasSaw && !m.Listing.Cyclic && !roots {
		return nil
	}
	line, err := m.WholeLine(a.Tx, a.Op.Space, a.Op.Session)
	if err != nil || !m.Listing.HasSaw && len(line.Waits) == 0 {
		return err
	}
	if m.Listing.Cyclic {
		return a.sortAll()
	}
	first, _, err := a.causeReader().causesAt(firstRow)
	if err != nil {
		return err
	}
	saws, err := a.source().Saws()
	from := tail + 1
	for i := range saws {
		if saws[i].Covers(&first) { // it covers no later row without the first one
			from = min(from, saws[i].From)
		}
	}
	if err != nil || from > tail && line.Last() == m.Slots && !roots {
		return err
	}
	return a.sortBehind(listingBefore(line.Listed(), from))
}

// listSurvivors updates the listing after messages were cut out of the timeline. old is the timeline before the cut.
func (a *applier) listSurvivors(old conflict.Timeline) error {
	was := conflict.PositionsIn(old.Segments())
	inOldOrder := slices.IsSortedFunc(a.Head.Line.Segments(), func(x, y conflict.Segment) int { return was.Compare(x.From, y.From) })
	if inOldOrder && len(old.Waits) == 0 && !a.Head.Listing.Cyclic {
		return nil
	}
	return a.sortAll()
}

// sortBehind sorts all messages again that are not in settled. settled is a beginning of the listing, and stays as it
// is.
func (a *applier) sortBehind(settled []conflict.Segment) error {
	m := a.Head
	if err := m.LoadLine(a.Tx, a.Op.Space, a.Op.Session); err != nil {
		return err
	}
	tree, inSettled := m.Line.Segments(), conflict.PositionsIn(settled)
	waited := len(m.Line.Waits) > 0
	m.Line.Waits = without(m.Line.Waits, func(w conflict.Wait) bool { return inSettled.Index(w.Slot) < 0 })
	m.Listing.Cyclic = false
	forks := slices.ContainsFunc(tree, func(s conflict.Segment) bool { return s.Depth > 0 })
	if m.Order() == session.Turns && (forks || m.PutAgain) { // a chain has one order, but may have a cycle
		if err := a.addWaits(tree, settled); err != nil {
			return err
		}
	}
	if waited || len(m.Line.Waits) > 0 {
		m.Listing.Moved = m.Slots
	}
	return nil
}

// addWaits sorts the messages of the tree that are not in settled. Each one that the tree would list earlier then waits for the
// message before it.
func (a *applier) addWaits(tree, settled []conflict.Segment) error {
	m, inTree := a.Head, conflict.PositionsIn(tree)
	settled = conflict.SplitSegments(settled, startsOf(tree))
	rest, err := a.readUnsorted(tree, settled)
	if err != nil {
		return err
	}
	saws, err := a.source().Saws()
	if err != nil {
		return err
	}
	hearsay := make([]conflict.Hearsay, len(saws))
	for i := range saws {
		hearsay[i] = saws[i].Hearsay
	}
	previous, err := a.lastMessageIn(settled)
	if err != nil {
		return err
	}
	furthest := previous // in the tree, of all that is listed
	for _, seg := range settled {
		if inTree.Compare(seg.From, furthest) > 0 {
			furthest = seg.From
		}
	}
	var order []int
	order, m.Listing.Cyclic = conflict.SortByCauses(rest.causes, hearsay)
	for _, i := range order {
		slot := rest.slots[i]
		if inTree.Compare(slot, furthest) > 0 {
			furthest = slot
		} else if rest.parents[i] != previous {
			m.Line.Waits = append(m.Line.Waits, conflict.Wait{Slot: slot, Behind: previous})
		}
		previous = slot
	}
	slices.SortFunc(m.Line.Waits, func(x, y conflict.Wait) int { return cmp.Compare(x.Slot, y.Slot) })
	return nil
}

// unsorted is the messages that a sort has to place, in the order of the tree.
type unsorted struct {
	causes  []conflict.Causes
	slots   []uint64
	parents []uint64 // slots; 0 at the root, and below a settled part of the same run
}

// readUnsorted reads the messages of the tree that are not in settled. No segment of settled spans two runs.
func (a *applier) readUnsorted(tree, settled []conflict.Segment) (rest unsorted, _ error) {
	line, r := a.Head.Line, a.causeReader()
	settledTo := map[uint64]uint64{} // by the first slot of a run
	inTree := conflict.PositionsIn(tree)
	for _, seg := range settled {
		if i := inTree.Index(seg.From); i >= 0 {
			settledTo[tree[i].From] = seg.To
		}
	}
	index := map[uint64]int{} // by the last slot of a run
	for _, seg := range tree {
		parentSlot := line.RunOf(seg.From).Parent
		parent, known := index[parentSlot]
		if !known {
			parent = -1
		}
		from := seg.From
		if to, begun := settledTo[seg.From]; begun {
			from, parentSlot = to+1, 0
		}
		for slot := from; slot <= seg.To; slot++ {
			c, ok, err := r.causesAt(slot)
			if err != nil {
				return rest, err
			}
			if !ok {
				continue
			}
			c.Parent = parent
			rest.causes, rest.slots, rest.parents = append(rest.causes, c), append(rest.slots, slot), append(rest.parents, parentSlot)
			parent, parentSlot = len(rest.causes)-1, slot
		}
		index[seg.To] = parent
	}
	return rest, nil
}

// lastMessageIn returns the slot of the last message in the segments, or 0.
func (a *applier) lastMessageIn(segments []conflict.Segment) (uint64, error) {
	for _, seg := range slices.Backward(segments) {
		for slot := seg.To; slot >= seg.From; slot-- {
			if e, _, err := a.entryAt(slot); e.Message || err != nil {
				return slot, err
			}
		}
	}
	return 0, nil
}

func startsOf(segments []conflict.Segment) []uint64 {
	starts := make([]uint64, len(segments))
	for i, seg := range segments {
		starts[i] = seg.From
	}
	return starts
}

// listingThrough returns the listing as far as the message at a slot. Slot 0 gives nothing.
func listingThrough(listed []conflict.Segment, slot uint64) []conflict.Segment {
	i := slices.IndexFunc(listed, func(s conflict.Segment) bool { return s.Has(slot) })
	part := slices.Clone(listed[:i+1])
	if i >= 0 {
		part[i].To = slot
	}
	return part
}

// listingBefore returns the longest beginning of the listing that has only slots below the given one.
func listingBefore(listed []conflict.Segment, slot uint64) []conflict.Segment {
	i := slices.IndexFunc(listed, func(s conflict.Segment) bool { return s.To >= slot })
	switch {
	case i < 0:
		return listed
	case listed[i].From < slot:
		return listingThrough(listed, slot-1)
	}
	return listed[:i]
}

// hasLater reports whether the segments have a message that the tree has behind the one at a slot.
func hasLater(line conflict.Timeline, segments []conflict.Segment, slot uint64) bool {
	inTree := conflict.PositionsIn(line.Segments())
	return slices.ContainsFunc(segments, func(s conflict.Segment) bool { return inTree.Compare(s.To, slot) > 0 })
}
