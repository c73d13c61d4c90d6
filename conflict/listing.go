package conflict

import (
	"cmp"
	"slices"
	"sort"
)

// The order of the tree can put a message before one that its author had seen: with named parents, after a removal, or when
// a client comes from another node. So people read the listing, which has one rule:
//
//	The next message is the first one of the tree whose parent is listed, and all that its author had seen.
//
// That is the order of the tree wherever the tree respects causality. [SortByCauses] applies the rule to messages. A
// [Timeline] keeps the result as waits, from which [Timeline.Listed] gives the order without a look at any message.

// Wait says that a message is listed later than its place in the tree.
type Wait struct {
	Slot   uint64 // of the message
	Behind uint64 // slot of the message that must be listed first
}

// Listed returns the messages in the order that people read. A segment is a run or a part of one. A part may begin and
// end with slots that hold no message.
func (t Timeline) Listed() []Segment {
	tree := t.Segments()
	if len(t.Waits) == 0 {
		return tree
	}
	starts := make([]uint64, 0, 2*len(t.Waits))
	behind := make(map[uint64]uint64, len(t.Waits))
	for _, w := range t.Waits {
		starts = append(starts, w.Slot, w.Behind+1)
		behind[w.Slot] = w.Behind
	}
	parts := SplitSegments(tree, starts)
	ending := make(map[uint64]int, len(parts))
	for i, part := range parts {
		ending[part.To] = i
	}
	order := newSorter(len(parts))
	blocker := func(i int) int {
		from := parts[i].From
		parent := from - 1
		if run, _ := t.find(from); t.Runs[run].From == from {
			parent = t.Runs[run].Parent
		}
		if p, ok := ending[parent]; ok && p < i && !order.listed[p] { // a later parent is where a cycle was cut
			return p
		}
		if p, ok := ending[behind[from]]; ok && !order.listed[p] {
			return p
		}
		return -1
	}
	listed := make([]Segment, 0, len(parts))
	for _, i := range order.sort(blocker, slices.Min) {
		listed = append(listed, parts[i])
	}
	return listed
}

// SplitSegments returns the segments in their order. It splits a segment before each slot of starts that lies in that
// segment.
func SplitSegments(segments []Segment, starts []uint64) []Segment {
	starts = slices.Compact(slices.Sorted(slices.Values(starts)))
	parts := make([]Segment, 0, len(segments)+len(starts))
	for _, rest := range segments {
		i, _ := slices.BinarySearch(starts, rest.From+1)
		for ; i < len(starts) && starts[i] <= rest.To; i++ {
			parts = append(parts, Segment{From: rest.From, To: starts[i] - 1, Depth: rest.Depth})
			rest.From = starts[i]
		}
		parts = append(parts, rest)
	}
	return parts
}

// Positions finds slots in an order of segments.
type Positions struct {
	segments []Segment
	bySlot   []int // indexes of segments
}

// PositionsIn indexes an order. It takes the time of sorting the segments.
func PositionsIn(segments []Segment) Positions {
	p := Positions{segments: segments, bySlot: make([]int, len(segments))}
	for i := range p.bySlot {
		p.bySlot[i] = i
	}
	slices.SortFunc(p.bySlot, func(i, j int) int { return cmp.Compare(segments[i].From, segments[j].From) })
	return p
}

// Index returns the index of the segment that a slot lies in, or -1.
func (p Positions) Index(slot uint64) int {
	i := sort.Search(len(p.bySlot), func(i int) bool { return p.segments[p.bySlot[i]].To >= slot })
	if i == len(p.bySlot) || p.segments[p.bySlot[i]].From > slot {
		return -1
	}
	return p.bySlot[i]
}

// Compare orders two slots. One that lies in no segment, such as 0, comes first.
func (p Positions) Compare(a, b uint64) int {
	return cmp.Or(cmp.Compare(p.Index(a), p.Index(b)), cmp.Compare(a, b))
}

// sorter is a topological sort of the numbers from 0 to n-1 that takes the smallest number that is ready.
type sorter struct {
	listed []bool
	cyclic bool // a cycle had to be broken
}

func newSorter(n int) *sorter { return &sorter{listed: make([]bool, n)} }

// sort returns the order. blocker returns a number that is not listed and must precede i, or -1. choose gets a
// cycle, and picks the number that is listed without waiting.
func (s *sorter) sort(blocker func(i int) int, choose func(cycle []int) int) []int {
	n := len(s.listed)
	order := make([]int, 0, n)
	waiters := map[int][]int{}
	var released []int // descending; all are below next
	for next, first := 0, 0; len(order) < n; {
		var i int
		forced := false
		switch {
		case len(released) > 0:
			i, released = released[len(released)-1], released[:len(released)-1]
		case next < n:
			i = next
			next++
		default:
			for s.listed[first] {
				first++
			}
			i, forced, s.cyclic = choose(cycleFrom(first, blocker)), true, true
		}
		if s.listed[i] {
			continue
		}
		if b := blocker(i); b >= 0 && !forced {
			waiters[b] = append(waiters[b], i)
			continue
		}
		s.listed[i] = true
		order = append(order, i)
		for _, w := range waiters[i] {
			at, _ := slices.BinarySearchFunc(released, w, func(a, b int) int { return cmp.Compare(b, a) })
			released = slices.Insert(released, at, w)
		}
		delete(waiters, i)
	}
	return order
}

// cycleFrom follows the blockers from i until one repeats. Every number that is not listed must have a blocker.
func cycleFrom(i int, blocker func(int) int) []int {
	var path []int
	visited := map[int]int{}
	for {
		if at, again := visited[i]; again {
			return path[at:]
		}
		visited[i] = len(path)
		path = append(path, i)
		i = blocker(i)
	}
}
