package bus

import (
	"context"
	"errors"
	"fmt"
	"time"
)

// How long a compaction waits for the stores beyond a majority. A store that is left behind has to be refilled.
const (
	silentPatience = 2 * time.Second
	slowPatience   = 15 * time.Second
)

// AnswerProgress answers the questions for [ProgressSection] until the bus closes.
func (b *Bus) AnswerProgress(progress func(partition int) (at Position, complete bool)) error {
	_, err := ServeState(b, b.log, ProgressSection, func(q StateQuestion) (CoreState, error) {
		if q.Partition < 0 || q.Partition >= b.cfg.Partitions {
			return CoreState{}, fmt.Errorf("unknown partition %d", q.Partition)
		}
		at, complete := progress(q.Partition)
		return CoreState{Node: b.cfg.Name, Position: at, Complete: complete}, nil
	})
	return err
}

// awaitStores waits until the stream of a partition may drop its messages up to a number.
func (b *Bus) awaitStores(ctx context.Context, partition int, through uint64) error {
	var obstacle error
	began := time.Now()
	decided := func(stores []CoreState) bool {
		if obstacle = mayDrop(stores, b.cfg.Replicas, through, time.Since(began)); obstacle == nil {
			obstacle = b.checkPositions(ctx, partition, stores, through)
		}
		return obstacle == nil || Unavailable(obstacle)
	}
	_, err := AskStates(ctx, b.nc, StateQuestion{Section: ProgressSection, Partition: partition},
		StateWait{Until: decided, Timeout: compactPatience, Repeat: compactLook})
	return errors.Join(obstacle, err)
}

// checkPositions checks the stores that have read up to a number. A number means nothing if the stream was made again, or
// lost its end.
func (b *Bus) checkPositions(ctx context.Context, partition int, stores []CoreState, through uint64) error {
	for _, s := range stores {
		if s.Position.Seq < through {
			continue
		}
		if _, err := b.newReader(ctx, partition, s.Position).loop.Check(); err != nil {
			return fmt.Errorf("position of %s: %w", s.Node, err)
		}
	}
	return nil
}

// mayDrop returns nil if a stream may drop its messages up to a number: a majority of the stores has them, and
// the others have read them or have had their time.
func mayDrop(stores []CoreState, nodes int, through uint64, waited time.Duration) error {
	read, have, patience := 0, 0, silentPatience
	for _, p := range stores {
		if p.Position.Seq < through {
			patience = slowPatience
		} else if read++; p.Complete {
			have++
		}
	}
	if have > nodes/2 && (read >= nodes || waited >= patience) {
		return nil
	}
	return fmt.Errorf("%d of %d core stores are known to have the messages up to %d; a majority must run, be upgraded and have caught up",
		have, nodes, through)
}
