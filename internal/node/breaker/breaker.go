// Package breaker is the circuit breaker between a node and its core. While the core does not answer, a write at level
// core and a claim of a tool call fall back at once, and do not each wait for a timeout.
package breaker

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/causeway-sync/causeway/internal/node/degraded"
	"github.com/causeway-sync/causeway/internal/service"
)

// What an answer gives as its fallback: why the core did not do what was asked of it.
const (
	NoCore      = "no_core"          // the node is configured without one
	Timeout     = "core_timeout"     // it did not answer in time
	Unreachable = "core_unreachable" // the breaker is not closed: it was not asked
)

// Trips is how many failures in a row open the breaker.
const Trips = 3

// probeEvery is the pause between two looks at whether the core is there again.
const probeEvery = time.Second

// Breaker is the circuit breaker of the core: it keeps work that needs the core from waiting
// while the core does not answer. It opens after Trips failures in a row, and closes as soon as
// the core is heard of again, whoever hears it.
type Breaker struct {
	core  func() Requester
	modes *degraded.Modes

	mu       sync.Mutex
	failures int // in a row; guarded by mu
	probing  atomic.Bool

	// counts for the metrics, by outcome
	firm, fellBack atomic.Uint64
}

// Requester sends a request to the core and returns the first answer.
type Requester = func(ctx context.Context, subject string, data []byte) ([]byte, error)

// New returns a closed breaker. core returns how the core is asked, or nil if the node has none.
func New(core func() Requester, modes *degraded.Modes) *Breaker {
	return &Breaker{core: core, modes: modes}
}

// Firm counts a write that the core holds already, so that nothing had to be asked.
func (b *Breaker) Firm() { b.firm.Add(1) }

// state is the breaker's, in the terms of the pattern: it is half-open while the core is tried.
func (b *Breaker) state() string {
	b.mu.Lock()
	defer b.mu.Unlock()
	switch {
	case b.failures < Trips:
		return "closed"
	case b.probing.Load():
		return "half-open"
	}
	return "open"
}

func (b *Breaker) closed() bool { return b.state() == "closed" }

// Note counts whether the core did what it was asked for.
func (b *Breaker) Note(ok bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	wasOpen := b.failures >= Trips
	b.failures++
	if ok {
		b.failures = 0
	}
	if open := b.failures >= Trips; open != wasOpen {
		b.modes.Note(Unreachable, open,
			"the core did not take writes in time; those at level core are answered as local until it does again")
	}
}

// Do runs what needs the core while the breaker is closed; fallback names
// why it did not succeed. Whether the core is there again is tried by Run
// alone: that is nothing that a client should wait for.
func (b *Breaker) Do(ctx context.Context, ask func(context.Context, Requester) error) (fallback string) {
	defer func() {
		if fallback == "" {
			b.firm.Add(1)
		} else {
			b.fellBack.Add(1)
		}
	}()
	request := b.core()
	if request == nil {
		return NoCore
	}
	if !b.closed() {
		return Unreachable
	}
	err := ask(ctx, request)
	if err != nil {
		fallback = Timeout
	}
	if err == nil || ctx.Err() == nil { // else the client went away: that says nothing of the core
		b.Note(err == nil)
	}
	return fallback
}

// Run closes the breaker when the core is there again although nobody
// asks for it, until ctx ends. probe tries the core while the breaker is open.
func (b *Breaker) Run(ctx context.Context, probe func(context.Context) error) error {
	tick := time.NewTicker(probeEvery)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-tick.C:
		}
		if !b.closed() {
			b.probing.Store(true)
			b.Note(probe(ctx) == nil)
			b.probing.Store(false)
		}
	}
}

// Status returns the state of the breaker, and how often the core did what it was asked for.
func (b *Breaker) Status() *service.GuardStatus {
	return &service.GuardStatus{
		Breaker: b.state(), Firm: b.firm.Load(), FellBack: b.fellBack.Load(),
	}
}
