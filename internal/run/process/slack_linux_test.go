package process_test

import (
	"errors"
	"runtime"
	"sync"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/causeway-sync/causeway/internal/run/process"
)

func TestRelaxTimersReachesOldAndNewThreads(t *testing.T) {
	err := process.RelaxTimers()
	if errors.Is(err, errors.ErrUnsupported) {
		t.Skip("a build with cgo keeps its timer slack")
	}
	if err != nil {
		t.Fatal(err)
	}
	const threads = 32
	var locked, done sync.WaitGroup
	locked.Add(threads)
	for range threads {
		done.Go(func() {
			runtime.LockOSThread()
			defer runtime.UnlockOSThread()
			locked.Done()
			locked.Wait()
			slack, err := unix.PrctlRetInt(unix.PR_GET_TIMERSLACK, 0, 0, 0, 0)
			if err != nil || time.Duration(slack) != process.TimerSlack {
				t.Errorf("a thread has the slack %d ns, %v; want %v", slack, err, process.TimerSlack)
			}
		})
	}
	done.Wait()
}
