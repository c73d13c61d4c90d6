package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/causeway-sync/causeway/internal/tool/httpraw"
)

const (
	overloadTimes   = 5    // how many times its capacity an edge is offered
	overloadClients = 2048 // who together want that
	recoverWithin   = 10 * time.Second
)

// overload is what came of too much load.
type overload struct {
	good, shed        float64 // a second
	share             float64 // of a processor, that the node had meanwhile
	bare              int     // refusals without Retry-After
	other             int     // answers that are neither 2xx nor 503
	p50, p99, longest time.Duration
}

// overloadLine has more clients at an edge, which runs on one processor, than it
// can serve: what it still does, how long that takes, and how soon it is itself
// again.
func overloadLine(ctx context.Context, b *bench) error {
	p, err := b.edgeWith(ctx, filepath.Join(b.dir, "overload-1"), "GOMAXPROCS=1")
	if err != nil {
		return err
	}
	defer p.stop()
	const sessions = 256
	if err := open(p.host(), "o", sessions); err != nil {
		return err
	}
	body := messageBody(payloadBytes)
	request := func(c *httpraw.Client, i int) []byte {
		return c.Request(http.MethodPost, fmt.Sprintf("%s/o%d/messages", sessionsPath, i%sessions), body)
	}
	var capacity writes
	calm, err := p.using(func() error {
		capacity, err = load(p.host(), clients, 2*b.span, request)
		return err
	})
	if err != nil {
		return err
	}
	o, err := flood(ctx, p, capacity.rate*overloadTimes, 4*b.span, request)
	if err != nil {
		return err
	}
	recovered, err := recovery(p.host(), capacity, b.span/4, request)
	if err != nil {
		return err
	}
	b.add(row{what: fmt.Sprintf("overload: %d clients want %d times the capacity", overloadClients, overloadTimes),
		budget: ">= 0.8 of capacity", measured: fmt.Sprintf("%.0f/s done, %.0f/s refused", o.good, o.shed),
		reference: fmt.Sprintf("capacity %.0f/s", capacity.rate), ratio: ratio(o.good, capacity.rate),
		verdict: judge(o.good >= 0.8*capacity.rate)})
	b.add(row{what: "  writes for a second of the node's processor time, refusals included",
		measured:  fmt.Sprintf("%.0f; it had %.2f of a processor", o.good/o.share, o.share),
		reference: fmt.Sprintf("%.0f; %.2f", capacity.rate/calm, calm), ratio: ratio(o.good/o.share, capacity.rate/calm)})
	b.add(row{what: "  time of what is done",
		measured:  fmt.Sprintf("p50 %s, p99 %s, longest %s", millis(o.p50), millis(o.p99), millis(o.longest)),
		reference: fmt.Sprintf("without overload p50 %s, p99 %s", millis(capacity.p50), millis(capacity.p99))})
	b.add(row{what: "  refusals without Retry-After, other answers", budget: "none",
		measured: fmt.Sprintf("%d, %d", o.bare, o.other), verdict: judge(o.bare == 0 && o.other == 0)})
	b.add(row{what: "  recovery", budget: "<= " + recoverWithin.String(), measured: millis(recovered),
		verdict: judge(recovered <= recoverWithin)})
	return nil
}

// using is how much of a processor the process had while f ran.
func (p *process) using(f func() error) (share float64, err error) {
	began := time.Now()
	before, err := p.processor()
	if err != nil {
		return 0, err
	}
	if err := f(); err != nil {
		return 0, err
	}
	after, err := p.processor()
	return (after - before).Seconds() / time.Since(began).Seconds(), err
}

// edgeWith starts an edge without a core, with more in its environment.
func (b *bench) edgeWith(ctx context.Context, dir string, env ...string) (*process, error) {
	for _, e := range env {
		name, value, _ := strings.Cut(e, "=")
		before, had := os.LookupEnv(name)
		if err := os.Setenv(name, value); err != nil {
			return nil, err
		}
		defer func() {
			if had {
				_ = os.Setenv(name, before) // it was set before
			} else {
				_ = os.Unsetenv(name)
			}
		}()
	}
	return b.edge(ctx, dir, "")
}

// flood has many clients want to send requests at a rate together, whatever
// becomes of them. Each waits for the answer to its own before it sends the next.
func flood(ctx context.Context, p *process, rate float64, span time.Duration, request func(*httpraw.Client, int) []byte) (
	overload, error,
) {
	crowd := make([]*httpraw.Client, overloadClients)
	for i := range crowd {
		c, err := httpraw.Dial(p.host())
		if err != nil {
			return overload{}, err
		}
		defer c.Conn.Close()
		crowd[i] = c
	}
	f := &flooding{rate: rate, span: span}
	errs := make([]error, len(crowd))
	share, err := p.using(func() error {
		var all sync.WaitGroup
		f.began = time.Now()
		for i, c := range crowd {
			all.Go(func() { errs[i] = f.client(ctx, c, request(c, i)) })
		}
		all.Wait()
		return errors.Join(errs...)
	})
	o := f.overload
	seconds := time.Since(f.began).Seconds()
	o.good, o.shed = float64(len(f.took))/seconds, float64(f.refused)/seconds
	o.share, o.p50, o.p99 = share, quantile(f.took, 0.5), quantile(f.took, 0.99)
	if len(f.took) > 0 {
		o.longest = slices.Max(f.took)
	}
	return o, err
}

type flooding struct {
	began time.Time
	rate  float64
	span  time.Duration
	next  atomic.Int64

	mu      sync.Mutex // guards what follows
	took    []time.Duration
	refused int
	overload
}

// client sends what is due over one connection.
func (f *flooding) client(ctx context.Context, c *httpraw.Client, data []byte) error {
	for ctx.Err() == nil {
		at := f.began.Add(time.Duration(float64(f.next.Add(1)) / f.rate * float64(time.Second)))
		if wait := time.Until(at); wait > 0 {
			time.Sleep(wait)
		}
		sent := time.Now()
		if sent.Sub(f.began) >= f.span {
			return nil
		}
		status, err := c.Do(data)
		if err != nil {
			return err
		}
		f.count(status, c.RetryAfter, time.Since(sent))
	}
	return ctx.Err()
}

func (f *flooding) count(status int, told bool, took time.Duration) {
	f.mu.Lock()
	defer f.mu.Unlock()
	switch {
	case status/100 == 2:
		f.took = append(f.took, took)
	case status != http.StatusServiceUnavailable:
		f.other++
	default:
		f.refused++
		if !told {
			f.bare++
		}
	}
}

// recovery is how long after the overload it takes until a window of normal
// load meets no refusal and half of the capacity.
func recovery(host string, capacity writes, window time.Duration, request func(*httpraw.Client, int) []byte) (
	time.Duration, error,
) {
	began := time.Now()
	for time.Since(began) < 3*recoverWithin {
		at := time.Since(began)
		w, err := load(host, clients, window, request)
		if err == nil && w.rate >= capacity.rate/2 {
			return at, nil
		}
	}
	return 0, fmt.Errorf("not recovered within %v", 3*recoverWithin)
}
