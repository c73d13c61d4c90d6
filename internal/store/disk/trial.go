//go:build unix

package disk

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime/debug"
	"strings"
	"sync"
	"syscall"
	"time"
)

// This file runs the trials that decide whether a build can work with its versions of Badger and nats-server.
// A trial uses the private parts of such a module on scratch data, before the node uses them on real data.

// ErrUnfitBuild says that a module of this build does not behave as causeway needs. Starting again does not help.
var ErrUnfitBuild = errors.New("this build cannot store data safely")

// trialScratchBytes is the most disk space that a trial takes.
const trialScratchBytes = 16 << 20

// Trial tries out modules of this build on scratch data. It keeps its verdict, so a process runs each trial once.
type Trial struct {
	// Modules names what is tried, for the error.
	Modules string
	// Run gets an empty directory. A panic counts as an error.
	Run func(dir string) error

	mu      sync.Mutex // guards what follows
	decided bool
	verdict error
}

// Check returns nil or [ErrUnfitBuild]. Any other error says that the machine kept the trial from running, and the next call
// tries again. The scratch directory is in memory if possible, where syncs cost nothing. The last resort is the node's
// own directory, because a container may have no other writable one.
func (t *Trial) Check(ownDir string) error { return t.checkIn("/dev/shm", os.TempDir(), ownDir) }

// checkIn accepts the build if the trial passes in any of the places: a failure may be due to an unusual file system.
func (t *Trial) checkIn(places ...string) error {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.decided {
		return t.verdict
	}
	var obstacles, failure error
	for _, place := range places {
		switch conclusive, err := t.runIn(place); {
		case err == nil:
			t.decided = true
			return nil
		case conclusive:
			failure = err
		default:
			obstacles = errors.Join(obstacles, err)
		}
	}
	if failure == nil {
		return fmt.Errorf("the trial of %s could not run: %w", t.Modules, obstacles)
	}
	// The failure is not wrapped: callers must not take damage in scratch data for damage in the node's data.
	t.decided, t.verdict = true, fmt.Errorf(
		"%w: the trial of %s failed: %v; upgrade causeway, or build with the versions in causeway's go.mod", ErrUnfitBuild, t.Modules, failure)
	return t.verdict
}

// runIn runs the trial below a directory. conclusive is false if the machine has caused the error.
func (t *Trial) runIn(place string) (conclusive bool, err error) {
	if free, err := FreeBytes(place); err == nil && free < trialScratchBytes {
		return false, fmt.Errorf("%s: %w", place, syscall.ENOSPC)
	}
	removeStaleTrialDirs(place, time.Now())
	dir, err := os.MkdirTemp(place, trialDirPrefix)
	if err != nil {
		return false, err
	}
	defer func() {
		if cause := recover(); cause != nil {
			conclusive, err = true, fmt.Errorf("panic: %v", cause)
		}
		err = errors.Join(err, os.RemoveAll(dir))
	}()
	defer debug.SetPanicOnFault(debug.SetPanicOnFault(true))
	if err = t.Run(dir); err == nil {
		return false, nil
	}
	_, refused := errors.AsType[*RefusedError](Refused(dir, err))
	return !refused && !errors.Is(err, context.DeadlineExceeded), err
}

const trialDirPrefix = "causeway-trial-"

// trialStaleAfter is the age at which a scratch directory cannot belong to a running trial.
const trialStaleAfter = time.Hour

// removeStaleTrialDirs removes the scratch directories of processes that were killed during a trial. A failure does not
// matter to this trial, and is usual: the directories of other users cannot be removed.
func removeStaleTrialDirs(place string, now time.Time) {
	entries, _ := os.ReadDir(place)
	for _, e := range entries {
		if !strings.HasPrefix(e.Name(), trialDirPrefix) {
			continue
		}
		if info, err := e.Info(); err == nil && now.Sub(info.ModTime()) > trialStaleAfter {
			_ = os.RemoveAll(filepath.Join(place, e.Name()))
		}
	}
}
