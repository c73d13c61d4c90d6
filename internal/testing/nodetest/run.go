// Package nodetest ties nodes to a test: they end with the test, and a failed test keeps their logs. It imports neither
// core nor edge, so the tests of those packages can use it. Package e2etest builds whole clusters on it.
package nodetest

import (
	"context"
	"errors"
	"os/exec"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/run/process"
	"github.com/causeway-sync/causeway/internal/testing/need"
	"github.com/causeway-sync/causeway/internal/tool/launch"
)

// Timeout bounds every wait of a test. It is no promise of speed.
const Timeout = 60 * time.Second

// CoreTimeout is the core_timeout of test nodes. On a busy machine, a healthy core can need more than the default to confirm a write.
const CoreTimeout = 15 * time.Second

// Binary returns the path of the causeway program: the one that CAUSEWAY_BINARY names, or else a new build.
func Binary(t testing.TB) string {
	t.Helper()
	need.System(t, "the causeway program")
	path, err := launch.BinaryForTests(t.Context(), need.Repository(t), t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	return path
}

// Start starts a program whose output goes to the log of the given name. It is killed when the test ends.
func Start(t testing.TB, name string, cmd *exec.Cmd) *launch.Process {
	t.Helper()
	return StartBy(t, name, cmd, cmd.Start)
}

// StartBy is [Start] through [launch.StartBy].
func StartBy(t testing.TB, name string, cmd *exec.Cmd, start func() error) *launch.Process {
	t.Helper()
	p, err := launch.StartBy(cmd, string(File(t, name)), start)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := p.Kill(); err != nil {
			t.Error(err)
		}
	})
	return p
}

// Running is a node or a proxy that runs in a goroutine.
type Running struct {
	stop context.CancelFunc
	done chan error
}

// Go calls run in a goroutine. The caller must call End.
func Go(run func(context.Context) error) *Running {
	ctx, cancel := context.WithCancel(context.Background())
	r := &Running{stop: cancel, done: make(chan error, 1)}
	go func() {
		defer close(r.done) // so that End may be called again
		r.done <- run(ctx)
	}()
	return r
}

// End stops the goroutine, waits for it, and fails the test if it returned an error.
func (r *Running) End(t testing.TB) {
	t.Helper()
	r.stop()
	if err := <-r.done; err != nil && !errors.Is(err, context.Canceled) {
		t.Errorf("a node or proxy ended with %v", err)
	}
	process.AwaitForks()
}

// Run calls run in a goroutine, until stop is called or the test ends.
func Run(t testing.TB, run func(context.Context) error) (stop func()) {
	r := Go(run)
	stop = func() { r.End(t) }
	t.Cleanup(stop)
	return stop
}

// Await waits until a condition holds, and ends the test if that takes longer than Timeout.
func Await(t testing.TB, what string, holds func() bool) {
	t.Helper()
	for deadline := time.Now().Add(Timeout); !holds(); <-time.After(20 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatalf("not within %v: %s", Timeout, what)
		}
	}
}
