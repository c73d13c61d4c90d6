// Package process finds out what the system gives this process: memory, also as a control group limits it, file
// descriptors and processors.
package process

import (
	"fmt"
	"io/fs"
	"math"
	"os"
	"path"
	"runtime/debug"
	"runtime/metrics"
	"slices"
	"strconv"
	"strings"
)

// MemoryLimit is what the process may take: GOMEMLIMIT, else what its control
// group allows, else 0 for not known.
func MemoryLimit() uint64 {
	if limit := debug.SetMemoryLimit(-1); limit < math.MaxInt64 {
		return uint64(limit)
	}
	return groupLimit(os.DirFS("/"))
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

// groupLimit gives the smallest memory limit of the process's control group and of those
// above it, in either version of control groups; 0 for none. See cgroups(7).
func groupLimit(root fs.FS) uint64 {
	groups, err := fs.ReadFile(root, "proc/self/cgroup")
	if err != nil {
		return 0 // another system
	}
	mounts, err := fs.ReadFile(root, "proc/self/mountinfo")
	if err != nil {
		return 0
	}
	lowest := uint64(math.MaxUint64)
	for line := range strings.Lines(string(groups)) {
		part := strings.SplitN(strings.TrimSpace(line), ":", 3) // number, controllers, path
		if len(part) < 3 {
			continue
		}
		kind, file := "cgroup", "memory.limit_in_bytes"
		if part[1] == "" {
			kind, file = "cgroup2", "memory.max"
		} else if !slices.Contains(strings.Split(part[1], ","), "memory") {
			continue
		}
		top, below := groupMount(string(mounts), kind, part[2])
		if top == "" {
			continue
		}
		for dir := path.Join(top, below); ; dir = path.Dir(dir) {
			lowest = min(lowest, limitIn(root, path.Join(dir, file)))
			if dir == top {
				break
			}
		}
	}
	if lowest >= 1<<60 { // version 1 writes none as a big number
		return 0
	}
	return lowest
}

// groupMount finds where control groups with memory limits are mounted, without the first
// slash, and where below it the group lies. A container may see its own group only.
func groupMount(mounts, kind, group string) (top, below string) {
	for line := range strings.Lines(mounts) {
		mount, system, ok := strings.Cut(line, " - ")
		at, is := strings.Fields(mount), strings.Fields(system)
		if !ok || len(at) < 5 || len(is) < 3 || is[0] != kind {
			continue
		}
		if kind == "cgroup" && !slices.Contains(strings.Split(is[2], ","), "memory") {
			continue
		}
		top = strings.TrimPrefix(at[4], "/")
		if rest, inside := strings.CutPrefix(group, strings.TrimSuffix(at[3], "/")); inside && !strings.Contains(rest, "..") {
			below = rest
		}
		return top, below
	}
	return "", ""
}

func limitIn(root fs.FS, file string) uint64 {
	text, err := fs.ReadFile(root, file)
	if err != nil {
		return math.MaxUint64 // the topmost group has no such file
	}
	limit, err := strconv.ParseUint(strings.TrimSpace(string(text)), 10, 64)
	if err != nil {
		return math.MaxUint64 // "max"
	}
	return limit
}
