package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/internal/tool/launch"
	"github.com/causeway-sync/causeway/internal/tool/launch/ports"
)

// processLimit bounds the start and the stop of a server.
const processLimit = time.Minute

// process is a server that runs until it is stopped.
type process struct {
	*launch.Process
	url  string // of its API
	nats string // where edges connect, of a core node
}

// start starts a server with a log of its own.
func (b *bench) start(cmd *exec.Cmd) (*process, error) {
	p, err := launch.Start(cmd, filepath.Join(b.dir, fmt.Sprint(b.started.Add(1), ".log")))
	if err != nil {
		return nil, err
	}
	return &process{Process: p}, nil
}

// startNode starts a node, and waits until it has opened its ports.
func (b *bench) startNode(ctx context.Context, n launch.Node) (*process, error) {
	n.Log = "warn"
	p, err := b.start(exec.Command(b.binary, n.Args()...))
	if err != nil {
		return nil, err
	}
	p.url, p.nats = n.URL(), "nats://"+n.NATS
	ctx, cancel := context.WithTimeout(ctx, processLimit)
	defer cancel()
	if err := p.AwaitOpen(ctx); err != nil {
		return nil, errors.Join(fmt.Errorf("start %s: %w", n.Node, err), p.Kill())
	}
	return p, nil
}

// stop ends the process as a service manager would.
func (p *process) stop() {
	if p == nil {
		return
	}
	if err := p.Stop(processLimit); err != nil {
		progress("process %d: %v: %s", p.PID(), err, p.Output())
	}
}

func (p *process) host() string { return strings.TrimPrefix(p.url, "http://") }

// ready waits until the node takes writes.
func (p *process) ready(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, processLimit)
	defer cancel()
	return p.AwaitReady(ctx, p.url)
}

// anon gives the anonymous memory of the process in bytes.
func (p *process) anon() (int64, error) {
	kb, err := p.counter("status", "RssAnon")
	return kb << 10, err
}

// written gives the bytes that the process has had written to disks.
func (p *process) written() (int64, error) { return p.counter("io", "write_bytes") }

// counter reads a number from one of the kernel's files about the process.
func (p *process) counter(file, name string) (int64, error) {
	text, err := os.ReadFile(fmt.Sprintf("/proc/%d/%s", p.PID(), file))
	if err != nil {
		return 0, err
	}
	for l := range strings.Lines(string(text)) {
		if rest, ok := strings.CutPrefix(l, name+":"); ok {
			return strconv.ParseInt(strings.Fields(rest)[0], 10, 64)
		}
	}
	return 0, fmt.Errorf("this system does not tell %s of a process", name)
}

// metric reads one of the node's figures.
func (p *process) metric(name string) (string, error) {
	res, err := http.Get(p.url + "/metrics")
	if err != nil {
		return "", err
	}
	defer res.Body.Close()
	text, err := io.ReadAll(res.Body)
	for l := range strings.Lines(string(text)) {
		if value, ok := strings.CutPrefix(l, name+" "); ok {
			return strings.TrimSpace(value), nil
		}
	}
	return "", errors.Join(err, fmt.Errorf("%s has no %s", p.url, name))
}

// output runs a program and gives what it printed. An error has what the program complained of.
func output(c *exec.Cmd) (string, error) {
	var complaints bytes.Buffer
	c.Stderr = &complaints
	out, err := c.Output()
	if err != nil {
		return "", fmt.Errorf("%s: %w: %s", c.Path, err, &complaints)
	}
	return strings.TrimSpace(string(out)), nil
}

// until is [launch.Until] with a time limit.
func until(ctx context.Context, limit time.Duration, done func() (bool, error)) error {
	ctx, cancel := context.WithTimeoutCause(ctx, limit, fmt.Errorf("did not happen within %v", limit))
	defer cancel()
	return launch.Until(ctx, done)
}

// edge starts an edge; core is where it connects, empty for an edge alone.
func (b *bench) edge(ctx context.Context, dir, core string, flags ...string) (*process, error) {
	api, err := b.ports.Address(ports.Loopback)
	if err != nil {
		return nil, err
	}
	p, err := b.startNode(ctx, launch.Node{Role: "edge", Node: filepath.Base(dir), Data: dir, API: api, Core: []string{core}, Flags: flags})
	if err != nil {
		return nil, err
	}
	return p, p.ready(ctx)
}

// cores starts a cluster of n core nodes below dir, with further flags.
func (b *bench) cores(ctx context.Context, dir string, n int, flags ...string) ([]*process, error) {
	nodes, err := launch.Layout(&b.ports, dir, n, 0)
	if err != nil {
		return nil, err
	}
	cores := make([]*process, n)
	if err := inParallel(n, func(i int) (err error) {
		nodes[i].Flags = flags
		if cores[i], err = b.startNode(ctx, nodes[i]); err != nil {
			return err
		}
		return cores[i].ready(ctx)
	}); err != nil {
		stopAll(cores)
		return nil, err
	}
	return cores, nil
}

func stopAll(nodes []*process) {
	for _, p := range nodes {
		p.stop()
	}
}
