package live

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/tool/launch"
	"github.com/causeway-sync/causeway/sim/plan"
)

// member is a node of the run: a directory, addresses, and most of the time a
// process.
type member struct {
	lane      string // name in the history; that of a clone is its own
	plan      plan.NodePlan
	dir       string   // of its data
	api       string   // HOST:PORT
	command   []string // that runs it
	original  *member  // the node that this is a clone of
	inspected bool     // only looked at: nobody minds how it ends

	life sync.Mutex // held by whoever starts, ends or harms the node; above what follows

	mu     sync.Mutex      // guards what follows
	child  *launch.Process // nil when it was not started yet
	paused bool
	gone   bool // for good
	harmed bool // its files were damaged, so it may refuse to start
}

// store is the directory of the node's Badger store, streams that of JetStream.
func (m *member) store() string {
	if m.plan.Core {
		return filepath.Join(m.dir, "store")
	}
	return m.dir
}

func (m *member) streams() string { return filepath.Join(m.dir, "streams") }

func (m *member) url() string { return "http://" + m.api }

// process gives the node's process if it runs.
func (m *member) process() (c *launch.Process, paused bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.child == nil || !m.child.Alive() {
		return nil, false
	}
	return m.child, m.paused
}

func (m *member) isGone() bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.gone
}

func (m *member) leave() {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.gone = true
}

func (m *member) harm() {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.harmed = true
}

func (m *member) wasHarmed() bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.harmed
}

// startError says why a node did not come up.
type startError struct{ lane, text string }

func (e *startError) Error() string { return fmt.Sprintf("%s does not start: %s", e.lane, e.text) }

// start starts the node, unless it runs or is gone, and waits until it takes
// writes. An address that somebody has taken meanwhile, for an outgoing
// connection say, is waited for. Callers hold life.
func (m *member) start(ctx context.Context, r *run) error {
	if c, _ := m.process(); c != nil || m.isGone() {
		return nil
	}
	patience, cancel := context.WithTimeoutCause(ctx, r.opt.Patience,
		&startError{m.lane, fmt.Sprintf("not ready within %v", r.opt.Patience)})
	defer cancel()
	for {
		cmd := exec.Command(m.command[0], m.command[1:]...)
		cmd.Env = append(os.Environ(), r.opt.Env...)
		c, err := launch.Start(cmd, m.logFile(r))
		if err != nil {
			return err
		}
		m.mu.Lock()
		m.child, m.paused = c, false
		m.mu.Unlock()
		if err = c.AwaitReady(patience, m.url()); err == nil {
			go func() {
				if c.Crashed() {
					r.died(ctx, m, c)
				}
			}()
			return nil
		}
		if !errors.Is(err, launch.ErrEnded) {
			return errors.Join(err, c.Kill())
		}
		if said := lastWords(c.Output()); !strings.Contains(said, "in use") || !pause(patience, retryPause) {
			return &startError{m.lane, said}
		}
	}
}

// lastWords returns as much of the end of a log as a report shows.
func lastWords(log string) string { return launch.LastLines(log, 800) }

func (m *member) logFile(r *run) string { return filepath.Join(r.dir, m.lane+".log") }

// Pauses between looks at something that takes a while.
const (
	retryPause   = 50 * time.Millisecond
	firstLook    = 10 * time.Millisecond
	longestPause = 200 * time.Millisecond
)

// stopWithin is how long a node may take to stop when asked to (F62).
const stopWithin = 15 * time.Second

// kill ends the node as kill -9 does. Callers hold life.
func (m *member) kill() error {
	if c, _ := m.process(); c != nil {
		return c.Kill()
	}
	return nil
}

// stop asks the node to end. Callers hold life.
func (m *member) stop() error {
	c, paused := m.process()
	if c == nil {
		return nil
	}
	if paused {
		if err := m.resume(); err != nil {
			return err
		}
	}
	return c.Stop(stopWithin)
}

// freeze stops the process where it is.
func (m *member) freeze() error { return m.send(syscall.SIGSTOP, true) }

// resume lets a frozen process go on.
func (m *member) resume() error { return m.send(syscall.SIGCONT, false) }

func (m *member) send(s syscall.Signal, paused bool) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.child == nil || !m.child.Alive() {
		return nil
	}
	if err := m.child.Signal(s); err != nil {
		return fmt.Errorf("signal %v to %s: %w", s, m.lane, err)
	}
	m.paused = paused
	return nil
}

// pause waits; it is false if ctx ended first.
func pause(ctx context.Context, d time.Duration) bool {
	return lifecycle.Sleep(ctx, d) == nil
}

// removeAll removes a directory of the run.
func removeAll(dir string) error {
	if err := os.RemoveAll(dir); err != nil {
		return fmt.Errorf("remove %s: %w", dir, err)
	}
	return nil
}
