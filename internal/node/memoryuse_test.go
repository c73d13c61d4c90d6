package node

import (
	"math"
	"runtime/debug"
	"testing"

	"github.com/causeway-sync/causeway/internal/node/admission"
	"github.com/causeway-sync/causeway/internal/run/config"
)

// Memory is released once after the start and once after a burst, and neither during it nor for the little that an idle node allocates.
func TestBurstEnds(t *testing.T) {
	t.Parallel()
	const mb = 1 << 20
	var b burst
	var total uint64
	for second, step := range []struct {
		allocated uint64
		want      bool
	}{{10 * mb, false}, {0, true}, {10 * mb, false}, {0, false},
		{100 * mb, false}, {5 * mb, false}, {mb / 2, true}, {mb / 2, false}, {64 * mb, false}, {0, true}} {
		total += step.allocated
		if got := b.ended(total); got != step.want {
			t.Errorf("second %d: ended = %v, want %v", second, got, step.want)
		}
	}
}

// A busy process with a small heap gets about 40 MB of room, and so does one whose heap is mostly caches and buffers.
// Every other one stays near the runtime's default.
func TestGrowth(t *testing.T) {
	t.Parallel()
	const mb = 1 << 20
	for _, c := range []struct {
		allocated, live uint64
		want            int
	}{{mb, 10 * mb, 100}, {50 * mb, 10 * mb, 400}, {50 * mb, 15 * mb, 250}, {50 * mb, 0, 500}, {50 * mb, 800 * mb, 90},
		{50 * mb, 55 * mb, 70}, {mb, 70 * mb, 60}, {50 * mb, 90 * mb, 40}, {50 * mb, 104 * mb, 40}} {
		if got := growth(c.allocated, c.live, 64*mb); got != c.want {
			t.Errorf("growth(%d MB, %d MB) = %d, want %d", c.allocated/mb, c.live/mb, got, c.want)
		}
	}
}

// This test is not parallel: the collector's limit belongs to the process.
func TestCollectorAimsBelowTheLimit(t *testing.T) {
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(math.MaxInt64))
	for _, memory := range []config.Bytes{10 << 30, 20 << 30} { // the second call finds a limit, as with GOMEMLIMIT
		c := admission.LimitsConfig{Memory: memory}
		defer TuneCollector(t.Context(), &c)()
		if got := debug.SetMemoryLimit(-1); got != 7<<30 || c.Memory != memory {
			t.Errorf("with %v: the collector aims at %d and the node has %v, want 7 GiB and no change", memory, got, c.Memory)
		}
	}
}

func TestCollectorKeepsRoomAboveTheLiveHeap(t *testing.T) {
	t.Parallel()
	for live, want := range map[uint64]uint64{20: 70, 48: 70, 80: 110} {
		if got := collectorAim(100, live, 10); got != want {
			t.Errorf("with %d of 100 live the aim is %d, want %d", live, got, want)
		}
	}
}
