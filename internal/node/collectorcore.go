package node

import (
	"os"
	"runtime/debug"
	"runtime/metrics"
	"time"

	"github.com/causeway-sync/causeway/internal/node/admission"
	"github.com/causeway-sync/causeway/internal/store"
)

const (
	coreBusyBytes  = 8 << 20   // allocated in a second, as by about 300 small frames
	coreBusyGrowth = 256 << 20 // bytes
	coreMostGrowth = 300       // percent
	coreCacheBytes = 32 << 20  // of the read cache count as in use, at most: few clients read at a core node
)

// RelaxCoreWhenBusy is [RelaxWhenBusy] for a core node, which trades more memory for processor time. Each collection
// there marks the connections of all edges, and empties the buffer pools of the NATS server.
func RelaxCoreWhenBusy(c *admission.LimitsConfig) (stop func()) {
	if os.Getenv("GOGC") != "" {
		return func() {}
	}
	samples := []metrics.Sample{{Name: "/gc/heap/allocs:bytes"}, {Name: "/gc/heap/live:bytes"}}
	metrics.Read(samples)
	last, percent := samples[0].Value.Uint64(), usualGrowth
	fixed := min(uint64(c.ReadCache), coreCacheBytes) + store.BuilderBytes
	stopWatching := every(time.Second, func() {
		metrics.Read(samples)
		total, live := samples[0].Value.Uint64(), samples[1].Value.Uint64()
		if next := coreGrowth(total-last, live, fixed); next != percent {
			percent = next
			debug.SetGCPercent(percent)
		}
		last = total
	})
	return func() {
		stopWatching()
		debug.SetGCPercent(usualGrowth)
	}
}

// coreGrowth is [growth] for a core node that has allocated so much in a second.
func coreGrowth(allocated, live, fixed uint64) int {
	usual := growth(0, live, fixed)
	if allocated < coreBusyBytes {
		return usual
	}
	return max(usual, min(coreMostGrowth, int(coreBusyGrowth*2/max(live, 1<<20))*50))
}
