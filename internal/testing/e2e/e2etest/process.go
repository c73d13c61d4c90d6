package e2etest

import (
	"cmp"
	"context"
	"os"
	"os/exec"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/need"
	"github.com/causeway-sync/causeway/internal/testing/nodetest"
	"github.com/causeway-sync/causeway/internal/tool/launch"
)

// NodeConfig describes a node in a process of its own. Without Binary, the node runs today's code.
// An edge without Spaces carries all spaces.
type NodeConfig = launch.Node

// Process is a node in a process of its own, which can be killed and started again on the same directory and ports.
// If the process ends by itself, the test fails.
type Process struct {
	t        testing.TB
	Config   NodeConfig
	log      nodetest.LogFile
	last     atomic.Pointer[launch.Process] // nil before the first start
	watchers sync.WaitGroup
}

// NewProcess prepares a node, which Start starts. It is killed when the test ends.
func NewProcess(t testing.TB, cfg NodeConfig) *Process {
	t.Helper()
	need.System(t, "a node in a process")
	p := &Process{t: t, Config: cfg, log: nodetest.File(t, cfg.Node)}
	t.Cleanup(func() {
		if run := p.running(); run != nil && t.Failed() {
			run.ExpectEnd()
			if run.Signal(syscall.SIGQUIT) == nil { // the log then shows what each goroutine waits for
				_ = run.Wait() // the status says only that it got the signal
			}
		}
		p.Kill()
		p.watchers.Wait()
	})
	return p
}

// URL gives the address of the node.
func (p *Process) URL() string { return p.Config.URL() }

// Start starts the node and waits until it has opened its store and its ports.
func (p *Process) Start() {
	p.t.Helper()
	cfg := p.Config
	cfg.Log = cmp.Or(cfg.Log, nodetest.Level())
	cfg.Flags = append([]string{"--core-timeout=" + nodetest.CoreTimeout.String()}, cfg.Flags...)
	if cfg.Role == "edge" {
		cfg.Site = cmp.Or(cfg.Site, "shop")
		if cfg.Spaces == nil {
			cfg.Spaces = []string{"*"}
		}
	}
	cmd := exec.Command(cmp.Or(cfg.Binary, todaysNode()), cfg.Args()...)
	cmd.Env = append(os.Environ(), BeNode)
	run, err := launch.Start(cmd, string(p.log))
	if err != nil {
		p.t.Fatal(err)
	}
	p.last.Store(run)
	ctx, cancel := context.WithTimeout(context.Background(), Timeout)
	defer cancel()
	if err := run.AwaitOpen(ctx); err != nil {
		p.t.Fatalf("start %s: %v", cfg.Node, err)
	}
	p.watchers.Go(func() {
		if run.Crashed() {
			p.t.Errorf("%s ended by itself: %v", cfg.Node, run.Wait())
		}
	})
}

// todaysNode returns the shipped binary if make has built it. Otherwise, and in a full run, the test binary is
// the node (see [Main]), so that the race detector watches the node too.
func todaysNode() string {
	if shipped := os.Getenv("CAUSEWAY_BINARY"); shipped != "" && !need.IsFull() {
		return shipped
	}
	return os.Args[0]
}

// running returns nil while the node is down.
func (p *Process) running() *launch.Process {
	if run := p.last.Load(); run != nil && run.Alive() {
		return run
	}
	return nil
}

// Kill ends the process without a chance to do anything.
func (p *Process) Kill() {
	if run := p.running(); run != nil {
		if err := run.Kill(); err != nil {
			p.t.Error(err)
		}
	}
}

// Terminate asks the process to end and returns how it did.
func (p *Process) Terminate() error {
	if run := p.running(); run != nil {
		return run.Stop(Timeout)
	}
	return nil
}

// Tail gives the end of what the process wrote.
func (p *Process) Tail() []byte { return []byte(launch.LastLines(p.log.Text(p.t), 6000)) }

// PID gives the id of the process, 0 when it does not run.
func (p *Process) PID() int {
	if run := p.running(); run != nil {
		return run.PID()
	}
	return 0
}

// MayEnd lets the process end by itself, and tells how it did when it has.
func (p *Process) MayEnd() <-chan error {
	run, outcome := p.last.Load(), make(chan error, 1)
	run.ExpectEnd()
	go func() { outcome <- run.Wait() }()
	return outcome
}
