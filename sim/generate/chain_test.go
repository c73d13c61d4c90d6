package generate

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/protocol/limits"
	"github.com/causeway-sync/causeway/sim/plan"
)

// Some plans with small limits have writes to more spaces than an attach lists, over a minute after their last fault.
func TestSwarmDrawsCalmTails(t *testing.T) {
	t.Parallel()
	const seeds = 400
	for _, regions := range []int{1, 2} {
		tails := 0
		for seed := range uint64(seeds) {
			p := Draw(seed, Shape{Regions: regions})
			if !slices.ContainsFunc(p.Calls, func(c plan.Call) bool { return strings.HasPrefix(c.Client, "chain-") }) {
				continue
			}
			tails++
			if got, most := spacesWrittenInCalm(p), plan.SmallLimits[limits.SpacesPerNode]; got <= most {
				t.Errorf("seed %d: %d spaces are written a minute after the last fault, want more than %d", seed, got, most)
			}
		}
		if tails < seeds/40 {
			t.Errorf("%d of %d plans with %d regions have a calm tail, want at least %d", tails, seeds, regions, seeds/40)
		}
	}
}

func spacesWrittenInCalm(p *plan.Plan) int {
	var calm time.Duration
	for _, f := range p.Faults {
		switch {
		case f.Permanent || plan.Momentary(f.Kind):
			calm = max(calm, f.At)
		case f.For == 0:
			calm = p.Length
		default:
			calm = max(calm, f.At+f.For)
		}
	}
	spaces := map[string]bool{}
	for _, c := range p.Calls {
		if c.At > calm+time.Minute {
			spaces[c.Space] = true
		}
	}
	return len(spaces)
}
