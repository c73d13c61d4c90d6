package process

import (
	"fmt"
	"io/fs"
	"math"
	"os"
	"runtime/debug"
	"runtime/metrics"

	"github.com/KimMachineGun/automemlimit/memlimit"
)

// MemoryLimit is what the process may take: GOMEMLIMIT, else what its control
// group allows, else 0 for not known.
func MemoryLimit() uint64 {
	if limit := debug.SetMemoryLimit(-1); limit < math.MaxInt64 {
		return uint64(limit)
	}
	limit, err := memlimit.FromCgroup()
	if err != nil {
		return 0 // no limit is set, or the system shows no control groups
	}
	return limit
}

// MachineMemory is the memory of the machine, or 0 for not known.
func MachineMemory() uint64 {
	var kilobytes uint64
	text, err := os.ReadFile("/proc/meminfo")
	if _, unknown := fmt.Sscanf(string(text), "MemTotal: %d kB", &kilobytes); err != nil || unknown != nil {
		return 0
	}
	return kilobytes << 10
}

// MemoryUsed is the anonymous memory of the process that is resident. Where the system does not tell, it is what
// the Go runtime holds. That is more: Badger allocates large buffers and touches a part of them.
func MemoryUsed() uint64 { return memoryUsed(os.DirFS("/")) }

func memoryUsed(root fs.FS) uint64 {
	var size, resident, shared uint64 // in pages: proc_pid_statm(5)
	if text, err := fs.ReadFile(root, "proc/self/statm"); err == nil {
		if _, err := fmt.Sscan(string(text), &size, &resident, &shared); err == nil && shared > 0 && resident > shared {
			return (resident - shared) * uint64(os.Getpagesize())
		}
	}
	sample := []metrics.Sample{{Name: "/memory/classes/total:bytes"}, {Name: "/memory/classes/heap/released:bytes"}}
	metrics.Read(sample)
	return sample[0].Value.Uint64() - sample[1].Value.Uint64()
}
