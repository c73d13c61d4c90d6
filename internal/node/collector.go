package node

import (
	"cmp"
	"context"
	"math"
	"runtime/debug"
	"runtime/metrics"
	"sync"
	"time"

	"github.com/causeway-sync/causeway/internal/config"
)

// LimitCollector tells the garbage collector the memory limit until stop is called, for a process that runs one
// node. Without it the heap grows to twice what is in use, and garbage alone has writes refused or the process
// killed. GOMEMLIMIT stays as it is.
func LimitCollector(c *LimitsConfig) (stop func()) {
	c.Memory = cmp.Or(c.Memory, config.Bytes(memoryLimit())) // or the node would take the collector's aim for its limit
	limit := uint64(c.Memory)
	if limit == 0 || debug.SetMemoryLimit(-1) < math.MaxInt64 {
		return func() {}
	}
	aim := func() {
		live, overhead := runtimeMemory()
		debug.SetMemoryLimit(int64(collectorAim(limit, live, overhead)))
	}
	aim()
	ctx, cancel := context.WithCancel(context.Background())
	var aiming sync.WaitGroup
	aiming.Go(func() {
		tick := time.NewTicker(intakeEvery)
		defer tick.Stop()
		for {
			select {
			case <-ctx.Done():
				return
			case <-tick.C:
				aim()
			}
		}
	})
	return func() {
		cancel()
		aiming.Wait()
		debug.SetMemoryLimit(math.MaxInt64)
	}
}

// collectorAim lies below the level at which imports are refused. It leaves the live heap a quarter to grow in any
// case, or the collector would run without a pause: Badger's buffers are live, though little of them may be resident.
func collectorAim(limit, live, overhead uint64) uint64 { return max(limit/10*7, overhead+live+live/4) }

// runtimeMemory gives the live heap, and what the Go runtime needs beside the objects of the heap.
func runtimeMemory() (live, overhead uint64) {
	s := []metrics.Sample{
		{Name: "/gc/heap/live:bytes"}, {Name: "/memory/classes/total:bytes"}, {Name: "/memory/classes/heap/released:bytes"},
		{Name: "/memory/classes/heap/free:bytes"}, {Name: "/memory/classes/heap/objects:bytes"},
	}
	metrics.Read(s)
	return s[0].Value.Uint64(), s[1].Value.Uint64() - s[2].Value.Uint64() - s[3].Value.Uint64() - s[4].Value.Uint64()
}
