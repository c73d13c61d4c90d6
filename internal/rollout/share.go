package rollout

import (
	"cmp"
	"slices"
	"time"
)

// This file chooses the edges of a step. The threshold [Version.Below] admits edges that the core does not know, too. So it
// never exceeds the step's percentage of all places, and each further edge is listed in [Version.Also].

// maxAlso is the length of [Version.Also] beyond which no substitutes are added, because every edge gets the list.
const maxAlso = 1024

// candidate is an edge with its place.
type candidate struct {
	*Edge
	place uint64
}

// splitByShare returns the edges in the share, and the others in the order in which they get a version. It leaves out
// those that are gone.
func (v *Version) splitByShare(rollout string, edges []Edge) (inside, outside []candidate) {
	for i := range edges {
		c := candidate{&edges[i], Place(rollout, edges[i].Node)}
		switch {
		case c.Gone:
		case v.Reaches(c.place):
			inside = append(inside, c)
		default:
			outside = append(outside, c)
		}
	}
	slices.SortFunc(outside, func(a, b candidate) int { return cmp.Compare(a.place, b.place) })
	return inside, outside
}

// substitutes returns the places of those candidates that can stand in for an absent edge.
func substitutes(outside []candidate) (places []uint64) {
	for _, c := range outside {
		if c.Here {
			places = append(places, c.place)
		}
	}
	return places
}

// beginStep begins a step. The step after the last one of the plan completes the version. No edge leaves the share. If all
// edges of the share are away without a verdict, the first one that is here tries the version too.
func (v *Version) beginStep(step int, rollout string, edges []Edge, now time.Time) *Change {
	share := v.Plan.share(step)
	if share == 100 {
		return v.stepChange(step, everybody, nil, now)
	}
	inside, outside := v.splitByShare(rollout, edges)
	fleet, ceiling := len(inside)+len(outside), everybody/100*uint64(share)
	if fleet == 0 {
		return v.stepChange(step, max(v.Below, ceiling), nil, now)
	}
	added := max(percentOf(fleet, share)-len(inside), 0)
	below, also := v.Below, []uint64(nil)
	for _, c := range outside[:added] {
		if c.place < ceiling {
			below = c.place + 1
		} else {
			also = append(also, c.place)
		}
	}
	tries := func(c candidate) bool { return c.Here || c.Refused == v.ID || c.Version == v.ID && c.Good }
	if !slices.ContainsFunc(append(inside, outside[:added]...), tries) && len(v.Also) < maxAlso {
		others := substitutes(outside[added:])
		also = append(also, others[:min(len(others), 1)]...)
	}
	return v.stepChange(step, below, also, now)
}

// addSubstitutes begins the step again with count more edges that are here. It returns nil unless there are so many.
func (v *Version) addSubstitutes(count int, rollout string, edges []Edge, now time.Time) *Change {
	if count <= 0 || len(v.Also)+count > maxAlso {
		return nil
	}
	_, outside := v.splitByShare(rollout, edges)
	others := substitutes(outside)
	if len(others) < count {
		return nil
	}
	return v.stepChange(v.Begun, v.Below, others[:count], now)
}

// stepChange returns the [Change] that begins a step. The step reaches the places under below, and those in more.
func (v *Version) stepChange(step int, below uint64, more []uint64, now time.Time) *Change {
	c := &Change{ID: v.ID, Begun: step, Below: below, At: now, All: step >= len(v.Plan.Steps)}
	c.Also = slices.DeleteFunc(slices.Concat(v.Also, more), func(place uint64) bool { return place < below })
	slices.Sort(c.Also)
	return c
}
