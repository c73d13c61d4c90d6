package main

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/causeway-sync/causeway/protocol"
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

// burstEdges write burstOps at once, each with one frame under way.
const burstEdges, burstOps = 512, 60

// measureFrames measures how many ops core nodes take when each comes in a frame of its own, as from edges that chat:
// with pack_frames, beside the same without.
func measureFrames(ctx context.Context, b *bench) error {
	for _, cores := range []int{1, 3} {
		single, err := b.burst(ctx, cores, false)
		if err != nil {
			return err
		}
		packed, err := b.burst(ctx, cores, true)
		if err != nil {
			return err
		}
		b.add(row{what: fmt.Sprintf("one op a frame, %d edges, %d core, packed", b.size(burstEdges), cores),
			measured: packed.String(), reference: "not packed " + single.String(), ratio: ratio(packed.rate, single.rate)})
	}
	return nil
}

// burstCost is what core nodes did with a burst of single frames.
type burstCost struct {
	rate      float64       // ops a second
	processor time.Duration // for an op, of all core nodes
}

func (c burstCost) String() string {
	return fmt.Sprintf("ops %s, %d us each", perSecond(c.rate), c.processor.Microseconds())
}

func (b *bench) burst(ctx context.Context, n int, packed bool) (cost burstCost, err error) {
	var flags []string
	if packed {
		flags = []string{"--pack-frames"}
	}
	cores, err := b.cores(ctx, filepath.Join(b.dir, fmt.Sprint("burst-", n, "-", packed)), n, flags...)
	if err != nil {
		return cost, err
	}
	defer stopAll(cores)
	own := func(i int) string { return fmt.Sprint("kiosk-", i) }
	err = connectSharers(ctx, b.size(burstEdges), own, func(ctx context.Context, cores []*process, all []*sharer) error {
		for _, s := range all {
			if s.ops, err = makeOps(s.feed, 1+burstOps); err != nil {
				return err
			}
		}
		if err := warmUp(ctx, cores, all); err != nil {
			return err
		}
		before, err := costOf(cores)
		if err != nil {
			return err
		}
		began, ops := time.Now(), len(all)*burstOps
		if err := eachSharer(all, func(i int, s *sharer) error {
			if packed {
				s.packer = fmt.Sprint("core-", i%n+1)
			}
			js, err := jetstream.New(s.nc)
			for i := 1; i < len(s.ops) && err == nil; i++ {
				err = s.publish(ctx, js)
			}
			return err
		}); err != nil {
			return err
		}
		for _, core := range cores {
			if err := applied(ctx, core, uint64(len(all)+ops)); err != nil {
				return err
			}
		}
		cost.rate = float64(ops) / time.Since(began).Seconds()
		after, err := costOf(cores)
		cost.processor = (after.processor - before.processor) / time.Duration(ops)
		return err
	})(cores)
	return cost, err
}

// warmUp has each edge send its first op, until the streams are there, and waits until all core nodes have them.
func warmUp(ctx context.Context, cores []*process, all []*sharer) error {
	err := eachSharer(all, func(_ int, s *sharer) error {
		js, err := jetstream.New(s.nc)
		if err != nil {
			return err
		}
		return until(ctx, sharedLimit, func() (bool, error) {
			try, cancel := context.WithTimeout(ctx, time.Second)
			defer cancel()
			s.head = protocol.Head{}
			return s.publish(try, js) == nil, nil
		})
	})
	for i := 0; i < len(cores) && err == nil; i++ {
		err = applied(ctx, cores[i], uint64(len(all)))
	}
	return err
}
