package main

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/internal/tool/fleet/light"
)

const (
	returningShops  = 300  // light shops, if there are so many
	offlineMessages = 2000 // of each of those shops
)

// outage lets hundreds of shops return at once, each with a backlog. The core must serve them side by side, and the
// fresh messages of the real shops must not wait for them.
func (s *stage) outage(ctx context.Context) error {
	shops := s.lights[:min(returningShops, len(s.lights))]
	written := make([]uint64, len(shops))
	err := s.paused(func() (err error) {
		for i, shop := range shops {
			shop.SwitchOff()
			shops[i], err = shop.Restart(offlineMessages)
			if err != nil {
				return err
			}
			written[i] = shops[i].Ops()
		}
		return nil
	})
	if err != nil {
		return err
	}
	batches := s.counts.Batches.Load()
	s.present().disturbed = time.Now()
	for _, shop := range shops {
		s.background(shop.Run)
	}
	took, err := s.timeUploads(ctx, shops, written)
	if err != nil {
		return err
	}
	if err := s.settle(ctx); err != nil {
		return err
	}
	first, median, last := took[0], took[len(took)/2], took[len(took)-1]
	s.note("%d shops returned with %d messages each, and sent %d batches: the first was done after %s, half after %s, and the last after %s",
		len(shops), offlineMessages, s.counts.Batches.Load()-batches, seconds(first), seconds(median), seconds(last))
	s.check(last <= 2*median, "the last shop took %.1f times as long as the median; the limit is 2", last.Seconds()/median.Seconds())
	// A fresh message that queued behind the backlogs would take about as long as they do.
	slowest, limit := s.fresh.slowest(), max(last/4, time.Second)
	s.check(slowest <= limit, "the slowest fresh message took %s; the limit is %s", seconds(slowest), seconds(limit))
	return nil
}

// timeUploads waits until each shop has receipts for the ops that it has written. It returns how long that took for
// each shop since the step's fault, in ascending order.
func (s *stage) timeUploads(ctx context.Context, shops []*light.Edge, written []uint64) ([]time.Duration, error) {
	took := make([]time.Duration, len(shops))
	err := s.await(ctx, "the backlogs are up", func(context.Context) error {
		waiting := 0
		for i, shop := range shops {
			if shop.Released() < written[i] {
				waiting++
			} else if took[i] == 0 {
				took[i] = time.Since(s.present().disturbed)
			}
		}
		if waiting > 0 {
			return fmt.Errorf("%d shops wait for receipts", waiting)
		}
		return nil
	})
	slices.Sort(took)
	return took, err
}
