package conflict

import "slices"

// Older is the older part of a timeline, see [Timeline.Split], with an index of its tree. It does not change while messages
// are added to the recent part, so readers may keep and share it.
type Older struct {
	Timeline
	tree   forest
	order  []int // the runs, in the order of the tree; nil if they have a cycle
	way    []int // the runs that lead to the last message, from the root on
	depths []int // by run: its index in way, or -1
}

// IndexOlder indexes the older part of a timeline. It takes the time of sorting the runs.
func IndexOlder(t Timeline) Older {
	root := len(t.Runs)
	o := Older{Timeline: t, tree: t.replies(), depths: slices.Repeat([]int{-1}, root)}
	if slices.ContainsFunc(o.tree.of(root), func(run int) bool { return t.Runs[run].Parent != 0 }) {
		return Older{Timeline: t}
	}
	o.order = o.tree.below(root)
	for replies := o.tree.of(root); len(replies) > 0; {
		last := replies[len(replies)-1]
		o.depths[last] = len(o.way)
		o.way = append(o.way, last)
		replies = o.tree.of(last)
	}
	return o
}

// below returns the runs that follow from a run, in the order of the tree.
func (f forest) below(run int) (order []int) {
	for todo := []int{run}; len(todo) > 0; {
		next := todo[len(todo)-1]
		todo = todo[:len(todo)-1]
		order = append(order, next)
		for _, reply := range slices.Backward(f.of(next)) {
			todo = append(todo, reply)
		}
	}
	return order[1:]
}

// Ending is the end of a timeline: a run on the way to the last message, and all that follows from that run. Its segments
// end both the order of the tree and the listing, although their depths are not those of the whole tree.
//
// Each message that leads to the ending is listed after all other replies to its parent. So none of their authors had seen it,
// unless a client has chosen the place of that reply; see [Causes].Placed.
type Ending struct {
	Timeline
	Depth int // how many runs lead to the ending

	top    Run // from which the other runs follow
	older  *Older
	recent []Run
}

// Ending returns the longest ending within the recent part and enough of the tree's last older runs to make up the given
// number. last is [Timeline.Last] of the whole. The time depends on that number and on the waits, and not on the other runs.
//
// Ending returns nil if there is no such ending, or if the number covers all runs.
func (o *Older) Ending(recent Timeline, last uint64, runs int) *Ending {
	skipped := len(o.Runs) - max(runs-len(recent.Runs), 0)
	if skipped <= 0 || o.order == nil || len(recent.Waits) > 0 {
		return nil
	}
	near := Timeline{Runs: slices.Concat(o.runsAt(o.order[skipped:]), recent.Runs)} // it has all that follows from each of its runs
	top := near.topAbove(last)
	if top < 0 || near.Has(near.Runs[top].Parent) { // the latter is a cycle
		return nil
	}
	e := &Ending{top: near.Runs[top], older: o, recent: recent.Runs}
	e.Runs, e.Tip = near.runsAt(append(near.replies().below(top), top)), recent.Tip
	e.Depth = o.depthOf(e.top.Parent) + 1
	if slices.ContainsFunc(o.Waits, e.isDisturbedBy) {
		return nil
	}
	return e
}

// runsAt returns the runs with the given indexes, by slot.
func (t *Timeline) runsAt(indexes []int) []Run {
	runs := make([]Run, 0, len(indexes))
	for _, i := range slices.Sorted(slices.Values(indexes)) {
		runs = append(runs, t.Runs[i])
	}
	return runs
}

// depthOf returns the index in o.way of the run that a slot lies in, or -1.
func (o *Older) depthOf(slot uint64) int {
	i, ok := o.find(slot)
	if !ok || i < 0 {
		return -1
	}
	return o.depths[i]
}

// isDisturbedBy reports whether a wait may list a message within the ending, or behind a sibling that leads to the ending.
func (e *Ending) isDisturbedBy(w Wait) bool {
	if e.Has(w.Slot) || e.Has(w.Behind) || !e.older.Has(w.Slot) {
		return true
	}
	run := e.older.RunOf(w.Slot)
	return run.From == w.Slot && e.RunsFrom(w.Slot) == 0 && (run.Parent == 0 || e.RunsFrom(run.Parent) > 0)
}

// RunsFrom returns how many runs lead from the message at a slot to the ending, with the message's own run. It returns 0 if
// the message is in the ending, or does not lead to it.
func (e *Ending) RunsFrom(slot uint64) int {
	depth := e.older.depthOf(slot)
	if depth < 0 {
		return 0
	}
	return max(e.Depth-depth, 0)
}

// Way returns one of the runs that lead to the ending, counted from the root. At e.Depth it returns the ending's first run.
func (e *Ending) Way(depth int) Run {
	if depth == e.Depth {
		return e.top
	}
	return e.older.Runs[e.older.way[depth]]
}

// Beside returns the other runs that have the parent of [Ending.Way].
func (e *Ending) Beside(depth int) []Run {
	way := e.Way(depth)
	parent := len(e.older.Runs)
	if depth > 0 {
		parent = e.older.way[depth-1]
	}
	runs := append(e.older.runsAt(e.older.tree.of(parent)), e.recent...)
	return slices.DeleteFunc(runs, func(run Run) bool { return run.Parent != way.Parent || run.From == way.From })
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
