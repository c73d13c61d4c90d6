package badgerdb

import (
	"runtime"
	"runtime/debug"
	"sync"
)

// spacedHeapMax is the largest heap for which spacers are worth their time. In a larger one an arena makes little difference.
const spacedHeapMax = 64 << 20

// firstStore limits the spacers to the start of the process.
var firstStore sync.Once

// spaceHeap has the arena of Badger's first memtable lie on pages that the process has never used. The caller opens
// Badger, and then calls release.
//
// The arena has 5 MB at an edge and 42 MB at a core node, and an idle node touches little of it. But Go clears a new
// object, which makes all of it resident, if even one of its pages was used and not given back to the system. That is
// a matter of chance, also right after debug.FreeOSMemory. So spacers take each gap of the heap that the arena could
// take, and the used pages at its end. Without them, an idle edge often takes 14 MB instead of 8.
func spaceHeap(memtableBytes int64) (release func()) {
	release = func() {}
	firstStore.Do(func() {
		var stats runtime.MemStats
		runtime.ReadMemStats(&stats)
		heap := int64(stats.HeapSys + stats.StackSys)
		if heap > spacedHeapMax {
			return
		}
		spacers := make([][]byte, heap/memtableBytes+1)
		for i := range spacers {
			spacers[i] = make([]byte, memtableBytes)
		}
		debug.FreeOSMemory() // the collection that the spacers bring about must not use pages while Badger opens
		release = func() {
			clear(spacers)
			debug.FreeOSMemory()
		}
	})
	return release
}
