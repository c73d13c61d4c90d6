//go:build soak

package e2e

import (
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/testing/need"
)

// Fifty edges and thirty core nodes are killed in each round, with another
// seed, for ten minutes or CAUSEWAY_SOAK_FOR.
func TestSoakKilledNodes(t *testing.T) {
	until := need.SoakEnd(t)
	seed := need.Seed(t)
	for round := uint64(0); time.Now().Before(until); round++ {
		t.Logf("round %d, seed %d", round, seed+round)
		if !t.Run("round", func(t *testing.T) { killNodes(t, 50, seed+round) }) {
			return
		}
	}
}
