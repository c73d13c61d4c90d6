//go:build soak

package live_test

import (
	"strconv"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/testing/need"
	"github.com/causeway-sync/causeway/sim/generate"
	"github.com/causeway-sync/causeway/sim/live"
)

// Three core nodes and three edges go through drawn mixes of faults, one seed
// after the other, for ten minutes or CAUSEWAY_SOAK_FOR. RAPID_SEED names the first seed.
func TestSoakLive(t *testing.T) {
	until := need.SoakEnd(t)
	for seed := need.Seed(t); time.Now().Before(until); seed++ {
		if !t.Run(strconv.FormatUint(seed, 10), func(t *testing.T) { soak(t, seed) }) {
			return
		}
	}
}

func soak(t *testing.T, seed uint64) {
	plan := generate.Draw(seed, generate.Shape{Cores: 3, Edges: 3, Length: 40 * time.Second})
	o := options(t)
	o.SkipUnsupported = true
	r, err := live.Run(t.Context(), plan, seed, o)
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range plan.Faults {
		t.Logf("%v +%v %v %v %v", f.At, f.For, f.Kind, f.Nodes, f.Peers)
	}
	report(t, r)
}
