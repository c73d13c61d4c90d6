package region

import (
	"slices"
	"time"
)

// Times of a [Chooser].
const (
	FailAfter   = 30 * time.Second // without a region that works, before the edge takes another one
	ReturnAfter = time.Minute      // for which the usual region must be ready before the edge returns
	ChooseEvery = time.Second
	ProbeEvery  = 5 * time.Second
	ProbeWait   = 3 * time.Second // for the answer of a region
)

// Situation is what an edge knows when it chooses its region.
type Situation struct {
	Map *Map
	Now time.Duration // since the process began
	// Spaces are those that the edge carries by name. With Roams it may use other spaces too.
	Spaces []string
	Roams  bool
	// Writes reports whether the edge's certificate lets it write to a space, or with "*" to all spaces.
	Writes func(space string) bool
	// Working says that the edge is attached to a core node that reaches a majority of its region.
	Working bool
	// Unsent lists the spaces in which the edge has writes or files that no region has taken.
	Unsent []string
	// Current lists those of Spaces of which the edge has all that the region in use has shown.
	Current []string
}

// Chooser decides which region an edge uses. The edge calls [Chooser.Probes] each [ChooseEvery], asks those regions
// whether they are ready, and then calls [Chooser.Choose].
//
// The edge changes only to a region that has just answered. The answer brings that region's map, so an edge that was
// offline learns of a pin before it sends anything.
type Chooser struct {
	Issuer string // the region that invited the edge
	At     string // the region in use
	// Refresh is how often the edge visits the region of a space that its usual region does not serve; zero: never.
	Refresh time.Duration

	failedOver bool
	worked     time.Duration // when the region in use worked last, or was chosen
	unready    time.Duration // when the wanted region was last not known to be ready
	probeAt    time.Duration
	due        map[string]time.Duration // for the next visit, by space
}

// FailedOver reports whether the edge uses its region because another one has failed.
func (c *Chooser) FailedOver() bool { return c.failedOver }

// wanted is the usual region, except while a space that has moved away from there has unsent writes, or is due for a visit.
func (c *Chooser) wanted(s Situation) (region string, errand bool) {
	usual, _ := s.Map.Usual(c.Issuer, s.Spaces)
	stale := slices.DeleteFunc(slices.Clone(s.Spaces), func(space string) bool { return c.Refresh == 0 || s.Now < c.due[space] })
	for _, space := range slices.Concat(s.Unsent, stale) {
		if to, ok := s.Map.Usual(c.Issuer, []string{space}); ok && !s.Map.Admits(usual, c.Issuer, space) {
			return to, true
		}
	}
	return usual, false
}

// Probes returns the regions to ask now.
func (c *Chooser) Probes(s Situation) []string {
	if s.Working {
		c.worked = s.Now
	}
	if c.due == nil {
		c.due = map[string]time.Duration{}
	}
	for _, space := range s.Current {
		c.due[space] = s.Now + c.Refresh
	}
	wanted, _ := c.wanted(s)
	failing := s.Now-c.worked >= FailAfter || !s.Map.Has(c.At)
	if wanted == c.At {
		c.failedOver = false
	}
	if s.Now < c.probeAt || wanted == c.At && !failing {
		return nil
	}
	c.probeAt = s.Now + ProbeEvery
	if failing {
		return s.Map.Others(c.At)
	}
	usual, _ := s.Map.Usual(c.Issuer, s.Spaces)
	return without(slices.Compact([]string{wanted, usual}), c.At)
}

// Choose takes the regions that were asked and are ready, the nearest first. It reports whether At has changed.
//
// restored lists those of them that are catching up after a restore. The edge returns to such a region at once, because
// it may have the only copy of a write or an erasure, and the region keeps its clients waiting only for a short time.
func (c *Chooser) Choose(s Situation, ready, restored []string) bool {
	wanted, errand := c.wanted(s)
	if errand && wanted != c.At && !slices.Contains(ready, wanted) {
		wanted, _ = s.Map.Usual(c.Issuer, s.Spaces)
	}
	failing := s.Now-c.worked >= FailAfter || !s.Map.Has(c.At)
	if !slices.Contains(ready, wanted) {
		c.unready = s.Now
	} else if failing || !c.failedOver || s.Now-c.unready >= ReturnAfter || slices.Contains(restored, wanted) {
		c.At, c.worked, c.failedOver = wanted, s.Now, false
		return true
	}
	for _, r := range ready {
		if failing && c.useful(s, r) {
			c.At, c.worked, c.failedOver = r, s.Now, true
			return true
		}
	}
	return false
}

// useful reports whether a region admits a space that the edge writes or, if it writes none, reads. A region that holds only
// what all edges read could save none of their writes, and would have to take the whole fleet.
func (c *Chooser) useful(s Situation, region string) bool {
	readsOnly := !s.Writes("*") && !slices.ContainsFunc(s.Spaces, s.Writes)
	helps := func(space string) bool {
		return (readsOnly || s.Writes(space)) && s.Map.Admits(region, c.Issuer, space)
	}
	usual, _ := s.Map.Usual(c.Issuer, s.Spaces)
	shared := func(r Rule) bool { return helps(r.Pattern) && s.Map.Serves(usual, r.Pattern) }
	return slices.ContainsFunc(s.Spaces, helps) || s.Roams && slices.ContainsFunc(s.Map.Rules, shared)
}
