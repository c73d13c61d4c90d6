package process

import (
	"os"
	"runtime"
)

// RaiseMaxProcs lets one goroutine more run than there are processors, for a process that runs one node. The
// scheduler counts a goroutine that waits for the disk in a memory map as running. With few processors, clients'
// writes would queue whenever Badger takes a memtable. GOMAXPROCS, if set, stays as it is.
func RaiseMaxProcs() {
	if os.Getenv("GOMAXPROCS") == "" {
		runtime.SetDefaultGOMAXPROCS()
		runtime.GOMAXPROCS(runtime.GOMAXPROCS(0) + 1)
	}
}
