package merge

import (
	"slices"

	"github.com/causeway-sync/causeway/conflict"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/vclock"
)

// When a long branch arrives from a site that was cut off, a sort for each of its messages would take quadratic time. This
// file finds the place of a new message without a sort, in a session without a cycle of causes.
//
// It relies on one fact: all causes of the parent are listed before the parent, unless a client has placed the parent. It must
// not assume that whoever has seen a reply has also seen its parent. An author whose session had a hole has not.

// insert lists the message of the op, if it can tell that all other messages keep their order. line has the message already,
// without a wait, and listed is the listing of line.
func (r *causeReader) insert(line conflict.Timeline, listed []conflict.Segment, msg *announcement, parent uint64) (done bool, err error) {
	var above conflict.Causes
	if parent != 0 {
		if above, _, err = r.causesAt(parent); err != nil {
			return false, err
		}
	}
	known := above.Seen // covers only what is listed up to the parent
	if above.Placed {
		known = vclock.Vector{}
	}
	isNew := func(s session.StoredSaw) bool { return msg.Seen.Covers(s.Of) && !known.Covers(s.Of) }
	missesParent := func(s session.StoredSaw) bool { return parent == 0 || !s.Covers(&above) }
	if slices.ContainsFunc(msg.all, isNew) || slices.ContainsFunc(msg.awaiting, missesParent) {
		return false, nil
	}
	listed = conflict.SplitSegments(listed, []uint64{parent + 1, r.slot})
	behindParent := listed[indexOfSlot(listed, parent)+1:]
	cause, err := r.lastSeenIn(line, behindParent, msg.Seen, known)
	if err != nil {
		return false, err
	}
	switch {
	case len(msg.awaiting) > 0 && cause != 0:
		return false, nil
	case len(msg.awaiting) > 0:
		if done, err := r.insertBehindParent(line, behindParent, msg, parent); !done || err != nil {
			return false, err
		}
	case cause != 0 && hasLater(line, listed[:indexOfSlot(listed, cause)+1], r.slot):
		r.Head.Line.Waits = append(r.Head.Line.Waits, conflict.Wait{Slot: r.slot, Behind: cause})
	}
	if len(line.Waits)+len(r.Head.Line.Waits) > 0 {
		r.Head.Listing.Moved = r.slot
	}
	return true, nil
}

// insertBehindParent lists the message of the op directly behind its parent. It is for a branch that a client had announced: the
// new message has no later cause than its parent, and all that wait for the new message have waited for the parent too.
//
// That place is right unless another message could come first. Such a rival is earlier in the tree, and does not wait for
// the new message. It is a reply to the parent, or has a wait that ends at the parent or later.
func (r *causeReader) insertBehindParent(line conflict.Timeline, behindParent []conflict.Segment, msg *announcement, parent uint64) (done bool, _ error) {
	if slices.ContainsFunc(line.Runs, func(run conflict.Run) bool { return run.Parent == parent && run.From != r.slot }) {
		return false, nil
	}
	if len(line.Waits) == 0 {
		return true, nil
	}
	inTree, later := conflict.PositionsIn(line.Segments()), conflict.PositionsIn(behindParent)
	for _, w := range line.Waits {
		if later.Index(w.Slot) < 0 || inTree.Compare(w.Slot, r.slot) > 0 {
			continue
		}
		rival, _, err := r.causesAt(w.Slot)
		holds := func(s session.StoredSaw) bool { return rival.Seen.Covers(s.Of) }
		if err != nil || rival.Placed || !slices.ContainsFunc(msg.awaiting, holds) {
			return false, err
		}
	}
	if !slices.ContainsFunc(line.Waits, func(w conflict.Wait) bool { return w.Behind == parent }) {
		return true, nil
	}
	if err := r.Head.LoadLine(r.Tx, r.Op.Space, r.Op.Session); err != nil {
		return false, err
	}
	for i, w := range r.Head.Line.Waits {
		if w.Behind == parent {
			r.Head.Line.Waits[i].Behind = r.slot
		}
	}
	return true, nil
}

// lastSeenIn returns the slot of the last message in the segments that the op's author had seen, or 0. seen is what that author
// had seen. known must cover no put of a message in the segments.
func (r *causeReader) lastSeenIn(line conflict.Timeline, segments []conflict.Segment, seen, known vclock.Vector) (uint64, error) {
	retried, err := r.retriedSeenBeyond(seen, known)
	if err != nil {
		return 0, err
	}
	from, to, err := r.slotsSeenBeyond(seen, known)
	if err != nil {
		return 0, err
	}
	for _, seg := range slices.Backward(segments) {
		var last uint64
		for _, slot := range retried {
			if seg.Has(slot) {
				last = max(last, slot)
			}
		}
		for slot := min(seg.To, to); slot >= max(seg.From, from, last+1); slot-- {
			put, err := r.shownPutAt(line, slot)
			if err != nil || !put.IsZero() && seen.Covers(put) {
				return slot, err
			}
		}
		if last != 0 {
			return last, nil
		}
	}
	return 0, nil
}

// shownPutAt returns the put that the message at a slot shows, or zero if the slot has no message.
func (a *applier) shownPutAt(line conflict.Timeline, slot uint64) (vclock.Dot, error) {
	if run := line.RunOf(slot); run.From == slot {
		return run.Rank.Dot, nil
	}
	e, _, err := a.entryAt(slot)
	if err != nil || !e.Message {
		return vclock.Dot{}, err
	}
	return e.Shown, nil
}

// slotsSeenBeyond returns a range of slots, both ends included, that has every earlier op which seen covers and known does not.
// The ops of one origin lie in the log in the order of their numbers.
func (a *applier) slotsSeenBeyond(seen, known vclock.Vector) (from, to uint64, _ error) {
	from = a.slot
	for origin, seq := range seen.Beyond(known).All() {
		if origin == a.Op.Dot.Origin {
			seq = a.before.At(origin)
		}
		if seq <= known.At(origin) {
			continue
		}
		first, err := a.slotOf(vclock.Dot{Origin: origin, Seq: known.At(origin)})
		if err != nil {
			return 0, 0, err
		}
		last, err := a.slotOf(vclock.Dot{Origin: origin, Seq: seq})
		if err != nil {
			return 0, 0, err
		}
		if last == 0 {
			last = a.slot - 1
		}
		from, to = min(from, first+1), max(to, last)
	}
	return from, to, nil
}

// slotOf returns the slot of an earlier op of the session. It returns 0 if the op's record does not tell: the op may be lost,
// damaged, at the core only, or in another session.
func (a *applier) slotOf(dot vclock.Dot) (uint64, error) {
	if dot.Seq == 0 {
		return 0, nil
	}
	rec, _, err := session.RecordAt(a.Tx, a.Op.Space, dot)
	if err != nil || rec.Slot == 0 || rec.Slot >= a.slot {
		return 0, unlessDamage(err)
	}
	e, _, err := a.entryAt(rec.Slot)
	if err != nil || e.Dot != dot {
		return 0, err
	}
	return rec.Slot, nil
}

// retriedSeenBeyond returns the slots of the messages with several puts, of which seen covers one and known covers none.
func (a *applier) retriedSeenBeyond(seen, known vclock.Vector) (slots []uint64, _ error) {
	if !a.Head.PutAgain {
		return nil, nil
	}
	several, err := session.ScanNamed(a.Tx, a.Op.Space, a.Op.Session, session.RecPuts, session.DotsDecoder)
	if err != nil {
		return nil, err
	}
	for _, id := range session.SortedKeys(several) {
		if puts := several[id]; !slices.ContainsFunc(puts, seen.Covers) || slices.ContainsFunc(puts, known.Covers) {
			continue
		}
		at, _, err := session.LocateMessage(a.Tx, a.Op.Space, a.Op.Session, a.Head, id)
		if err != nil {
			return nil, err
		}
		slots = append(slots, at.Slot)
	}
	return slots, nil
}

// indexOfSlot returns the index of the segment that has a slot, or -1.
func indexOfSlot(segments []conflict.Segment, slot uint64) int {
	return slices.IndexFunc(segments, func(s conflict.Segment) bool { return s.Has(slot) })
}

// hasLater reports whether the segments have a message that the tree has behind the one at a slot.
func hasLater(line conflict.Timeline, segments []conflict.Segment, slot uint64) bool {
	inTree := conflict.PositionsIn(line.Segments())
	return slices.ContainsFunc(segments, func(s conflict.Segment) bool { return inTree.Compare(s.From, slot) > 0 })
}
