package main

import (
	"context"
	"fmt"
	"path/filepath"
	"sync"
)

const idleEdges = 200

// idleFleet gives the processor time that a core node uses during idleSpan with n idle edges, and its memory at the end.
// The edges send pings and heartbeats as edges with the default link_timeout do. They send no reports and do not ask for the time.
func (b *bench) idleFleet(ctx context.Context, n int) (used cost, err error) {
	err = b.withCores(ctx, filepath.Join(b.dir, fmt.Sprint("idle-", n)), 1, func(cores []*process) error {
		ctx, end := context.WithCancelCause(ctx)
		var running sync.WaitGroup
		defer running.Wait()
		defer end(nil)
		for i := range n {
			a, err := newAbsentee(i, []string{cores[0].nats}, 1, idleSpan/2)
			if err != nil {
				return err
			}
			a.stays = true
			running.Go(func() { end(a.run(ctx)) })
		}
		if err := applied(ctx, cores[0], uint64(n)); err != nil {
			return err
		}
		return whileIdle(ctx, cores[0], n, func() error {
			total, err := costOf(cores)
			used = cost{total.processor - used.processor, total.memory}
			return err
		})
	})
	return used, err
}

func fleetFigures(c cost) []sample {
	return []sample{{"processor of the core", 100 * c.processor.Seconds() / idleSpan.Seconds(), "%"}, megabytes("memory of the core", c.memory)}
}
