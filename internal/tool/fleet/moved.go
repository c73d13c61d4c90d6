package main

import (
	"context"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/protocol"
)

// moved counts ops on their way between nodes.
type moved struct {
	frames                     int64 // put onto the streams, by anybody
	uploaded                   int64 // by light shops
	again, againBytes          int64 // see [light.Counts]
	toCores, toOffice, toShops int64 // delivered
}

// movedSoFar reads the counters. It leaves out the nodes that are about to restart, because theirs will begin at zero.
func (s *stage) movedSoFar(ctx context.Context, restarting ...*node) (moved, error) {
	m := moved{uploaded: s.counts.Uploaded.Load(), again: s.counts.Again.Load(), againBytes: s.counts.AgainBytes.Load(),
		toShops: s.counts.Delivered.Load()}
	status, err := s.cores[0].status(ctx)
	if err != nil {
		return m, err
	}
	for _, stream := range status.Core.Streams {
		m.frames += int64(stream.Last)
	}
	for _, n := range s.nodes() {
		if slices.Contains(restarting, n) {
			continue
		}
		ops, err := n.delivered(ctx)
		if err != nil {
			return m, err
		}
		switch {
		case n == s.office:
			m.toOffice += ops
		case slices.Contains(s.cores, n):
			m.toCores += ops
		default:
			m.toShops += ops
		}
	}
	return m, nil
}

// movedSince returns what has moved since before. No event says that nothing more will be sent. So it first watches for
// as long as an edge waits until it takes a core node for stalled, and sends again.
func (s *stage) movedSince(ctx context.Context, before moved) (moved, error) {
	timing := protocol.DefaultEdgeConfig()
	watch := timing.StallAfter + timing.AskEvery + 2*time.Second
	s.say("watching %v for late repeats", watch)
	if err := lifecycle.Sleep(ctx, watch); err != nil {
		return moved{}, err
	}
	now, err := s.movedSoFar(ctx)
	return moved{
		frames:     now.frames - before.frames,
		uploaded:   now.uploaded - before.uploaded,
		again:      now.again - before.again,
		againBytes: now.againBytes - before.againBytes,
		toCores:    now.toCores - before.toCores,
		toOffice:   now.toOffice - before.toOffice,
		toShops:    now.toShops - before.toShops,
	}, err
}
