package health

import (
	"cmp"
	"slices"
)

// Origins is what reading all feeds of a space tells of its origins.
type Origins struct {
	All       int
	Exhausted bool // the space can get no further checkpoint
	// Unsure says that the figures may change although the space gets no op.
	Unsure bool
}

// Bounds of the counting that one status does.
const (
	// CensusFeeds is how many feeds a status may read on average.
	CensusFeeds = 4096
	// censusSeek is what finding the feeds of a space costs, in feeds.
	censusSeek = 16
)

// Census remembers the origins of each space, and decides which spaces a status counts again. A small node counts all
// spaces that have changed. At a large node they take turns, so that no status reads all feeds. The zero value is ready.
type Census struct {
	spaces map[string]counted
	counts uint64 // so far
	credit int    // feeds that may be read; negative after a large space
}

type counted struct {
	Origins
	ops  uint64 // of the space at that time
	turn uint64 // number of the count
}

// SpaceOps is a space with its counter of ops.
type SpaceOps struct {
	Space string
	Ops   uint64
}

// Begin starts the counting of one status. It forgets all but the given spaces, and returns those whose count is out of
// date: the oldest count first, and among spaces that were never counted the one with the most ops.
func (c *Census) Begin(spaces []SpaceOps) (due []SpaceOps) {
	c.credit = min(c.credit+CensusFeeds, CensusFeeds)
	kept := make(map[string]counted, len(c.spaces))
	for _, s := range spaces {
		if last, ok := c.spaces[s.Space]; ok {
			kept[s.Space] = last
		}
		if c.Outdated(s) {
			due = append(due, s)
		}
	}
	c.spaces = kept
	slices.SortStableFunc(due, func(a, b SpaceOps) int {
		return cmp.Or(cmp.Compare(kept[a.Space].turn, kept[b.Space].turn), cmp.Compare(b.Ops, a.Ops))
	})
	return due
}

// Outdated reports whether the count of a space may be wrong.
func (c *Census) Outdated(s SpaceOps) bool {
	last := c.spaces[s.Space]
	return last.ops != s.Ops || last.Unsure
}

// MayRead reports whether the status may read the feeds of a further space.
func (c *Census) MayRead() bool { return c.credit > 0 }

// Read says that the status has read so many feeds of a space only to count them.
func (c *Census) Read(feeds int) { c.credit -= censusSeek + feeds }

// Note keeps the count of a space.
func (c *Census) Note(s SpaceOps, o Origins) {
	if c.spaces == nil {
		c.spaces = map[string]counted{}
	}
	c.counts++
	c.spaces[s.Space] = counted{o, s.Ops, c.counts}
}

// Of returns the last count of a space; the zero value if there is none.
func (c *Census) Of(space string) Origins { return c.spaces[space].Origins }
