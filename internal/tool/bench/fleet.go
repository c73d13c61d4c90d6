package main

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/nats-io/nats.go/jetstream"
)

const (
	fleetEdges   = 5000
	fleetWriters = 100             // where all share one space
	fleetEvery   = 6 * time.Second // between the messages of an edge
	fleetTurns   = 3
)

// measureFleet measures a fleet at one core node: in one space, and with a space for each edge.
func measureFleet(ctx context.Context, b *bench) error {
	if err := errors.Join(b.share(ctx, b.size(sharers), b.size(sharers)), b.share(ctx, b.size(fleetEdges), fleetWriters)); err != nil {
		return err
	}
	own := func(i int) string { return fmt.Sprint("shop-", i) }
	return b.withSharers(ctx, b.size(fleetEdges), own, func(ctx context.Context, cores []*process, all []*sharer) error {
		if err := b.attachAll(ctx, "with a space each", cores, all, nil); err != nil {
			return err
		}
		return b.chat(ctx, cores, all)
	})
}

// chat has all edges write at a steady rate, one op in a frame. Times count from when an op was due.
func (b *bench) chat(ctx context.Context, cores []*process, all []*sharer) error {
	before, err := costOf(cores)
	if err != nil {
		return err
	}
	took, began := make([]time.Duration, len(all)*fleetTurns), time.Now()
	gap := fleetEvery / time.Duration(len(all))
	if err := eachSharer(all, func(i int, s *sharer) error {
		js, err := jetstream.New(s.nc)
		for ; i < len(took) && err == nil; i += len(all) {
			due := began.Add(time.Duration(i) * gap)
			time.Sleep(time.Until(due))
			err = s.publish(ctx, js)
			took[i] = time.Since(due)
		}
		return err
	}); err != nil {
		return err
	}
	if err := applied(ctx, cores[0], uint64(len(took))); err != nil {
		return err
	}
	rate := float64(len(took)) / time.Since(began).Seconds()
	after, err := costOf(cores)
	if err != nil {
		return err
	}
	b.add(row{what: "  each writes every " + fleetEvery.String(), reference: "offered " + perSecond(1/gap.Seconds()),
		measured: fmt.Sprintf("%s, p50 %s, p99 %s", perSecond(rate), millis(quantile(took, 0.5)), millis(quantile(took, 0.99)))})
	b.add(row{what: "  processor time and memory of the core", measured: fmt.Sprintf("%d us an op, %d KB an edge",
		(after.processor-before.processor).Microseconds()/int64(len(took)), after.memory>>10/int64(len(all)))})
	return nil
}
