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
	for seed := uint64(1); seed <= 36; seed++ {
		p := generate.Draw(seed, generate.Shape{Regions: 3})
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
