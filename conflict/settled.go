package conflict

import "slices"

// LastSettled finds the beginning of a listing that a change of the timeline leaves as it is, and returns its last slot in the
// order of the tree, or 0. listed is the listing before the change, and must have had no cycle of causes. No message below the
// slot firstAffected may have moved in the tree, or have got another cause.
//
// The beginning has only such messages, and the tree begins with the same ones. So all their causes are among them. Until all of
// them are listed, one of them is ready, and precedes all other messages in the tree. It does not matter what those others
// wait for.
func (t Timeline) LastSettled(listed []Segment, firstAffected uint64) uint64 {
	ends := t.commonBeginnings(listed, firstAffected)
	if len(ends) == 0 {
		return 0
	}
	return ends[len(ends)-1].inTree.To
}

// SettledEnds is [Timeline.LastSettled] for a listing that may have a cycle of causes. The only change must be one new message,
// which has no wait yet. Each message in the returned segments ends a beginning that stays as it is. A segment may have no message.
//
// A cycle is broken when no message is ready. So no other message may become ready before the whole beginning is listed: the
// beginning must end with a message from which all the others follow in the tree.
func (t Timeline) SettledEnds(firstAffected uint64) (ends []Segment) {
	parents := t.parents()
	leadsToLast := make([]bool, len(t.Runs))
	for run, _ := t.find(t.Last()); run >= 0 && run < len(t.Runs); run = parents[run] {
		leadsToLast[run] = true
	}
	for _, end := range t.commonBeginnings(t.Listed(), firstAffected) {
		if run, _ := t.find(end.inTree.From); leadsToLast[run] && end.listed.From == end.inTree.From {
			ends = append(ends, end.inTree)
		}
	}
	return ends
}

// beginningEnd has the last segment of a beginning, in the listing and in the tree.
type beginningEnd struct{ listed, inTree Segment }

// commonBeginnings finds the beginnings of a listing that have the same slots as a beginning of the tree, and only slots below
// firstAffected. It returns their ends, shortest beginning first.
func (t Timeline) commonBeginnings(listed []Segment, firstAffected uint64) (ends []beginningEnd) {
	tree := t.Segments()
	borders := []uint64{firstAffected}
	for _, seg := range slices.Concat(tree, listed) {
		borders = append(borders, seg.From, seg.To+1)
	}
	tree = SplitSegments(tree, borders)
	inTree := PositionsIn(tree)
	count, furthest := 0, -1
	for _, part := range SplitSegments(listed, borders) {
		if part.From >= firstAffected {
			break
		}
		i := inTree.Index(part.From)
		if i < 0 { // these slots have no message, and lie between two runs now
			continue
		}
		count, furthest = count+1, max(furthest, i)
		if count == furthest+1 {
			ends = append(ends, beginningEnd{part, tree[furthest]})
		}
	}
	return ends
}
