package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"
)

// cycleLimit is the time after which an edge that has not finished a cycle counts as stuck.
const cycleLimit = 5 * time.Minute

// contender is a system of the part "lasting", with its sessions.
type contender struct {
	system
	talks  []talk
	conns  []talker
	failed error // it takes no further part

	cold, busy, indexed tally // see [stage.fullSpeed]
	took                []time.Duration
	cycles              []time.Duration // how long each took
	peak                resident

	slow, slowIndexed tally // see [stage.humanSpeed]
	recordBytes       int64 // of a slow turn
}

// tally is what a system has spent: since its start, or for one turn. The zero value is a figure that was not measured.
type tally struct {
	usage
	written, coreWritten int64 // bytes, only of an edge and its core
}

func (t tally) plus(u tally) tally {
	return tally{usage{t.server + u.server, t.core + u.core}, t.written + u.written, t.coreWritten + u.coreWritten}
}

// perTurn shares what was spent since an earlier tally among turns.
func (t tally) perTurn(before tally, turns int) tally {
	d, n := time.Duration(turns), int64(turns)
	return tally{usage{(t.server - before.server) / d, (t.core - before.core) / d}, (t.written - before.written) / n, (t.coreWritten - before.coreWritten) / n}
}

func (t tally) String() string {
	return fmt.Sprintf("%d + %d µs, %d + %d KB", t.server.Microseconds(), t.core.Microseconds(), t.written/1000, t.coreWritten/1000)
}

// try does some work, unless the contender has failed before. A failure does not concern the other contenders.
func (c *contender) try(what string, work func() error) {
	if c.failed != nil {
		return
	}
	if err := work(); err != nil {
		c.failed = fmt.Errorf("%s, %s: %w", c.name, what, err)
		progress("FAILED: %v", c.failed)
	}
}

// tryAll is [contender.try] for all at the same time.
func tryAll(all []*contender, what string, work func(*contender) error) {
	var running sync.WaitGroup
	for _, c := range all {
		running.Go(func() { c.try(what, func() error { return work(c) }) })
	}
	running.Wait()
}

func (c *contender) tally() (t tally, err error) {
	if t.usage, err = c.usage(); err != nil || !c.edge {
		return t, err
	}
	var failed error
	t.written, err = c.server.written()
	t.coreWritten, failed = c.core.written()
	return t, errors.Join(err, failed)
}

// spentOn returns what work cost for each of so many turns.
func (c *contender) spentOn(turns int, work func() error) (tally, error) {
	before, err := c.tally()
	if err == nil {
		err = work()
	}
	after, failed := c.tally()
	if err := cmp.Or(err, failed); err != nil {
		return tally{}, err
	}
	return after.perTurn(before, turns), nil
}

// connect gives each client a connection. An edge closes idle ones, so it gets new ones each time. A database keeps its
// connections, because each new one would cost PostgreSQL a process with cold caches.
func (c *contender) connect(ctx context.Context) error {
	limit := cycleLimit
	if !c.edge {
		if limit = 6 * time.Hour; c.conns != nil {
			return nil
		}
	}
	c.hangUp()
	ctx, cancel := context.WithTimeout(ctx, limit) // the connections keep the deadline
	defer cancel()
	for range clients {
		conn, err := c.dial(ctx)
		if err != nil {
			return err
		}
		c.conns = append(c.conns, conn)
	}
	return nil
}

func (c *contender) hangUp() {
	for _, conn := range c.conns {
		_ = conn.Close() // the server may have closed it, and every answer has been checked
	}
	c.conns = nil
}

// turns takes one turn in each of talks, and returns their times. A turn is due one gap after the one before.
func (c *contender) turns(ctx context.Context, talks []talk, gap time.Duration) ([]time.Duration, error) {
	took, began := make([]time.Duration, len(talks)), time.Now()
	return took, atOnce(len(c.conns), func(i int) (err error) {
		for n := i; n < len(talks) && err == nil; n += len(c.conns) {
			time.Sleep(time.Until(began.Add(time.Duration(n) * gap)))
			at := time.Now()
			err = cmp.Or(takeTurn(c.conns[i], &talks[n]), ctx.Err())
			took[n] = time.Since(at)
		}
		return err
	})
}

// cycle takes one turn in each session at full speed, and waits until the system is at rest.
func (c *contender) cycle(ctx context.Context, what string) (tally, error) {
	stop := c.server.watchMemory(&c.peak)
	cost, err := c.spentOn(len(c.talks), func() error {
		if err := c.connect(ctx); err != nil {
			return err
		}
		began := time.Now()
		took, err := c.turns(ctx, c.talks, 0)
		if err != nil {
			return err
		}
		c.took, c.cycles = append(c.took, took...), append(c.cycles, time.Since(began))
		_, err = c.rest(ctx)
		return err
	})
	if err = errors.Join(err, stop()); err == nil {
		progress("%s, %s: %s, %v", c.name, what, perSecond(c.rateOf(c.cycles[len(c.cycles)-1])), cost)
	}
	return cost, err
}

func (c *contender) rateOf(cycle time.Duration) float64 {
	return float64(len(c.talks)) / cycle.Seconds()
}

// speed gives the rate and the times of all cycles together.
func (c *contender) speed() result {
	var total time.Duration
	for _, cycle := range c.cycles {
		total += cycle
	}
	r := result{name: c.name, writes: writesOf(c.took, total), slowest: c.rateOf(slices.Max(c.cycles)), fastest: c.rateOf(slices.Min(c.cycles))}
	if c.edge {
		r.peak = c.peak
	}
	return r
}
