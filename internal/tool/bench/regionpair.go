package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/internal/tool/launch"
	"github.com/causeway-sync/causeway/internal/tool/linkproxy"
)

const (
	// regionTrip is the round trip between two regions.
	regionTrip = 80 * time.Millisecond
	// farHost is the address that core nodes advertise. A proxy listens there, so all that comes from another region is
	// delayed. Edges are given the direct address of their own region.
	farHost = "127.0.0.2"
	// regionLimit bounds a wait.
	regionLimit = 3 * time.Minute
)

// regionCore is a region of one core node.
type regionCore struct {
	*process
	data  string
	proxy *linkproxy.Proxy
}

// federation is a founded cluster with the regions eu and us.
type federation struct {
	b      *bench
	dir    string
	eu, us *regionCore
	ends   []func() error // of all that runs, in the order of the starts
}

// withRegions runs do with two regions that both hold all spaces.
func (b *bench) withRegions(ctx context.Context, name string, do func(*federation) error) (err error) {
	f := &federation{b: b, dir: filepath.Join(b.dir, "regions-"+name)}
	defer func() {
		for _, end := range slices.Backward(f.ends) {
			err = errors.Join(err, end())
		}
	}()
	if _, err := f.cluster(ctx, filepath.Join(f.dir, "eu-1"), "found", "bench", "--region", "eu", "--name", "eu-1"); err != nil {
		return err
	}
	if f.eu, err = f.startCore(ctx, "eu-1"); err != nil {
		return err
	}
	if err := f.enroll(ctx, f.eu, "us-1", "--core", "--region", "us"); err != nil {
		return err
	}
	if f.us, err = f.startCore(ctx, "us-1"); err != nil {
		return err
	}
	if err := f.place(ctx, "*", "eu,us"); err != nil {
		return err
	}
	return do(f)
}

// cluster runs causeway cluster on a data directory, and returns what it prints.
func (f *federation) cluster(ctx context.Context, data string, args ...string) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, regionLimit)
	defer cancel()
	return output(exec.CommandContext(ctx, f.b.binary, slices.Concat([]string{"cluster"}, args, []string{"--data", data})...))
}

func (f *federation) place(ctx context.Context, pattern, regions string) error {
	out, err := f.cluster(ctx, f.eu.data, "place", pattern, regions)
	if err == nil && !strings.Contains(out, "All regions have confirmed") {
		return fmt.Errorf("cluster place: %s", out)
	}
	return err
}

func (f *federation) enroll(ctx context.Context, at *regionCore, name string, flags ...string) error {
	invitation, err := f.cluster(ctx, at.data, append([]string{"invite", name}, flags...)...)
	if err == nil {
		_, err = f.cluster(ctx, filepath.Join(f.dir, name), "join", invitation)
	}
	return err
}

func (f *federation) stopLater(p *process) {
	f.ends = append(f.ends, func() error { p.stop(); return nil })
}

func (f *federation) startCore(ctx context.Context, name string) (c *regionCore, err error) {
	c = &regionCore{data: filepath.Join(f.dir, name)}
	nodes, err := launch.Layout(&f.b.ports, f.dir, 1, 0)
	if err != nil {
		return nil, err
	}
	nodes[0].Node, nodes[0].Data, nodes[0].Flags = name, c.data, []string{"--advertise", farHost}
	if c.process, err = f.b.startNode(ctx, nodes[0]); err != nil {
		return nil, err
	}
	f.stopLater(c.process)
	if c.proxy, err = f.delay(ctx, strings.TrimPrefix(c.nats, "nats://")); err != nil {
		return nil, err
	}
	return c, until(ctx, catchUpLimit, func() (bool, error) {
		st, err := c.status()
		return st.Core.Ready, err
	})
}

func (f *federation) enrollEdge(ctx context.Context, at *regionCore, space string) error {
	return f.enroll(ctx, at, "edge-"+space, "--spaces", space)
}

// fillEdge starts an edge that eu has enrolled, and gives the time until it has so many ops.
func (f *federation) fillEdge(ctx context.Context, space string, ops int) (*process, time.Duration, error) {
	began := time.Now()
	edge, err := f.runEdge(ctx, f.eu, space)
	if err == nil {
		err = awaitOps(ctx, edge, ops)
	}
	return edge, time.Since(began), err
}

func (f *federation) runEdge(ctx context.Context, at *regionCore, space string) (*process, error) {
	edge, err := f.b.edge(ctx, filepath.Join(f.dir, "edge-"+space), at.nats)
	if f.stopLater(edge); err != nil {
		return nil, err
	}
	return edge, until(ctx, catchUpLimit, edge.attached)
}

// delay starts a proxy for a target, on the same port of farHost.
func (f *federation) delay(ctx context.Context, target string) (*linkproxy.Proxy, error) {
	_, port, err := net.SplitHostPort(target)
	if err != nil {
		return nil, err
	}
	p := linkproxy.New(net.JoinHostPort(farHost, port), target, 1)
	p.Set(linkproxy.State{Up: true, Latency: regionTrip / 2})
	if err := p.Listen(ctx); err != nil {
		return nil, err
	}
	ctx, stop := context.WithCancel(ctx)
	ended := make(chan error, 1)
	go func() { ended <- p.Run(ctx) }()
	f.ends = append(f.ends, func() error { stop(); return <-ended })
	return p, nil
}

// connect mends or cuts the link between the regions.
func (f *federation) connect(up bool) {
	for _, c := range []*regionCore{f.eu, f.us} {
		c.proxy.Set(linkproxy.State{Up: up, Latency: regionTrip / 2})
	}
}

// crossedBytes counts what has gone between the regions, in both directions.
func (f *federation) crossedBytes() (n uint64) {
	for _, c := range []*regionCore{f.eu, f.us} {
		n += c.proxy.Stats(linkproxy.ToTarget).Bytes + c.proxy.Stats(linkproxy.FromTarget).Bytes
	}
	return n
}

// crossedAgain gives the ops of a cluster whose spaces are all in both regions, and how many more than these have crossed.
// Nothing may be written meanwhile.
func (f *federation) crossedAgain(ctx context.Context) (ops, again uint64, err error) {
	time.Sleep(2 * time.Second) // the status has the counts of the last full second, and an echo takes a round trip
	err = until(ctx, catchUpLimit, func() (bool, error) {
		eu, err := f.eu.status()
		us, unknown := f.us.status()
		crossed := eu.Crossed.Ops + us.Crossed.Ops
		ops, again = eu.ops(), crossed-eu.ops()
		return us.ops() == ops && crossed >= ops, errors.Join(err, unknown)
	})
	if err != nil {
		return 0, 0, fmt.Errorf("both regions have all ops: %w", err)
	}
	return ops, again, nil
}

// bareTrip measures the round trip of one byte through a proxy like those between the regions.
func (f *federation) bareTrip(ctx context.Context) (time.Duration, error) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return 0, err
	}
	defer l.Close()
	p, err := f.delay(ctx, l.Addr().String())
	if err != nil {
		return 0, err
	}
	near, err := net.Dial("tcp", p.Addr())
	if err != nil {
		return 0, err
	}
	defer near.Close()
	far, err := l.Accept()
	if err != nil {
		return 0, err
	}
	defer far.Close()
	took, one := make([]time.Duration, 11), []byte{0}
	for i := range took {
		began := time.Now()
		for _, way := range [][2]net.Conn{{near, far}, {far, near}} {
			if _, err := way[0].Write(one); err != nil {
				return 0, err
			}
			if _, err := io.ReadFull(way[1], one); err != nil {
				return 0, err
			}
		}
		took[i] = time.Since(began)
	}
	return median(took), nil
}
