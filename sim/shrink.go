package sim

import (
	"errors"
	"slices"

	"github.com/causeway-sync/causeway/sim/check"
	"github.com/causeway-sync/causeway/sim/plan"
)

// Shrink makes a smaller plan that breaks the same promise with the same seed:
// fewer faults, nodes and calls, and a shorter safety phase. It gives the
// smallest plan that it found within so many runs, or until stop says so, which
// may be nil, and the result of that.
func Shrink(failed *Result, runs int, stop func() bool) *Result {
	best := failed
	same := func(v check.Violation) bool { return failed.Failed() && v.Check == failed.Problems[0].Check }
	minimizePlan(failed.Plan, failed.Seed, runs, func(p *plan.Plan) (fails, stopped bool) {
		r, err := Run(p, failed.Seed, Options{Stop: stop})
		fails = err == nil && slices.ContainsFunc(r.Problems, same)
		if fails {
			best = r
		}
		return fails, errors.Is(err, ErrStopped)
	})
	return best
}
