package load

import "slices"

// Waiting has grown if the p99 is so many times that under little load, or if less than this share of the turns is done.
const (
	grown  = 4
	behind = 0.95
)

// bend gives the rate at the knee of the curve, of steps by rate; zero if waiting has not grown at the highest one.
// The knee is the step whose p99 lies farthest below the line from the first step to the last, so one slow step in
// between does not move it. No rate counts from the first one on that the nodes did not keep up with.
//
// Source: Satopaa et al., Finding a "Kneedle" in a Haystack, 2011.
func bend(steps []Step) float64 {
	steps = slices.DeleteFunc(slices.Clone(steps), func(s Step) bool { return s.Asked == 0 })
	if len(steps) < 2 {
		return 0
	}
	fellBehind := func(s Step) bool { return s.Done < behind*s.Asked }
	first, last := steps[0], steps[len(steps)-1]
	if first.Asked == last.Asked || last.Turn.P99 <= grown*first.Turn.P99 && !fellBehind(last) {
		return 0
	}
	slope := (last.Turn.P99 - first.Turn.P99) / (last.Asked - first.Asked)
	knee, farthest := first.Asked, 0.0
	for _, s := range steps[1 : len(steps)-1] {
		if fellBehind(s) {
			break
		}
		if below := first.Turn.P99 + slope*(s.Asked-first.Asked) - s.Turn.P99; below > farthest {
			knee, farthest = s.Asked, below
		}
	}
	return knee
}
