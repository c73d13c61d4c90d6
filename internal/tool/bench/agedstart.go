package main

import (
	"context"
	"fmt"
	"time"
)

// measureAgedStart measures the start of an aged core node, beside a node with one feed in each space.
func measureAgedStart(ctx context.Context, b *bench) error {
	shops := b.size(agedShops)
	young, err := b.startFigures(ctx, shops, 1)
	if err != nil {
		return fmt.Errorf("one start: %w", err)
	}
	old, err := b.startFigures(ctx, shops, agedStarts)
	if err != nil {
		return fmt.Errorf("%d starts: %w", agedStarts, err)
	}
	b.compare(fmt.Sprintf("%d shops, %d starts", shops, agedStarts), old, "one start", young)
	return nil
}

// startFigures makes a store, starts a core node on it once in each round, and returns the medians. The very first start is
// not counted, because the node then compacts the new store.
func (b *bench) startFigures(ctx context.Context, shops, starts int) ([]sample, error) {
	var toReady, toIdle []time.Duration
	var anon, resident, peak []int64
	measure := func(c *agedCore) error {
		toReady, toIdle = append(toReady, c.toReady), append(toIdle, c.toIdle)
		for name, list := range map[string]*[]int64{"RssAnon": &anon, "VmRSS": &resident, "VmHWM": &peak} {
			kb, err := c.counter("status", name)
			if err != nil {
				return err
			}
			*list = append(*list, kb<<10)
		}
		return nil
	}
	err := b.withAgedStore(ctx, shops, starts, func(c *agedCore) error {
		err := b.runAged(ctx, c, func(*agedCore) error { return nil })
		for round := 0; round < b.rounds && err == nil; round++ {
			err = b.runAged(ctx, c, measure)
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	progress("%d starts: until idle %v, anonymous bytes %v", starts, toIdle, anon)
	return []sample{
		duration("processor time until ready", median(toReady)), duration("processor time until idle", median(toIdle)),
		megabytes("anonymous memory", median(anon)), megabytes("resident memory, with mapped files", median(resident)),
		megabytes("its peak", median(peak)),
	}, nil
}
