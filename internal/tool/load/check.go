package load

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/causeway-sync/causeway/internal/run/lifecycle"
)

// arrival is how long messages may take to all nodes and followers after the last one.
const arrival = 30 * time.Second

// check looks at all nodes whether each message is there once, and whether followers heard it once.
func check(ctx context.Context, r *Report, workers []*worker) error {
	var all sync.WaitGroup
	var mu sync.Mutex // guards r and errs
	var errs []error
	until := time.Now().Add(arrival)
	for _, w := range workers {
		all.Go(func() {
			for _, t := range w.talks {
				lost, twice, err := w.look(ctx, t, until)
				mu.Lock()
				r.Messages += t.said - len(t.unsure)
				r.Lost += lost
				r.Twice += twice
				errs = append(errs, err)
				mu.Unlock()
				if err != nil {
					return
				}
			}
		})
	}
	all.Wait()
	return errors.Join(errs...)
}

// look compares a conversation at each node with what was said in it.
func (w *worker) look(ctx context.Context, t *talk, until time.Time) (lost, twice int, err error) {
	for i := range w.cfg.Nodes {
		node := &w.cfg.Nodes[i]
		l, d, err := t.settled(ctx, until, func(times []int) error {
			over, err := dial(node, w.cfg.Space)
			if err != nil {
				return err
			}
			defer over.close()
			return over.numbers(t.session, func(n int) {
				if n > 0 && n < len(times) {
					times[n]++
				}
			})
		})
		if err != nil {
			return 0, 0, fmt.Errorf("read %s at %s: %w", t.session, node.Host, err)
		}
		lost, twice = max(lost, l), max(twice, d)
	}
	if t.ear == nil {
		return lost, twice, nil
	}
	l, d, err := t.settled(ctx, until, func(times []int) error {
		for n := range times {
			times[n] = t.ear.times(t.session, n)
			if times[n] == 0 && t.ear.over() { // its connection ended, so it says nothing of what it lacks
				times[n] = 1
			}
		}
		return nil
	})
	return max(lost, l), max(twice, d), err
}

// settled counts the messages of a conversation that are missing and those that are there more than
// once, as soon as none is missing or the time is over.
func (t *talk) settled(ctx context.Context, until time.Time, count func(times []int) error) (lost, twice int, err error) {
	for {
		times := make([]int, t.said+1)
		err := count(times)
		lost, twice = 0, 0
		for n := 1; n <= t.said; n++ {
			if times[n] == 0 && !t.unsure[n] {
				lost++
			}
			if times[n] > 1 {
				twice++
			}
		}
		if err == nil && lost == 0 || time.Now().After(until) {
			return lost, twice, err
		}
		if lifecycle.Sleep(ctx, 200*time.Millisecond) != nil {
			return lost, twice, context.Cause(ctx)
		}
	}
}
