package sim_test

import (
	"slices"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/sim/generate"
	"github.com/causeway-sync/causeway/sim/plan"
)

// Drawn plans have feeds that a baseline covers. Old copies extend and fork such feeds, and a core node lacks a baseline.
func TestSeedsReachCoveredFeeds(t *testing.T) {
	t.Parallel()
	const mostRuns = 8
	shape := generate.Shape{Cores: 3, Edges: 3, Length: 2 * time.Minute}
	wanted := []string{"feed_covered", "ended_feed_grew", "covered_feed_forked", "checkpoint_lacking"}
	for seed, runs := uint64(1), 0; runs < mostRuns && len(wanted) > 0; seed++ {
		if !mayForkEndedFeed(generate.Draw(seed, shape)) {
			continue
		}
		runs++
		r := runSeed(t, seed, shape)
		wanted = slices.DeleteFunc(wanted, func(fact string) bool { return r.Facts[fact] > 0 })
		t.Logf("after seed %d the facts %v are missing", seed, wanted)
	}
	if len(wanted) > 0 {
		t.Errorf("%d seeds have not noticed %v", mostRuns, wanted)
	}
}

// mayForkEndedFeed reports whether a plan has a memory snapshot that writes after its original has restarted.
func mayForkEndedFeed(p *plan.Plan) bool {
	return slices.ContainsFunc(p.Calls, func(c plan.Call) bool { return c.Client == "age" }) &&
		slices.ContainsFunc(p.Faults, func(f plan.Fault) bool { return f.NoRTC })
}
