// Package load has many clients talk to nodes at a time, as people and agents do. It measures how
// long they wait, and looks afterwards whether each message is there once.
package load

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"slices"
	"sync"
	"time"
)

// Node is a node that clients talk to.
type Node struct {
	Over  Protocol
	Host  string      // HOST:PORT
	TLS   *tls.Config // nil: without
	Token string      // empty: none

	dial func() net.Conn // tests connect through it, and not to Host; nil otherwise
}

// Config says what is to be done.
type Config struct {
	Nodes   []Node // clients are spread over them
	Space   string
	Clients int
	// Rates are tried one after the other: so many turns a second of all clients together, 0 for
	// as many as go. Without any there is a curve up to what the nodes take.
	Rates    []float64
	Span     time.Duration // of each rate
	Appends  bool          // a turn is one message
	Progress func(line string)
}

// shares of what the nodes take at most, for a curve.
var shares = []float64{0.1, 0.25, 0.5, 0.7, 0.8, 0.9, 1}

// warmUp is how long clients talk before it counts.
const warmUp = 300 * time.Millisecond

// Run puts the nodes under load. It ends early with ctx.
func Run(ctx context.Context, cfg Config) (*Report, error) {
	r := &Report{Clients: cfg.Clients, Appends: cfg.Appends}
	for _, n := range cfg.Nodes {
		r.Nodes = append(r.Nodes, string(n.Over)+"://"+n.Host)
	}
	workers := make([]*worker, cfg.Clients)
	name := rand.Text()[:8]
	for i := range workers {
		workers[i] = &worker{cfg: &cfg, at: i % len(cfg.Nodes), name: fmt.Sprintf("load-%s-%d", name, i)}
	}
	defer func() {
		for _, w := range workers {
			w.hangUp()
		}
	}()
	rates := cfg.Rates
	if len(rates) == 0 {
		rates = []float64{0}
	}
	for i := 0; i < len(rates); i++ {
		step, err := measure(ctx, &cfg, workers, rates[i])
		if err != nil {
			return nil, err
		}
		r.Steps = append(r.Steps, step)
		if i == 0 && len(cfg.Rates) == 0 {
			for _, share := range shares {
				rates = append(rates, max(share*step.Done, 1))
			}
		}
	}
	slices.SortStableFunc(r.Steps, func(a, b Step) int { return cmp.Compare(a.Asked, b.Asked) })
	r.Bend = bend(r.Steps)
	cfg.Progress("looking whether each message is there once")
	return r, check(ctx, r, workers)
}

// measure has all clients talk for a while.
func measure(ctx context.Context, cfg *Config, workers []*worker, rate float64) (Step, error) {
	begun := time.Now()
	from := begun.Add(min(warmUp, cfg.Span/4))
	until := from.Add(cfg.Span)
	var all sync.WaitGroup
	for i, w := range workers {
		w.reset()
		all.Go(func() {
			gap := time.Duration(0)
			if rate > 0 {
				gap = time.Duration(float64(len(workers)) / rate * float64(time.Second))
			}
			w.run(ctx, begun.Add(gap*time.Duration(i)/time.Duration(len(workers))), gap, from, until)
		})
	}
	done := make(chan struct{})
	go func() {
		all.Wait()
		close(done)
	}()
	tick := time.NewTicker(time.Second)
	defer tick.Stop()
	for {
		select {
		case <-tick.C:
			cfg.Progress(live(workers, rate))
		case <-done:
			s := Step{Asked: rate}
			s.sum(workers, cfg.Span)
			if s.Done == 0 {
				return s, cmp.Or(s.fault, errors.New("nothing was answered"))
			}
			return s, context.Cause(ctx)
		}
	}
}
