package bus

import (
	"context"
	"fmt"
	"log/slog"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/sync/streams"
)

// JetStream places a consumer at a replica of its own choice. It avoids a server that is catching up, as after a
// restart, so the tries are spread over time. They end after replicaSearch, since a server in trouble does not answer.
const (
	replicaPause  = 20 * time.Millisecond
	replicaSearch = 3 * APITimeout
)

// Followers implements [streams.ReaderHost]. A follower that fails counts as one that has no more messages.
func (r *reader) Followers(from uint64) (cursors []streams.Cursor, done func(), err error) {
	consumers := r.openFollowers(r.ctx, from)
	for _, consumer := range consumers {
		cursors = append(cursors, func() (*streams.Message, error) {
			m, err := nextOf(consumer)
			if err != nil {
				r.bus.log.LogAttrs(r.ctx, slog.LevelWarn, "replica not read", slog.String("stream", r.name), slog.Any("error", err))
			}
			return m, context.Cause(r.ctx)
		})
	}
	return cursors, func() {
		for _, consumer := range consumers {
			r.remove(r.ctx, consumer.CachedInfo().Name)
		}
	}, context.Cause(r.ctx)
}

// openFollowers makes a consumer from a message on at each follower that is online.
func (r *reader) openFollowers(ctx context.Context, from uint64) (consumers []jetstream.Consumer) {
	wanted := map[string]bool{}
	if cluster := r.stream.CachedInfo().Cluster; cluster != nil {
		for _, peer := range cluster.Replicas {
			if !peer.Offline {
				wanted[peer.Name] = true
			}
		}
	}
	ctx, cancel := context.WithTimeout(ctx, replicaSearch)
	defer cancel()
	var failed error
	for len(wanted) > 0 && lifecycle.Sleep(ctx, replicaPause) == nil {
		consumer, err := r.create(ctx, from)
		if err != nil {
			failed = err
			continue
		}
		if info := consumer.CachedInfo(); info.Cluster != nil && wanted[info.Cluster.Leader] {
			delete(wanted, info.Cluster.Leader)
			consumers = append(consumers, consumer)
		} else {
			r.remove(ctx, info.Name)
		}
	}
	for name := range wanted {
		r.bus.log.LogAttrs(ctx, slog.LevelWarn, "replica not reached", slog.String("stream", r.name), slog.String("replica", name),
			slog.Any("error", failed))
	}
	return consumers
}

// nextOf takes the next message of a consumer, or returns nil if there is none.
func nextOf(consumer jetstream.Consumer) (next *streams.Message, err error) {
	batch, err := consumer.FetchNoWait(1)
	if err != nil {
		return nil, fmt.Errorf("ask for a message: %w", err)
	}
	for m := range batch.Messages() {
		meta, err := m.Metadata()
		if err != nil {
			return nil, fmt.Errorf("message metadata: %w", err)
		}
		next = msgOf(m, meta)
	}
	return next, batch.Error()
}
