package main

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"time"
)

// build makes the program that is measured, unless one is given.
func (b *bench) build(ctx context.Context) error {
	if b.binary != "" {
		return nil
	}
	b.binary = filepath.Join(b.dir, "causeway")
	c := exec.CommandContext(ctx, "go", "build", "-trimpath", "-ldflags", "-s -w", "-o", b.binary, "./cmd/causeway")
	c.Env = append(os.Environ(), "CGO_ENABLED=0")
	if out, err := c.CombinedOutput(); err != nil {
		return fmt.Errorf("build causeway (run this in the root of the module): %w: %s", err, out)
	}
	return nil
}

// process is a child that runs until it is stopped.
type process struct {
	cmd  *exec.Cmd
	url  string // of its API
	nats string // where edges connect, of a core node
	errs bytes.Buffer
}

var addresses = regexp.MustCompile(`(http|nats)://[0-9.:]+`)

// start starts a program that prints its addresses in its first line.
func start(name string, args ...string) (*process, error) {
	p := &process{cmd: exec.Command(name, args...)}
	p.cmd.Stderr = &p.errs
	p.cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	out, err := p.cmd.StdoutPipe()
	if err != nil {
		return nil, err
	}
	if err := p.cmd.Start(); err != nil {
		return nil, err
	}
	first, err := bufio.NewReader(out).ReadString('\n')
	if err != nil {
		return nil, fmt.Errorf("%s %v: %w: %s", name, args, errors.Join(err, p.cmd.Wait()), p.errs.String())
	}
	for _, a := range addresses.FindAllString(first, -1) {
		if strings.HasPrefix(a, "http") {
			p.url = a
		} else {
			p.nats = a
		}
	}
	return p, nil
}

// stop ends the process as a service manager would, and tells how long it took.
func (p *process) stop() {
	if p == nil || p.cmd.ProcessState != nil {
		return
	}
	_ = p.cmd.Process.Signal(syscall.SIGTERM) // gone already: Wait tells
	kill := time.AfterFunc(10*time.Second, func() { _ = p.cmd.Process.Kill() })
	defer kill.Stop()
	if err := p.cmd.Wait(); err != nil {
		progress("%s: %v: %s", p.cmd, err, p.errs.String())
	}
}

func (p *process) host() string { return strings.TrimPrefix(p.url, "http://") }

// ready waits until the node takes writes.
func (p *process) ready(ctx context.Context) error {
	return until(ctx, 30*time.Second, func() (bool, error) {
		res, err := http.Get(p.url + "/readyz?durability=local")
		if err != nil {
			return false, nil
		}
		return res.StatusCode == http.StatusOK, res.Body.Close()
	})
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
	text, err := os.ReadFile(fmt.Sprintf("/proc/%d/%s", p.cmd.Process.Pid, file))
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

// until asks done again and again, often at first: asking costs the node too.
func until(ctx context.Context, limit time.Duration, done func() (bool, error)) error {
	deadline := time.Now().Add(limit)
	for pause := time.Millisecond; ; pause = min(pause*5/4, 25*time.Millisecond) {
		ok, err := done()
		if ok || err != nil {
			return err
		}
		if time.Now().After(deadline) {
			return fmt.Errorf("did not happen within %v", limit)
		}
		select {
		case <-ctx.Done():
			return context.Cause(ctx)
		case <-time.After(pause):
		}
	}
}

// edge starts an edge; core is where it connects, empty for an edge alone.
func (b *bench) edge(ctx context.Context, dir, core string, more ...string) (*process, error) {
	name := filepath.Base(dir)
	args := []string{"edge", "--node", name, "--data", dir, "--api", "127.0.0.1:0", "--core", core, "--log", "warn"}
	p, err := start(b.binary, append(args, more...)...)
	if err != nil {
		return nil, err
	}
	return p, p.ready(ctx)
}

// cores starts a cluster of n core nodes below dir, with further flags.
func (b *bench) cores(ctx context.Context, dir string, n int, flags ...string) ([]*process, error) {
	nodes, err := b.startCores(dir, n, flags...)
	if err != nil {
		return nil, err
	}
	for _, p := range nodes {
		if err := p.ready(ctx); err != nil {
			stopAll(nodes)
			return nil, fmt.Errorf("core node: %w: %s", err, p.errs.String())
		}
	}
	return nodes, nil
}

// startCores is cores without the wait until they are ready.
func (b *bench) startCores(dir string, n int, flags ...string) ([]*process, error) {
	peers := make([]string, n)
	for i := range peers {
		addr, err := freeAddress()
		if err != nil {
			return nil, err
		}
		peers[i] = addr
	}
	var nodes []*process
	for i := range n {
		name := fmt.Sprintf("core-%d", i+1)
		args := []string{"core", "--node", name, "--data", filepath.Join(dir, name), "--api", "127.0.0.1:0",
			"--nats", "127.0.0.1:0", "--log", "warn"}
		if n > 1 {
			args = append(args, "--cluster", peers[i], "--peers", strings.Join(peers, ","))
		}
		p, err := start(b.binary, append(args, flags...)...)
		if err != nil {
			stopAll(nodes)
			return nil, err
		}
		nodes = append(nodes, p)
	}
	return nodes, nil
}

func stopAll(nodes []*process) {
	for _, p := range nodes {
		p.stop()
	}
}

// freeAddress gives an address that nobody listens on now.
func freeAddress() (string, error) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return "", err
	}
	return l.Addr().String(), l.Close()
}
