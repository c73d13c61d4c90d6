package bus

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/causeway-sync/causeway/internal/sync/streams"
)

const (
	pullMessages  = 128         // asked for at a time
	pullBytes     = 4 << 20     // the same, in bytes
	pullHeartbeat = time.Second // two missed: the consumer is gone
	pullExpiry    = 30 * time.Second
	consumerIdle  = 30 * time.Second
)

// ErrStreamRecreated says that a position means nothing in the present stream:
// it was made again, or lost what was stored. The caller starts at the zero
// Position; what it has applied already is recognised by feed numbers.
var ErrStreamRecreated = streams.ErrStreamRecreated

// Position is how far a partition's stream has been applied.
type Position = streams.Position

// Msg is a stored message, or, without a subject, only tells of those that are
// missing at the end of the stream, up to Seq.
type Msg streams.Message

// Batch is a run of messages in stream order, 1 to MaxBatch of them.
type Batch struct {
	Stream StreamID
	Msgs   []Msg
}

// End is the position after the batch.
func (b Batch) End() Position {
	last := &b.Msgs[len(b.Msgs)-1]
	return Position{Stream: b.Stream, Seq: last.Seq, Stored: last.Stored}
}

// MaxBatch is the most messages that are handed over at a time.
const MaxBatch = 512

// Consume hands over the messages behind from, in stream order, each once,
// until ctx ends or handle fails. It hands over all that has arrived at a time,
// so that handle can commit it in one transaction, and reads on meanwhile.
// Leader loss, server restarts and lost requests are waited out; what one
// replica hides is read from another. It returns [ErrStreamRecreated] when
// from does not belong to the stream, and handle's error, wrapped.
//
// handle owns the slices of its batch.
func (b *Bus) Consume(ctx context.Context, partition int, from Position, handle func(Batch) error) error {
	if partition < 0 || partition >= b.cfg.Partitions {
		return fmt.Errorf("consume partition %d: want 0 to %d", partition, b.cfg.Partitions-1)
	}
	ctx, cancel := context.WithCancel(ctx)
	r := b.newReader(ctx, partition, from)
	done := make(chan error, 1) // gets one value
	go func() {
		err := r.run()
		r.queue.close()
		done <- err
	}()
	for {
		batch, ok := r.queue.take(ctx)
		if !ok {
			break
		}
		if err := handle(batch); err != nil {
			cancel()
			<-done
			return fmt.Errorf("partition %d, messages %d to %d: %w", partition,
				batch.Msgs[0].Seq, batch.End().Seq, err)
		}
	}
	cancel()
	return fmt.Errorf("consume partition %d: %w", partition, <-done)
}

// reader is the host of a [streams.StreamReader]. It keeps a consumer at work, and makes a new one behind the last message
// after any error.
type reader struct {
	loop      streams.StreamReader
	ctx       context.Context // ends the reading
	bus       *Bus
	partition int
	name      string
	made      time.Time
	stream    jetstream.Stream // as of the last call of Info
	queue     *queue
}

func (b *Bus) newReader(ctx context.Context, partition int, from Position) *reader {
	r := &reader{ctx: ctx, bus: b, partition: partition, name: StreamName(partition), made: time.Now(), queue: newQueue()}
	r.loop = streams.StreamReader{Host: r, Pos: from, Patience: b.rewindPatience}
	return r
}

func (r *reader) run() error {
	for {
		changed := r.bus.changes.ofStream(r.partition)
		err := fmt.Errorf("stream %s: %w", r.name, r.read(r.ctx))
		switch {
		case r.ctx.Err() != nil:
			return context.Cause(r.ctx)
		case errors.Is(err, ErrStreamRecreated):
			return err
		}
		r.bus.log.LogAttrs(r.ctx, slog.LevelDebug, "consumer starts again", slog.Int("partition", r.partition),
			slog.Uint64("after", r.loop.Pos.Seq), slog.Any("error", err))
		select {
		case <-r.ctx.Done():
			return context.Cause(r.ctx)
		case <-changed.Done():
			r.loop.Changed()
		case <-time.After(r.loop.Pause()):
		}
	}
}

// read runs one consumer until it fails. It is an ordered consumer: in memory,
// unacknowledged, its deliveries counted without a gap.
func (r *reader) read(ctx context.Context) error {
	if _, err := r.loop.Check(); err != nil {
		return err
	}
	cons, err := r.create(ctx, r.loop.Pos.Seq+1)
	if err != nil {
		return err
	}
	hostGone := r.bus.changes.ofNode(hostOf(cons.CachedInfo()))
	defer func() {
		if hostGone.Err() == nil {
			r.remove(ctx, cons.CachedInfo().Name)
		}
	}()
	it, err := cons.Messages(
		jetstream.PullMaxMessagesWithBytesLimit(pullMessages, pullBytes),
		jetstream.PullHeartbeat(pullHeartbeat),
		jetstream.PullExpiry(pullExpiry),
	)
	if err != nil {
		return fmt.Errorf("read from consumer: %w", err)
	}
	defer it.Stop()
	defer context.AfterFunc(ctx, it.Stop)()
	defer context.AfterFunc(hostGone, it.Stop)()
	for delivery := uint64(1); ; {
		m, err := it.Next(jetstream.NextMaxWait(streams.EndQuiet))
		if errors.Is(err, nats.ErrTimeout) {
			if err := r.loop.Quiet(); err != nil {
				return err
			}
			continue
		}
		if err != nil {
			return fmt.Errorf("next message: %w", err)
		}
		meta, err := m.Metadata()
		if err != nil {
			return fmt.Errorf("message metadata: %w", err)
		}
		if meta.Sequence.Consumer != delivery {
			return fmt.Errorf("delivery %d came, want %d", meta.Sequence.Consumer, delivery)
		}
		delivery++
		if err := r.loop.Accept(msgOf(m, meta)); err != nil {
			return err
		}
	}
}

// hostOf names the core node at which a consumer runs: the server chooses any. It is empty for a single node.
func hostOf(info *jetstream.ConsumerInfo) string {
	if info.Cluster == nil {
		return ""
	}
	return info.Cluster.Leader
}

// request bounds a request to JetStream. It ends early when a leader changes or a core node goes:
// the request may have gone to a node that will never answer.
func (r *reader) request(ctx context.Context) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithTimeout(ctx, APITimeout)
	stop := context.AfterFunc(r.bus.changes.ofStream(r.partition), cancel)
	return ctx, func() {
		stop()
		cancel()
	}
}

func (r *reader) create(ctx context.Context, from uint64) (jetstream.Consumer, error) {
	ctx, cancel := r.request(ctx)
	defer cancel()
	cons, err := r.stream.CreateConsumer(ctx, jetstream.ConsumerConfig{
		DeliverPolicy:     jetstream.DeliverByStartSequencePolicy,
		OptStartSeq:       from,
		AckPolicy:         jetstream.AckNonePolicy,
		MaxDeliver:        1,
		InactiveThreshold: consumerIdle,
		Replicas:          1,
		MemoryStorage:     true,
		Metadata:          map[string]string{"causeway.node": r.bus.cfg.Name},
	})
	if err != nil {
		return nil, fmt.Errorf("create consumer: %w", err)
	}
	return cons, nil
}

// remove deletes a consumer that is no longer used. If that fails, the server
// does it after consumerIdle.
func (r *reader) remove(ctx context.Context, consumer string) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 250*time.Millisecond)
	defer cancel()
	if err := r.bus.js.DeleteConsumer(ctx, r.name, consumer); err != nil {
		r.bus.log.LogAttrs(ctx, slog.LevelDebug, "consumer left to expire", slog.String("stream", r.name),
			slog.Any("error", err))
	}
}

func msgOf(m jetstream.Msg, meta *jetstream.MsgMetadata) *streams.Message {
	return &streams.Message{
		Seq: meta.Sequence.Stream, Subject: m.Subject(), Header: m.Headers(), Data: m.Data(),
		Stored: meta.Timestamp.UnixNano(), Pending: meta.NumPending,
	}
}

// Now implements [streams.ReaderHost], as do the methods that follow.
func (r *reader) Now() time.Duration { return max(time.Since(r.made), 1) }

func (r *reader) Info() (streams.StreamInfo, error) {
	ctx, cancel := r.request(r.ctx)
	defer cancel()
	stream, err := r.bus.js.Stream(ctx, r.name)
	if err != nil && ctx.Err() != nil {
		err = fmt.Errorf("%w: %w", streams.ErrLeaderSilent, err)
	}
	if err != nil {
		return streams.StreamInfo{}, err
	}
	r.stream = stream
	info := stream.CachedInfo()
	return streams.StreamInfo{
		ID: streamID(info.Created), First: info.State.FirstSeq, Last: info.State.LastSeq, LastStored: info.State.LastTime.UnixNano(),
	}, nil
}

func (r *reader) FromLeader(seq uint64) (*streams.Message, error) {
	ctx, cancel := r.request(r.ctx)
	defer cancel()
	raw, err := r.stream.GetMsg(ctx, seq)
	if errors.Is(err, jetstream.ErrMsgNotFound) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("read message %d: %w", seq, err)
	}
	return &streams.Message{Seq: seq, Subject: raw.Subject, Header: raw.Header, Data: raw.Data, Stored: raw.Time.UnixNano()}, nil
}

func (r *reader) Put(stream StreamID, m *streams.Message, recovered bool) error {
	if recovered {
		r.bus.hidden.Add(1)
	}
	return r.queue.put(r.ctx, stream, Msg(*m))
}

func (r *reader) LeftOut(from, to, missing uint64) {
	level := slog.LevelWarn
	if to <= r.stream.CachedInfo().State.FirstSeq { // the stream has dropped them, which is no fault of the consumer
		level = slog.LevelDebug
	}
	r.bus.log.LogAttrs(r.ctx, level, "consumer left out messages", slog.Int("partition", r.partition),
		slog.Uint64("from", from), slog.Uint64("to", to), slog.Uint64("missing", missing))
}
