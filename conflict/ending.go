package conflict

import "slices"

// Older is the older part of a timeline, see [Timeline.Split], with an index of which runs follow from which. It does not
// change while messages are added to the recent part, so readers may keep and share it.
type Older struct {
	Timeline
	spans []span // by run; nil if a run precedes its parent
}

// span is a range of numbers. A run's span contains the spans of all runs that follow from it, and overlaps no other.
type span struct{ from, size int32 }

// IndexOlder indexes the older part of a timeline, in linear time.
func IndexOlder(t Timeline) Older {
	if precedesParent(t.Runs) {
		return Older{Timeline: t}
	}
	parents, root := t.parents(), len(t.Runs)
	spans, taken := make([]span, root+1), make([]int32, root+1)
	for i, parent := range slices.Backward(parents) {
		spans[i].size++
		spans[parent].size += spans[i].size
	}
	for i, parent := range parents {
		spans[i].from = spans[parent].from + 1 + taken[parent]
		taken[parent] += spans[i].size
	}
	return Older{t, spans[:root]}
}

func precedesParent(runs []Run) bool {
	return slices.ContainsFunc(runs, func(run Run) bool { return run.Parent >= run.From })
}

// Ending is the end of a timeline: a run on the way to the last message, and all that follows from that run. Its segments
// end both the order of the tree and the listing, although their depths are not those of the whole tree.
//
// Each message that leads to the ending is listed after all other replies to its parent. So none of their authors had seen it.
type Ending struct {
	Timeline
	older *Older
}

// Ending returns the longest ending within the recent part and enough older runs to make up the given number. last is
// [Timeline.Last] of the whole. The time depends on that number and on the waits, and not on the other runs.
//
// ok is false if there is no such ending, or if the number covers all runs.
func (o *Older) Ending(recent Timeline, last uint64, runs int) (_ Ending, ok bool) {
	skipped := len(o.Runs) - max(runs-len(recent.Runs), 0)
	if skipped <= 0 || o.spans == nil || len(recent.Waits) > 0 || precedesParent(recent.Runs) {
		return Ending{}, false
	}
	near := Timeline{Runs: slices.Concat(o.Runs[skipped:], recent.Runs)}
	top := near.topAbove(last)
	if top < 0 {
		return Ending{}, false
	}
	e := Ending{Timeline{Runs: append(make([]Run, 0, len(near.Runs)-top), near.Runs[top]), Tip: recent.Tip}, o}
	for _, run := range near.Runs[top+1:] {
		if e.Has(run.Parent) {
			e.Runs = append(e.Runs, run)
		}
	}
	return e, !slices.ContainsFunc(o.Waits, e.isDisturbedBy)
}

// isDisturbedBy reports whether a wait may list a message within the ending, or behind a sibling that leads to the ending.
func (e *Ending) isDisturbedBy(w Wait) bool {
	if max(w.Slot, w.Behind) >= e.Runs[0].From {
		return true
	}
	i, ok := e.older.find(w.Slot)
	if !ok || i < 0 {
		return true
	}
	run := e.older.Runs[i]
	return run.From == w.Slot && !e.FollowsFrom(w.Slot) && e.FollowsFrom(run.Parent)
}

// FollowsFrom reports whether the message at a slot leads to the ending, and is not in it. That holds for the root, slot 0.
// Such messages stand in the order of their slots.
func (e *Ending) FollowsFrom(slot uint64) bool {
	above, ok := e.older.find(slot)
	parent, _ := e.older.find(e.Runs[0].Parent)
	if !ok || above < 0 || parent < 0 {
		return slot == 0
	}
	outer, inner := e.older.spans[above], e.older.spans[parent]
	return outer.from <= inner.from && inner.from < outer.from+outer.size
}

// Has reports whether a slot lies in a run.
func (t Timeline) Has(slot uint64) bool {
	i, ok := t.find(slot)
	return ok && i >= 0
}

// topAbove returns the index of the first run on the way to a slot, or -1 if the slot lies in no run.
func (t *Timeline) topAbove(slot uint64) int {
	at, ok := t.find(slot)
	if !ok || at < 0 {
		return -1
	}
	parents := t.parents()
	for parents[at] != len(t.Runs) {
		at = parents[at]
	}
	return at
}

// LastAfterReply returns [Timeline.Last] of a whole timeline, after a message was added as a reply to one in its recent part t.
// last is what it was before.
func (t Timeline) LastAfterReply(last uint64) uint64 {
	top := t.topAbove(last)
	if top < 0 { // no older message follows from a recent one
		return last
	}
	return t.lastBelow(top)
}
