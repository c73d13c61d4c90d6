package bus

import (
	"context"
	"errors"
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

var errFollowerSilent = errors.New("the follower does not answer")

// Followers implements [streams.ReaderHost]. It makes a consumer at each follower that is online.
func (r *reader) Followers(from uint64) (cursors []streams.Cursor, done func(), err error) {
	wanted := map[string]*jetstream.PeerInfo{}
	if cluster := r.stream.CachedInfo().Cluster; cluster != nil {
		for _, peer := range cluster.Replicas {
			if !peer.Offline {
				wanted[peer.Name] = peer
			}
		}
	}
	search, cancel := context.WithTimeout(r.ctx, replicaSearch)
	defer cancel()
	var consumers []string
	done = func() {
		for _, name := range consumers {
			r.remove(r.ctx, name)
		}
	}
	failure := errFollowerSilent
	for len(wanted) > 0 && lifecycle.Sleep(search, replicaPause) == nil {
		consumer, err := r.create(search, from)
		if err != nil {
			failure = fmt.Errorf("%w: %w", errFollowerSilent, err)
			continue
		}
		info := consumer.CachedInfo()
		peer := wanted[hostOf(info)]
		if peer == nil {
			r.remove(search, info.Name)
			continue
		}
		delete(wanted, peer.Name)
		consumers = append(consumers, info.Name)
		cursors = append(cursors, r.readFollower(peer, consumer))
	}
	for _, peer := range wanted {
		err = errors.Join(err, r.reportFollower(peer, failure))
	}
	return cursors, done, err
}

// readFollower returns the cursor of a consumer that runs at a follower.
func (r *reader) readFollower(peer *jetstream.PeerInfo, consumer jetstream.Consumer) streams.Cursor {
	var taken uint64
	return func() (*streams.Message, error) {
		m, err := r.takeNext(consumer, taken)
		if err != nil {
			return nil, r.reportFollower(peer, err)
		}
		taken++
		return m, nil
	}
}

// reportFollower logs that a follower could not be read. If the follower keeps up with the leader, it works and may have
// the message, so the result is an error and the reader tries again. Any other follower may stay in trouble for long,
// as with a full disk, and counts as one that has no more messages.
func (r *reader) reportFollower(peer *jetstream.PeerInfo, failure error) error {
	if r.ctx.Err() != nil {
		return context.Cause(r.ctx)
	}
	r.bus.log.LogAttrs(r.ctx, slog.LevelWarn, "replica not read", slog.String("stream", r.name), slog.String("replica", peer.Name),
		slog.Bool("awaited", peer.Current), slog.Any("error", failure))
	if peer.Current {
		return fmt.Errorf("read the replica at %s: %w", peer.Name, failure)
	}
	return nil
}

// takeNext returns the next message of a consumer that has already brought taken messages, or nil if it has no more.
func (r *reader) takeNext(consumer jetstream.Consumer, taken uint64) (*streams.Message, error) {
	batch, err := consumer.FetchNoWait(1)
	if err != nil {
		return nil, fmt.Errorf("ask for a message: %w", err)
	}
	if m := <-batch.Messages(); m != nil {
		meta, err := m.Metadata()
		if err != nil {
			return nil, fmt.Errorf("message metadata: %w", err)
		}
		return msgOf(m, meta), nil
	}
	if err := batch.Error(); err != nil {
		return nil, fmt.Errorf("wait for a message: %w", err)
	}
	// nats.go also ends a batch without an error after a second of silence, so the consumer must confirm its end.
	ctx, cancel := r.request(r.ctx)
	defer cancel()
	info, err := consumer.Info(ctx)
	if err != nil {
		return nil, fmt.Errorf("ask for the consumer's state: %w", err)
	}
	if info.NumPending > 0 || info.Delivered.Consumer != taken {
		return nil, errFollowerSilent
	}
	return nil, nil
}
