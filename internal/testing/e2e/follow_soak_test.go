//go:build soak

package e2e

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/testing/need"
)

// Clients change node and rung each second, while links flap and three nodes
// write, for ten minutes or CAUSEWAY_SOAK_FOR.
func TestSoakFollow(t *testing.T) {
	end, seed := need.SoakEnd(t), need.Seed(t)
	followAnywhere(t, seed, func(int, *rand.Rand) (stay, bool) {
		now := time.Now()
		return stay{changes: 1 << 30, patience: time.Second, until: now.Add(time.Second / 2)}, now.Before(end)
	})
}
