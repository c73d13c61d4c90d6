package e2etest

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/core"
	"github.com/causeway-sync/causeway/edge"
	"github.com/causeway-sync/causeway/internal/node/compaction"
	"github.com/causeway-sync/causeway/internal/run/config"
	"github.com/causeway-sync/causeway/internal/sync/syncconfig"
)

// childVariable holds, as JSON, what node the test binary is to be instead of
// running tests. So the race detector watches the nodes too.
const childVariable = "CAUSEWAY_E2E_NODE"

// NodeConfig is what a node in a process of its own is told.
type NodeConfig struct {
	Role, Node, Data, API string
	NATS, Cluster         string   // of a core node
	Peers                 []string // of a core node
	Nodes                 int      // of a core node that does not know all peers
	Core                  []string // of an edge
	Spaces                []string // of an edge; none: all
	GuestIdle             string   // of an edge; empty: the default
	Gossip                string
	Join                  []string
	Retention             config.Duration // of a core node
	StreamBytes           config.Bytes    // of a core node; 0: as always
	Sync                  syncconfig.Keys
	Privacy               compaction.Config
	Log                   string
}

// Main runs the tests of a package, or the node that a test started the binary for. Each package
// whose tests start processes calls it from TestMain.
func Main(m *testing.M) {
	if text := os.Getenv(childVariable); text != "" {
		os.Exit(beNode(text))
	}
	os.Exit(m.Run())
}

// beNode runs one node until SIGTERM. It ends at once when the test that
// started it is gone, which it learns from the end of its standard input.
func beNode(text string) int {
	go func() {
		_, _ = io.Copy(io.Discard, os.Stdin)
		os.Exit(3)
	}()
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	if err := runNode(ctx, text); err != nil {
		fmt.Fprintln(os.Stderr, "node ended:", err)
		return 1
	}
	return 0
}

func runNode(ctx context.Context, text string) error {
	var c NodeConfig
	if err := json.Unmarshal([]byte(text), &c); err != nil {
		return err
	}
	var level slog.Level
	if err := level.UnmarshalText([]byte(c.Log)); err != nil {
		return err
	}
	log := slog.New(slog.NewTextHandler(os.Stderr, &slog.HandlerOptions{Level: level}))
	if c.Role == "core" {
		n, err := core.Open(ctx, c.coreConfig(), "test", log)
		if err != nil {
			return err
		}
		fmt.Println("ready")
		return n.Run(ctx)
	}
	n, err := edge.Open(ctx, c.edgeConfig(), "test", log)
	if err != nil {
		return err
	}
	fmt.Println("ready")
	return n.Run(ctx)
}

func (c NodeConfig) coreConfig() core.Config {
	cfg := core.DefaultConfig()
	cfg.Node, cfg.Data, cfg.API = c.Node, c.Data, c.API
	cfg.Sync, cfg.Privacy = c.Sync, c.Privacy
	cfg.NATS, cfg.Cluster, cfg.Peers, cfg.Size = c.NATS, c.Cluster, c.Peers, c.Nodes
	cfg.Gossip, cfg.Join, cfg.Retention = c.Gossip, c.Join, c.Retention
	cfg.StreamBytes = cmp.Or(c.StreamBytes, cfg.StreamBytes)
	return cfg
}

func (c NodeConfig) edgeConfig() edge.Config {
	cfg := edge.DefaultConfig()
	cfg.Node, cfg.Data, cfg.API = c.Node, c.Data, c.API
	cfg.Sync, cfg.Privacy = c.Sync, c.Privacy
	cfg.Core, cfg.Spaces = c.Core, []string{"*"}
	cfg.Gossip, cfg.Join, cfg.Site = c.Gossip, c.Join, "shop"
	if c.Spaces != nil {
		cfg.Spaces = c.Spaces
	}
	if c.GuestIdle != "" {
		if err := cfg.GuestIdle.UnmarshalText([]byte(c.GuestIdle)); err != nil {
			panic(err)
		}
	}
	return cfg
}

// Process is a node in a process of its own, which can be killed and started
// again on the same directory and ports.
type Process struct {
	t      testing.TB
	Config NodeConfig
	log    string // file with everything that the process wrote

	mu      sync.Mutex // guards what follows
	cmd     *exec.Cmd  // nil when it does not run
	stdin   io.Closer
	ended   chan struct{} // closed when the process has ended
	wanted  bool          // it was told to end
	outcome error
}

// NewProcess prepares a node, which Start starts. It is killed when the test ends.
func NewProcess(t testing.TB, cfg NodeConfig) *Process {
	t.Helper()
	if cfg.Log = os.Getenv("CAUSEWAY_LOG"); cfg.Log == "" {
		cfg.Log = "info"
	}
	p := &Process{t: t, Config: cfg, log: filepath.Join(t.ArtifactDir(), cfg.Node+".log")}
	t.Cleanup(func() {
		if t.Failed() { // the log then shows what each goroutine waits for
			_ = p.signal(syscall.SIGQUIT) // its outcome is that it was told to
		}
		p.Kill()
		p.judgeLog()
	})
	return p
}

// URL gives the address of the node.
func (p *Process) URL() string { return "http://" + p.Config.API }

// Start starts the node and waits until it answers. A port that somebody has
// taken meanwhile, for an outgoing connection say, is waited for.
func (p *Process) Start() {
	p.t.Helper()
	deadline := time.Now().Add(Timeout)
	for {
		err := p.tryStart()
		if err == nil {
			return
		}
		if !strings.Contains(err.Error(), "in use") || time.Now().After(deadline) {
			p.t.Fatalf("start %s: %v", p.Config.Node, err)
		}
		<-time.After(50 * time.Millisecond)
	}
}

// tryStart starts the node, and returns what it says when it does not come up.
func (p *Process) tryStart() error {
	text, err := json.Marshal(p.Config)
	if err != nil {
		return err
	}
	logFile, err := os.OpenFile(p.log, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	defer logFile.Close()
	before, err := logFile.Seek(0, io.SeekEnd)
	if err != nil {
		return err
	}
	cmd := exec.Command(os.Args[0])
	cmd.Env = append(os.Environ(), childVariable+"="+string(text))
	cmd.Stderr = logFile
	stdin, err := cmd.StdinPipe()
	if err != nil {
		return err
	}
	stdout, err := cmd.StdoutPipe()
	if err != nil {
		return err
	}
	if err := cmd.Start(); err != nil {
		return err
	}
	line, _ := bufio.NewReader(stdout).ReadString('\n') // an early end shows below
	ended := make(chan struct{})
	p.mu.Lock()
	p.cmd, p.stdin, p.ended, p.wanted = cmd, stdin, ended, line == ""
	p.mu.Unlock()
	go p.wait(cmd, ended)
	if line != "" {
		return nil
	}
	<-ended
	said, err := os.ReadFile(p.log)
	if err != nil {
		return err
	}
	return errors.New(strings.TrimSpace(string(said[before:])))
}

// wait notes how the process ended; an end that nobody asked for fails the test.
func (p *Process) wait(cmd *exec.Cmd, ended chan struct{}) {
	err := cmd.Wait()
	p.mu.Lock()
	defer p.mu.Unlock()
	if !p.wanted {
		p.t.Errorf("%s ended by itself: %v; log in %s\n%s", p.Config.Node, err, p.log, p.Tail())
	}
	p.cmd, p.outcome = nil, err
	close(ended)
}

// Kill ends the process without a chance to do anything.
func (p *Process) Kill() { _ = p.signal(syscall.SIGKILL) } // its outcome is that it was killed

// Terminate asks the process to end and returns how it did.
func (p *Process) Terminate() error { return p.signal(syscall.SIGTERM) }

func (p *Process) signal(s syscall.Signal) error {
	p.mu.Lock()
	cmd, ended := p.cmd, p.ended
	p.wanted = true
	p.mu.Unlock()
	if cmd == nil {
		return nil
	}
	if err := cmd.Process.Signal(s); err != nil && !errors.Is(err, os.ErrProcessDone) {
		return err
	}
	<-ended
	_ = p.stdin.Close() // closed by Wait already
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.outcome
}

// judgeLog fails the test for what no run may write.
func (p *Process) judgeLog() {
	said, err := os.ReadFile(p.log)
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		p.t.Errorf("read log of %s: %v", p.Config.Node, err)
	}
	for _, bad := range []string{"DATA RACE", "panic:", "fatal error:"} {
		if i := bytes.Index(said, []byte(bad)); i >= 0 {
			p.t.Errorf("log of %s has %q:\n%s", p.Config.Node, bad, said[max(0, i-200):min(len(said), i+4000)])
		}
	}
	if p.t.Failed() {
		p.t.Logf("end of the log of %s:\n%s", p.Config.Node, p.Tail())
	}
}

// Tail gives the end of what the process wrote.
func (p *Process) Tail() []byte {
	said, err := os.ReadFile(p.log)
	if err != nil {
		return []byte(err.Error())
	}
	return said[max(0, len(said)-6000):]
}

// PID gives the id of the process, 0 when it does not run.
func (p *Process) PID() int {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.cmd == nil {
		return 0
	}
	return p.cmd.Process.Pid
}

// MayEnd lets the process end by itself, and tells how it did when it has.
func (p *Process) MayEnd() <-chan error {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.wanted = true
	ended, outcome := p.ended, make(chan error, 1)
	go func() {
		<-ended
		p.mu.Lock()
		defer p.mu.Unlock()
		outcome <- p.outcome
	}()
	return outcome
}
