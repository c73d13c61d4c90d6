package node

import (
	"cmp"
	"context"
	"math"
	"os"
	"runtime/debug"
	"runtime/metrics"
	"sync"
	"time"

	"github.com/causeway-sync/causeway/internal/node/admission"
	"github.com/causeway-sync/causeway/internal/run/config"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/run/process"
	"github.com/causeway-sync/causeway/internal/store"
)

// LimitCollector tells the garbage collector the memory limit until stop is called, for a process that runs one
// node. Without it the heap grows to twice what is in use, and garbage alone has writes refused or the process
// killed. GOMEMLIMIT stays as it is.
func LimitCollector(c *admission.LimitsConfig) (stop func()) {
	c.Memory = cmp.Or(c.Memory, config.Bytes(process.MemoryLimit())) // or the node would take the collector's aim for its limit
	limit := uint64(c.Memory)
	if limit == 0 || debug.SetMemoryLimit(-1) < math.MaxInt64 {
		return func() {}
	}
	aim := func() {
		live, overhead := runtimeMemory()
		debug.SetMemoryLimit(int64(collectorAim(limit, live, overhead)))
	}
	aim()
	stopAiming := every(admission.Every, aim)
	return func() {
		stopAiming()
		debug.SetMemoryLimit(math.MaxInt64)
	}
}

// ReleaseWhenIdle returns the garbage of a burst of work to the system when the process has become idle, until stop is
// called. The runtime would keep it for minutes, since an idle process does not collect.
func ReleaseWhenIdle() (stop func()) {
	var b burst
	allocated := []metrics.Sample{{Name: "/gc/heap/allocs:bytes"}}
	return every(time.Second, func() {
		if metrics.Read(allocated); b.ended(allocated[0].Value.Uint64()) {
			debug.FreeOSMemory()
		}
	})
}

// RelaxWhenBusy lets the heap grow further between two collections while the process allocates fast, until stop is
// called. A node's live heap is small, so a load of writes would start dozens of collections a second. The memory
// limit holds all the same. GOGC, if set, stays as it is.
func RelaxWhenBusy() (stop func()) {
	if os.Getenv("GOGC") != "" {
		return func() {}
	}
	samples := []metrics.Sample{{Name: "/gc/heap/allocs:bytes"}, {Name: "/gc/heap/live:bytes"}}
	last, percent := uint64(0), usualGrowth
	stopWatching := every(admission.Every, func() {
		metrics.Read(samples)
		total, live := samples[0].Value.Uint64(), samples[1].Value.Uint64()
		if next := growth(total-last, live, admission.CachedBytes()+store.BuilderBytes); next != percent {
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

const (
	usualGrowth = 100      // of the heap between two collections, in percent of the live heap
	leastGrowth = 20       // with less, the collector would mark a large read cache too often
	busyBytes   = 16 << 20 // allocated in admission.Every
	busyGrowth  = 40 << 20 // bytes
)

// growth gives the collector's percentage for a process that has allocated so much in admission.Every. It moves in steps
// of 10 or 50, since each change stops the world. fixed is the size of caches and buffers. They earn the heap no room to
// grow, or they would cost twice their size.
func growth(allocated, live, fixed uint64) int {
	if live > busyGrowth {
		room := max(busyGrowth, live-min(live, fixed))
		return max(leastGrowth, int((room*10+live/2)/live)*10)
	}
	if allocated < busyBytes {
		return usualGrowth
	}
	return max(usualGrowth, int(busyGrowth*2/max(live, 8<<20))*50)
}

// Bytes that a process allocates.
const (
	idleBytes  = 1 << 20  // in a second, at most, when it is idle
	burstBytes = 64 << 20 // at least, between two releases
)

// burst finds the end of a burst of work in the total of allocated bytes.
type burst struct{ began, last uint64 }

// ended is given the total once a second.
func (b *burst) ended(total uint64) bool {
	idle := total-b.last <= idleBytes
	b.last = total
	if !idle || total-b.began < burstBytes {
		return false
	}
	b.began = total
	return true
}

// every calls do periodically, until stop is called.
func every(period time.Duration, do func()) (stop func()) {
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() { _ = lifecycle.Every(ctx, period, do) }) // it ends only by the cancel below
	return func() {
		cancel()
		running.Wait()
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
