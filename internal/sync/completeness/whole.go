package completeness

import "time"

// Extent says how much of a space a node has. Later values are further from the whole.
type Extent uint8

// The extents.
const (
	// Whole: the node has all that the nodes it syncs with have shown. An edge that is merely cut off counts as whole.
	Whole Extent = iota
	// Unheard: another region of the space is silent, so the node cannot know what was written there.
	Unheard
	// Behind: a part of the space is on its way.
	Behind
	// Filling: a core node has yet to get what it is meant to have stored already.
	Filling
	// Elsewhere: the space is not served in the region of this core node.
	Elsewhere
)

// Copy is what a node knows about its copy of a space. The zero value is that of a node without other nodes.
type Copy struct {
	Unread   bool // a core node has not read its streams, or has not got all that the other core nodes have
	Restored bool // the node has come from a backup, and fetches what happened since
	Fetching bool // see [uplink.Availability.Behind]
	Outlines bool // an edge leaves the contents of old messages at the core
	Partners Partners
}

// Partners is what a core node knows about the other regions that take writes of a space.
type Partners struct {
	Elsewhere bool // the own region does not serve the space
	Unfilled  bool // the store was empty at a start, and has not been level with these regions since
	Short     bool // the own region has yet to get old ops that one of them had when their link began
	Unheard   bool // one of them does not say what the own region lacks
	// Silent is for how long none of the unheard regions has answered.
	Silent time.Duration
	// Age says how long ago the other ones last had nothing that the own region still lacks.
	Age time.Duration
}

// fillPatience is how long the other regions must be silent before a region with an empty disk invites edges.
const fillPatience = time.Minute

// Fill reports whether the other regions are filling the own one. An edge then is better off in one of those.
func (p Partners) Fill() bool { return p.Unfilled && (!p.Unheard || p.Silent < fillPatience) }

// Wholeness says whether a node has the whole of a space. Each irreversible decision asks for it first.
type Wholeness struct {
	Extent   Extent
	Why      string        // empty for [Whole]
	Outlines bool          // the node has all ops, but not all contents
	silent   time.Duration // see [Partners]
	age      time.Duration // likewise
	stalled  bool          // the node is [Filling], and only silent regions could go on with that
}

// Wholeness judges a copy.
func (c Copy) Wholeness() Wholeness {
	w := Wholeness{Outlines: c.Outlines, silent: c.Partners.Silent, age: c.Partners.Age}
	switch {
	case c.Partners.Elsewhere:
		w.Extent, w.Why = Elsewhere, "the space is not served in this region"
	case c.Unread:
		w.Extent, w.Why = Filling, "the node has not read its streams yet, or has not got all that the other core nodes have"
	case c.Restored:
		w.Extent, w.Why = Filling, "the node was restored, and has yet to fetch the erasures made since"
	case c.Partners.Unfilled:
		w.Extent, w.Why = Filling, "the node began with an empty disk, and has not got all that the other regions have"
		w.stalled = c.Partners.Unheard && !c.Partners.Short
	case c.Fetching:
		w.Extent, w.Why = Behind, "a part of the space is still on its way from the core"
	case c.Partners.Short:
		w.Extent, w.Why = Behind, "the region is catching up with another region"
	case c.Partners.Unheard:
		w.Extent, w.Why = Unheard, "another region of the space does not answer"
	}
	return w
}

// Lacks reports whether the node knows that it has only a part of the space.
func (w Wholeness) Lacks() bool { return w.Extent >= Behind }

// CatchesUp reports whether the node lacks a part of the space for another reason than the silence of a region.
func (w Wholeness) CatchesUp() bool { return w.Lacks() && !w.stalled }

// Knows reports whether the node may decide by what was written until some time ago. A silent region does not count if
// the decision has waited long enough for it.
func (w Wholeness) Knows(ago time.Duration, waited bool) bool {
	return w.age <= ago && (w.Extent == Whole || !w.CatchesUp() && waited)
}

// concurrentFor is how long before a client's request a write in another region counts as concurrent with the request.
const concurrentFor = 10 * time.Second

// HoldsUp says why a node leaves a client's request to erase by label for later. It is empty if the node erases at once.
// patience is [sweep.Backlogs.Patience].
func (w Wholeness) HoldsUp(patience time.Duration) (why string) {
	switch {
	case w.Knows(concurrentFor, w.silent >= patience):
		return ""
	case w.Why == "":
		return "writes of another region are still on their way"
	}
	return w.Why
}
