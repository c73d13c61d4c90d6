//go:build soak

package follow

import (
	"math/rand/v2"
	"os"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/testing/seedtest"
)

// Clients change node and rung each second, while links flap and three nodes
// write, for ten minutes or CAUSEWAY_SOAK_FOR.
func TestSoakFollow(t *testing.T) {
	span := 10 * time.Minute
	if text := os.Getenv("CAUSEWAY_SOAK_FOR"); text != "" {
		var err error
		if span, err = time.ParseDuration(text); err != nil {
			t.Fatalf("CAUSEWAY_SOAK_FOR: %v", err)
		}
	}
	end, seed := time.Now().Add(span), seedtest.Seed(t)
	followAnywhere(t, seed, func(int, *rand.Rand) (stay, bool) {
		now := time.Now()
		return stay{changes: 1 << 30, patience: time.Second, until: now.Add(time.Second / 2)}, now.Before(end)
	})
}
