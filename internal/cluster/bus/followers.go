package bus

import (
	"context"
	"fmt"
	"log/slog"

	"github.com/nats-io/nats.go/jetstream"
)

// JetStream places a consumer at a replica of its own choice. So many tries miss one of five replicas once in a
// million times. They end after replicaSearch, since a server that is in trouble does not answer.
const (
	replicaTries  = 64
	replicaSearch = 3 * APITimeout
)

// followers reads what the leader of a stream has lost from the other replicas. The zero value is not open yet.
type followers struct {
	open    bool
	cursors []*replicaCursor
}

// replicaCursor is a consumer at one replica.
type replicaCursor struct {
	consumer jetstream.Consumer
	last     Msg  // that it has given
	ended    bool // it has no more, or does not answer
}

// fromFollowers gives the first message from seq on that a follower has. Each call asks for a later one than the call before.
func (r *reader) fromFollowers(ctx context.Context, stream jetstream.Stream, all *followers, seq uint64) (m Msg, found bool, err error) {
	if !all.open {
		all.open, all.cursors = true, r.openFollowers(ctx, stream, seq)
	}
	for _, f := range all.cursors {
		for !f.ended && f.last.Seq < seq {
			if err := f.advance(); err != nil {
				r.bus.log.LogAttrs(ctx, slog.LevelWarn, "replica not read", slog.String("stream", r.name), slog.Any("error", err))
			}
		}
		if f.last.Seq >= seq && (!found || f.last.Seq < m.Seq) {
			m, found = f.last, true
		}
	}
	return m, found, context.Cause(ctx)
}

// openFollowers makes a consumer from a message on at each follower that is online.
func (r *reader) openFollowers(ctx context.Context, stream jetstream.Stream, from uint64) (cursors []*replicaCursor) {
	wanted := map[string]bool{}
	if cluster := stream.CachedInfo().Cluster; cluster != nil {
		for _, peer := range cluster.Replicas {
			if !peer.Offline {
				wanted[peer.Name] = true
			}
		}
	}
	ctx, cancel := context.WithTimeout(ctx, replicaSearch)
	defer cancel()
	var failed error
	for try := 0; try < replicaTries && len(wanted) > 0 && ctx.Err() == nil; try++ {
		consumer, err := r.create(ctx, stream, from)
		if err != nil {
			failed = err
			continue
		}
		if info := consumer.CachedInfo(); info.Cluster != nil && wanted[info.Cluster.Leader] {
			delete(wanted, info.Cluster.Leader)
			cursors = append(cursors, &replicaCursor{consumer: consumer})
		} else {
			r.remove(ctx, info.Name)
		}
	}
	for name := range wanted {
		r.bus.log.LogAttrs(ctx, slog.LevelWarn, "replica not reached", slog.String("stream", r.name), slog.String("replica", name),
			slog.Any("error", failed))
	}
	return cursors
}

func (r *reader) closeFollowers(ctx context.Context, all *followers) {
	for _, f := range all.cursors {
		r.remove(ctx, f.consumer.CachedInfo().Name)
	}
}

// advance takes the replica's next message.
func (f *replicaCursor) advance() error {
	f.ended = true
	batch, err := f.consumer.FetchNoWait(1)
	if err != nil {
		return fmt.Errorf("ask for a message: %w", err)
	}
	for m := range batch.Messages() {
		meta, err := m.Metadata()
		if err != nil {
			return fmt.Errorf("message metadata: %w", err)
		}
		f.last, f.ended = msgOf(m, meta), false
	}
	return batch.Error()
}
