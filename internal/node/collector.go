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
	"github.com/causeway-sync/causeway/internal/run/process"
	"github.com/causeway-sync/causeway/internal/store"
)

// TuneCollector adapts the garbage collector to the node's memory limit and load, until stop is called. It is for a
// process that runs one node. GOMEMLIMIT and GOGC, if set, stay as they are.
func TuneCollector(ctx context.Context, c *admission.LimitsConfig) (stop func()) {
	c.Memory = cmp.Or(c.Memory, config.Bytes(process.MemoryLimit())) // or the node would take the collector's aim for its limit
	t := &tuner{percent: usualGrowth, relaxes: os.Getenv("GOGC") == "", looked: time.Now(), second: time.Now()}
	if debug.SetMemoryLimit(-1) == math.MaxInt64 {
		t.limit = uint64(c.Memory)
	}
	t.aim()
	ctx, cancel := context.WithCancel(context.WithoutCancel(ctx)) // a node that stops still needs its limit
	var running sync.WaitGroup
	running.Go(func() { _ = admission.Watch(ctx, nil, t.look) }) // it ends only by the cancel below
	return func() {
		cancel()
		running.Wait()
		t.undo()
	}
}

// tuner is the state of [TuneCollector]. One goroutine calls look.
type tuner struct {
	limit   uint64 // the node's memory; 0 if the collector's limit is left alone
	relaxes bool   // the collector's percentage may be changed
	percent int

	allocated uint64    // by the process, at the last look
	looked    time.Time // when that was
	burst     burst
	second    time.Time // when burst was last given a total
}

func (t *tuner) look() {
	total := admission.Allocated()
	t.aim()
	t.relax(total)
	t.release(total)
}

// aim tells the collector the memory limit. Without it the heap grows to twice what is in use, and garbage alone has
// writes refused or the process killed.
func (t *tuner) aim() {
	if t.limit != 0 {
		live, overhead := runtimeMemory()
		debug.SetMemoryLimit(int64(collectorAim(t.limit, live, overhead)))
	}
}

// relax lets the heap grow further between two collections while the process allocates fast. A node's live heap is
// small, so a load of writes would start dozens of collections a second. The memory limit holds all the same.
func (t *tuner) relax(total uint64) {
	looks := max(1, uint64(time.Since(t.looked)/admission.Every)) // more than one after a rest
	allocated := (total - t.allocated) / looks
	t.allocated = total
	t.looked = time.Now()
	if !t.relaxes {
		return
	}
	live := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
	metrics.Read(live)
	percent := growth(allocated, live[0].Value.Uint64(), admission.CachedBytes()+store.BuilderBytes)
	if percent != t.percent {
		t.percent = percent
		debug.SetGCPercent(percent)
	}
}

// release returns the garbage of a burst of work to the system when the process has become idle. The runtime would
// keep it for minutes, since an idle process does not collect.
func (t *tuner) release(total uint64) {
	if time.Since(t.second) < time.Second-admission.Every/2 {
		return
	}
	t.second = time.Now()
	if t.burst.ended(total) {
		debug.FreeOSMemory()
	}
}

// undo gives the collector its usual settings back.
func (t *tuner) undo() {
	if t.limit != 0 {
		debug.SetMemoryLimit(math.MaxInt64)
	}
	if t.relaxes {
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
// The start of the process counts as a burst.
type burst struct{ began, last uint64 }

// ended is given the total once a second.
func (b *burst) ended(total uint64) bool {
	idle := total-b.last <= idleBytes
	b.last = total
	if !idle || b.began != 0 && total-b.began < burstBytes {
		return false
	}
	b.began = total
	return true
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
