package need

import (
	"math/rand/v2"
	"os"
	"strconv"
	"testing"
	"time"
)

// This file gives randomized tests their seed.

// Seed logs and returns the seed of a test. It is RAPID_SEED, as for the property tests, so that
// `make test` draws the same cases each time. Without that variable it comes from the clock.
func Seed(t testing.TB) uint64 {
	t.Helper()
	seed := uint64(time.Now().UnixNano())
	if set := os.Getenv("RAPID_SEED"); set != "" {
		var err error
		if seed, err = strconv.ParseUint(set, 10, 64); err != nil {
			t.Fatalf("RAPID_SEED: %v", err)
		}
	}
	t.Logf("RAPID_SEED=%d", seed)
	return seed
}

// Rand returns a generator with the seed of [Seed]. The generator is not safe for concurrent use.
func Rand(t testing.TB) *rand.Rand {
	t.Helper()
	return rand.New(rand.NewPCG(Seed(t), 0))
}
