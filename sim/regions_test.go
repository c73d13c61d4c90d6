package sim_test

import (
	"io"
	"slices"
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/need"
	"github.com/causeway-sync/causeway/sim"
	"github.com/causeway-sync/causeway/sim/generate"
	"github.com/causeway-sync/causeway/sim/scenario"
)

// TestRegionSeeds: drawn plans with regions keep all promises, can be saved, and between them do all that regions do.
func TestRegionSeeds(t *testing.T) {
	t.Parallel()
	need.Full(t)
	missing := []string{"op_crossed", "failed_over", "region_changed", "region_removed", "write_at_remote", "space_deleted", "session_forgotten",
		"placements_merged", "removal_learned", "label_erased"}
	seeds := []uint64{41, 111, 141} // a cursor of a deleted space; core nodes that refill it; a guest space during a failover
	for seed := range uint64(30) {
		seeds = append(seeds, seed+1)
	}
	for seed := range uint64(12) { // later seeds draw labels, and removed regions that come back
		seeds = append(seeds, 2_000_001+seed)
	}
	for _, seed := range seeds {
		p := generate.Draw(seed, generate.Shape{Cores: 3, Edges: 5, Regions: 3})
		if err := scenario.Write(io.Discard, p); err != nil {
			t.Errorf("seed %d: %v", seed, err)
		}
		r, err := sim.Run(p, seed, sim.Options{})
		if err != nil {
			t.Fatal(err)
		}
		if r.Failed() {
			t.Errorf("seed %d: %v", seed, r.Problems[0])
		}
		missing = slices.DeleteFunc(missing, func(fact string) bool { return r.Facts[fact] > 0 })
	}
	if len(missing) > 0 {
		t.Errorf("no seed had %v", missing)
	}
}
