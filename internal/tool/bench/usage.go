package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"strconv"
	"strings"
	"time"

	"golang.org/x/sys/unix"
)

// ticksPerSecond is what Linux counts processor time in, on every machine.
const ticksPerSecond = 100

// processorOf reads the processor clock of a process. The ticks in /proc are too coarse for many short-lived ones.
func processorOf(pid int) (time.Duration, error) {
	var used unix.Timespec
	err := unix.ClockGettime(int32(^pid<<3|2), &used) // the id that clock_getcpuclockid(3) gives
	return time.Duration(used.Nano()), os.NewSyscallError("clock_gettime", err)
}

// processor gives the processor time that the process has used.
func (p *process) processor() (time.Duration, error) { return processorOf(p.PID()) }

// endedChildren gives the processor time of the children that have ended.
func (p *process) endedChildren() (time.Duration, error) {
	text, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", p.PID()))
	if err != nil {
		return 0, err
	}
	fields := strings.Fields(string(text[bytes.LastIndexByte(text, ')')+1:])) // from the third field on
	if len(fields) < 15 {
		return 0, errors.New("this system does not tell processor time")
	}
	user, err1 := strconv.Atoi(fields[13])
	kernel, err2 := strconv.Atoi(fields[14])
	return time.Duration(user+kernel) * time.Second / ticksPerSecond, errors.Join(err1, err2)
}

// familyProcessor adds the time of all children: PostgreSQL has one for each connection. A nil process has none.
func (p *process) familyProcessor() (time.Duration, error) {
	if p == nil {
		return 0, nil
	}
	children, err := os.ReadFile(fmt.Sprintf("/proc/%d/task/%[1]d/children", p.PID()))
	if err != nil {
		return 0, err
	}
	var running time.Duration
	for child := range strings.FieldsSeq(string(children)) {
		pid, err := strconv.Atoi(child)
		if err != nil {
			return 0, err
		}
		used, err := processorOf(pid)
		if err != nil && !errors.Is(err, unix.EINVAL) { // EINVAL: it has just ended
			return 0, err
		}
		running += used
	}
	own, err1 := p.processor()
	ended, err2 := p.endedChildren()
	return own + running + ended, errors.Join(err1, err2)
}

// usage is the processor time of a system.
type usage struct{ server, core time.Duration }

func (s system) usage() (usage, error) {
	server, err1 := s.server.familyProcessor()
	core, err2 := s.core.familyProcessor()
	return usage{server, core}, errors.Join(err1, err2)
}

// idleLimit is how long a system may take to become idle. The search records of 10,000 new sessions can take minutes.
const idleLimit = 10 * time.Minute

// rest waits until a system has done the work that a load left behind, such as syncing and compacting. That work
// then counts for this system, and does not slow the next one.
func (s system) rest(ctx context.Context) (now usage, err error) {
	const look = 40 * time.Millisecond
	if now, err = s.usage(); err != nil {
		return now, err
	}
	err = until(ctx, idleLimit, func() (_ bool, err error) {
		before := now
		time.Sleep(look)
		if now, err = s.usage(); err != nil || now.server+now.core > before.server+before.core+look/10 {
			return false, err
		}
		if s.synced != nil {
			return s.synced(ctx)
		}
		return true, nil
	})
	return now, err
}

// resident is memory of a process in bytes. The total includes mapped files, whose pages the kernel can take back.
type resident struct{ anonymous, total int64 }

// watchMemory raises peak to the memory of the process, again and again until stop is called.
func (p *process) watchMemory(peak *resident) (stop func() error) {
	end, ended := make(chan struct{}), make(chan error, 1)
	go func() {
		var failed error
		defer func() { ended <- failed }()
		for tick := time.Tick(25 * time.Millisecond); failed == nil; {
			anonymous, err1 := p.anon()
			kb, err2 := p.counter("status", "VmRSS")
			*peak, failed = resident{max(peak.anonymous, anonymous), max(peak.total, kb<<10)}, errors.Join(err1, err2)
			select {
			case <-end:
				return
			case <-tick:
			}
		}
	}()
	return func() error {
		close(end)
		return <-ended
	}
}
