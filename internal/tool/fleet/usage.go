package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/causeway-sync/causeway/internal/run/lifecycle"
)

const (
	usageEvery = 200 * time.Millisecond // between samples; what a process uses after its last one is not counted
	clockTick  = 10 * time.Millisecond  // in which Linux counts processor time
)

// usage is what a node has used during a step.
type usage struct {
	processor time.Duration
	peak      int64 // resident bytes, with mapped files
}

// processMeter adds up the usage of a node over its processes. Its methods may be called concurrently.
type processMeter struct {
	mu      sync.Mutex // guards what follows
	pid     int
	counted time.Duration // of that process
	used    usage
}

// sample looks at a process. One that has just ended is no error.
func (m *processMeter) sample(pid int) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	stat, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	if errors.Is(err, fs.ErrNotExist) || errors.Is(err, syscall.ESRCH) {
		return nil
	}
	if err != nil {
		return err
	}
	now, err := parseStat(stat)
	if err != nil {
		return fmt.Errorf("usage of process %d: %w", pid, err)
	}
	if pid != m.pid {
		m.pid, m.counted = pid, 0
	}
	m.used.processor += now.processor - m.counted
	m.used.peak = max(m.used.peak, now.peak)
	m.counted = now.processor
	return nil
}

// take returns the usage since the last call.
func (m *processMeter) take() usage {
	m.mu.Lock()
	defer m.mu.Unlock()
	used := m.used
	m.used = usage{}
	return used
}

// parseStat reads the fields utime, stime and rss of proc_pid_stat(5).
func parseStat(stat []byte) (usage, error) {
	fields := strings.Fields(string(stat[bytes.LastIndexByte(stat, ')')+1:])) // from the third field on
	if len(fields) < 22 {
		return usage{}, fmt.Errorf("too few fields in %q", stat)
	}
	user, err1 := strconv.ParseInt(fields[11], 10, 64)
	kernel, err2 := strconv.ParseInt(fields[12], 10, 64)
	pages, err3 := strconv.ParseInt(fields[21], 10, 64)
	return usage{time.Duration(user+kernel) * clockTick, pages * int64(os.Getpagesize())}, errors.Join(err1, err2, err3)
}

// watchProcesses samples the core nodes, head office and this process until ctx ends.
func (s *stage) watchProcesses(ctx context.Context) error {
	for lifecycle.Sleep(ctx, usageEvery) == nil {
		err := s.own.sample(os.Getpid())
		for _, n := range s.holders() {
			if p := n.process.Load(); p != nil && p.Alive() {
				err = errors.Join(err, n.meter.sample(p.PID()))
			}
		}
		if err != nil {
			return err
		}
	}
	return nil
}
