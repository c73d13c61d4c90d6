package load

import (
	"math"
	"slices"
)

// Waiting has grown if the p99 is so many times that under little load, or if less than this share of the turns is done.
const (
	grown  = 4
	behind = 0.95
)

// bend gives the rate at the knee of the curve, of steps by rate; zero if waiting has not grown at the highest one.
// The knee is the step whose p99 lies farthest below the line from the first step to the last, on the logarithmic
// axis of the picture. So one slow step does not move it. The knee lies below the first rate at which the nodes fell behind.
//
// Source: Satopaa et al., Finding a "Kneedle" in a Haystack, 2011.
func bend(steps []Step) float64 {
	steps = slices.DeleteFunc(slices.Clone(steps), func(s Step) bool { return s.Asked == 0 })
	if len(steps) < 2 {
		return 0
	}
	first, last, kept := steps[0], steps[len(steps)-1], steps
	if i := slices.IndexFunc(steps[1:], func(s Step) bool { return s.Done < behind*s.Asked }); i >= 0 {
		kept = steps[:i+1]
	}
	if top := kept[len(kept)-1]; top.Turn.P99 <= grown*first.Turn.P99 {
		if len(kept) == len(steps) {
			return 0
		}
		return top.Asked
	}
	height := func(s Step) float64 { return math.Log(s.Turn.P99 / first.Turn.P99) }
	knee, farthest := first.Asked, 0.0
	for _, s := range kept {
		if below := height(last)*((s.Asked-first.Asked)/(last.Asked-first.Asked)) - height(s); below > farthest {
			knee, farthest = s.Asked, below
		}
	}
	return knee
}
