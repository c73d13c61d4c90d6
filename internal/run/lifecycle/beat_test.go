package lifecycle

import (
	"context"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

// Chores that start at different moments, and have different periods, wake up on the same whole seconds.
func TestChoresShareTheBeat(t *testing.T) {
	t.Parallel()
	chores := map[string]func(ctx context.Context, period time.Duration, do func()){
		"Every": func(ctx context.Context, period time.Duration, do func()) { _ = Every(ctx, period, do) },
		"Ticks": func(ctx context.Context, period time.Duration, do func()) {
			for ticks := Ticks(ctx, period); ; do() {
				select {
				case <-ctx.Done():
					return
				case <-ticks:
				}
			}
		},
		"Pause": func(ctx context.Context, period time.Duration, do func()) {
			for Pause(ctx, period) == nil {
				do()
			}
		},
	}
	const ms = time.Millisecond
	for name, chore := range chores {
		for _, c := range []struct {
			start, period time.Duration
			want          []time.Duration
		}{
			{0, time.Second, []time.Duration{1000 * ms, 2000 * ms, 3000 * ms, 4000 * ms}},
			{1300 * ms, time.Second, []time.Duration{2000 * ms, 3000 * ms, 4000 * ms}},
			{700 * ms, 2 * time.Second, []time.Duration{2000 * ms, 4000 * ms}},
			{3600 * ms, 250 * ms, []time.Duration{3750 * ms, 4000 * ms, 4250 * ms}},
		} {
			synctest.Test(t, func(t *testing.T) {
				began := time.Now()
				ctx, cancel := context.WithTimeout(WithBeat(t.Context()), 4400*ms)
				defer cancel()
				time.Sleep(c.start)
				var got []time.Duration
				chore(WithBeat(ctx), c.period, func() {
					got = append(got, time.Since(began))
					time.Sleep(30 * ms) // the work does not move the beat
				})
				if !slices.Equal(got, c.want) {
					t.Errorf("%s(%v) from %v on: called at %v, want %v", name, c.period, c.start, got, c.want)
				}
			})
		}
	}
}

// Two nodes that start at different moments keep different phases, also in one process.
func TestEachRunHasItsOwnBeat(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		began := time.Now()
		var nodes sync.WaitGroup
		for _, start := range []time.Duration{0, 400 * time.Millisecond} {
			nodes.Go(func() {
				time.Sleep(start)
				err := Run(t.Context(), Part{"chore", func(ctx context.Context) error {
					time.Sleep(100 * time.Millisecond)
					return Pause(ctx, time.Second)
				}})
				if got := time.Since(began); err != nil || got != start+time.Second {
					t.Errorf("a node that starts at %v: its chore ran at %v, %v, want a second after the start", start, got, err)
				}
			})
		}
		nodes.Wait()
	})
}
