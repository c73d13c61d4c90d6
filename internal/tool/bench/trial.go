package main

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"
)

// trial is one load on one system: a row of the comparison.
type trial struct {
	system
	step    step
	talks   []talk // client i has the talks i, i+clients, …, and goes round them
	clients int
	span    time.Duration

	at     [clients]int // for each client, how far behind its first talk the next one is
	rounds []outcome
}

// outcome is what one round of a trial came to.
type outcome struct {
	writes
	cost usage // of one step
}

// trial makes a trial with the usual clients and sessions, whose names begin with prefix.
func (s *stage) trial(on system, prefix string, do step) *trial {
	return &trial{system: on, step: do, talks: newTalks(prefix, activeSessions, false), clients: clients, span: s.span}
}

// connected calls do with a new connection for each client.
func (t *trial) connected(ctx context.Context, do func([]talker) error) error {
	ctx, cancel := context.WithTimeout(ctx, 30*time.Minute+10*t.span)
	defer cancel()
	conns := make([]talker, t.clients)
	err := atOnce(t.clients, func(i int) error {
		c, err := t.dial(ctx)
		if err == nil {
			conns[i] = c
		}
		return err
	})
	if err == nil {
		err = do(conns)
	}
	for _, c := range conns {
		if c != nil {
			err = cmp.Or(err, c.Close())
		}
	}
	if err != nil {
		return fmt.Errorf("%s: %w", t.name, err)
	}
	return nil
}

// seed makes the sessions that do not exist yet, and waits until the system is at rest.
func (t *trial) seed(ctx context.Context) error {
	err := t.begin(ctx)
	if err == nil {
		_, err = t.rest(ctx)
	}
	return err
}

func (t *trial) begin(ctx context.Context) error {
	few := trial{system: t.system, clients: 4} // these calls are large
	return few.connected(ctx, func(conns []talker) error {
		return atOnce(len(conns), func(i int) (err error) {
			for n := i; n < len(t.talks) && err == nil; n += len(conns) {
				if t.talks[n].length == 0 {
					err = cmp.Or(conns[i].begin(&t.talks[n]), ctx.Err())
				}
				if n > 0 && n%2500 == 0 {
					progress("%s has %d sessions", t.name, n)
				}
			}
			return err
		})
	})
}

// pace tells a client that has made so many steps when its next step was due, or that there is none.
type pace func(done int) (due time.Time, ok bool)

// flatOut is a closed loop: each client makes one step after the other, for a while and at least so many times.
func flatOut(span time.Duration, least int) pace {
	end := time.Now().Add(span)
	return func(done int) (time.Time, bool) {
		now := time.Now()
		return now, done < least || now.Before(end)
	}
}

// drive has all clients make steps. The time of a step counts from when it was due.
func (t *trial) drive(conns []talker, next pace) (writes, error) {
	took := make([][]time.Duration, len(conns))
	began := time.Now()
	err := atOnce(len(conns), func(i int) error {
		for {
			due, ok := next(len(took[i]))
			if !ok {
				return nil
			}
			if i+t.at[i] >= len(t.talks) {
				t.at[i] = 0
			}
			if err := t.step(conns[i], &t.talks[i+t.at[i]]); err != nil {
				return err
			}
			t.at[i] += len(conns)
			took[i] = append(took[i], time.Since(due))
		}
	})
	elapsed := time.Since(began)
	return writesOf(slices.Concat(took...), elapsed), err
}

// warm uses each connection, and each of the usual number of sessions, before anything counts.
func (t *trial) warm(ctx context.Context, conns []talker) (usage, error) {
	if _, err := t.drive(conns, flatOut(t.span/15, activeSessions/clients)); err != nil {
		return usage{}, err
	}
	return t.rest(ctx)
}

// round measures the trial once.
func (t *trial) round(ctx context.Context) error {
	return t.connected(ctx, func(conns []talker) error {
		before, err := t.warm(ctx, conns)
		if err != nil {
			return err
		}
		w, err := t.drive(conns, flatOut(t.span, 1))
		if err != nil {
			return err
		}
		after, err := t.rest(ctx)
		steps := time.Duration(w.total)
		cost := usage{(after.server - before.server) / steps, (after.core - before.core) / steps}
		t.rounds = append(t.rounds, outcome{w, cost})
		progress("%s, round %d: %v", t.name, len(t.rounds), w)
		return err
	})
}

// alternate measures the trials in turns, so that a slow moment of the machine does not fall on one of them.
func (s *stage) alternate(ctx context.Context, trials ...*trial) error {
	for _, t := range trials {
		if err := t.seed(ctx); err != nil {
			return err
		}
	}
	for range s.rounds {
		for _, t := range trials {
			if err := t.round(ctx); err != nil {
				return err
			}
		}
	}
	return nil
}

func medianRound[T cmp.Ordered](rounds []outcome, figure func(outcome) T) T {
	all := make([]T, len(rounds))
	for i, o := range rounds {
		all[i] = figure(o)
	}
	return median(all)
}

// result gives the medians of the rounds. The table compares the rate with those of the rows named beside.
func (t *trial) result(beside ...string) result {
	var all series
	var rates []float64
	for _, o := range t.rounds {
		all, rates = append(all, o.writes), append(rates, o.rate)
	}
	return result{name: t.name, writes: all.median(), slowest: slices.Min(rates), fastest: slices.Max(rates), beside: beside,
		cost: usage{
			medianRound(t.rounds, func(o outcome) time.Duration { return o.cost.server }),
			medianRound(t.rounds, func(o outcome) time.Duration { return o.cost.core }),
		}}
}
