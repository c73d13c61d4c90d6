package core

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/causeway-sync/causeway/internal/cluster/bus"
	"github.com/causeway-sync/causeway/internal/node"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store"
	"github.com/causeway-sync/causeway/internal/store/disk"
	"github.com/causeway-sync/causeway/internal/sync/streams"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
)

// ingest reads one partition's stream into the store; it is the host of a [streams.Stream].
type ingest struct {
	node      *node.Node
	bus       *bus.Bus
	delivery  *deliverer
	erasers   *erasers
	partition int
	hasPeers  bool
	log       *slog.Logger
	made      time.Time
	applied   atomic.Uint64 // position in the stream
	noRoom    atomic.Bool   // the store refuses what the stream has, because the disk is full

	mu    sync.Mutex   // guards what follows
	goal  streams.Goal // where the stream ended when reading began
	begun bool         // goal is known
	done  bus.Position // behind the last batch that was dealt with in full

	ctx    context.Context // of Run, which owns what follows
	next   func()          // to be done after the pause; nil: nothing
	pause  time.Duration
	failed error // why the node cannot go on
}

// Pauses between questions for the end of a stream: until it is known, and until the stream was
// read so far.
const (
	endRetry = 100 * time.Millisecond
	endEvery = 5 * time.Second
)

// How often, and after which pauses, it is looked whether a message is applied.
const (
	reachTries = 20
	reachPause = 10 * time.Millisecond
)

// caughtUp reports whether what was in the stream when reading began is
// applied. The present end would not do: under load it is never reached.
func (g *ingest) caughtUp() bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.begun && g.applied.Load() >= g.goal.Seq
}

// watchEnd asks where the stream ends until it was read so far: it may lose its end before.
func (g *ingest) watchEnd(ctx context.Context) {
	for !g.caughtUp() && lifecycle.Pause(ctx, endEvery) == nil {
		end, err := g.bus.End(ctx, g.partition)
		if err != nil {
			g.log.Debug("end of stream not known", slog.Int("partition", g.partition), slog.Any("error", err))
			continue
		}
		g.mu.Lock()
		g.goal.Shown(time.Since(g.made), end)
		g.mu.Unlock()
	}
}

// reaches waits a moment for a message to be applied.
func (g *ingest) reaches(ctx context.Context, seq uint64) bool {
	for tries := 0; g.applied.Load() < seq; tries++ {
		if tries == reachTries {
			return false
		}
		if lifecycle.Sleep(ctx, reachPause) != nil {
			return false
		}
	}
	return true
}

// begin learns where the stream ends now.
func (g *ingest) begin(ctx context.Context) error {
	for {
		end, err := g.bus.End(ctx, g.partition)
		if err == nil {
			g.mu.Lock()
			defer g.mu.Unlock()
			g.goal, g.begun = streams.Goal{Seq: end}, true
			return nil
		}
		g.log.Debug("end of stream not known yet", slog.Int("partition", g.partition), slog.Any("error", err))
		if lifecycle.Sleep(ctx, endRetry) != nil {
			return context.Cause(ctx)
		}
	}
}

// Run reads until ctx ends. A stream that was made again is read from its
// beginning: what is held already is recognised by feed numbers.
func (g *ingest) Run(ctx context.Context) error {
	g.ctx = ctx
	from, err := g.position()
	if err != nil {
		return err
	}
	for {
		g.applied.Store(from.Seq)
		g.setTaken(from)
		if err := g.begin(ctx); err != nil {
			return err
		}
		reading, stop := context.WithCancel(ctx)
		var watch sync.WaitGroup
		watch.Go(func() { g.watchEnd(reading) })
		err := g.bus.Consume(ctx, g.partition, from, func(b bus.Batch) error { return g.take(ctx, b) })
		stop()
		watch.Wait()
		if !errors.Is(err, bus.ErrStreamRecreated) {
			return err
		}
		g.log.Warn("stream was made again; reading it from the beginning", slog.Int("partition", g.partition))
		g.delivery.onDoubt()
		from = bus.Position{}
	}
}

func (g *ingest) position() (p bus.Position, err error) {
	err = g.node.View(func(r session.Reader) error {
		p, err = streams.PositionAt(r, g.partition)
		return err
	})
	if errors.Is(err, session.ErrCorrupt) {
		g.log.Error("position in the stream is damaged; reading it from the beginning", slog.Any("error", err))
		return bus.Position{}, nil
	}
	return p, err
}

// take has a batch applied, and waits for that.
func (g *ingest) take(ctx context.Context, b bus.Batch) error {
	msgs := make([]streams.Message, len(b.Msgs))
	for i := range b.Msgs {
		msgs[i] = streams.Message(b.Msgs[i])
	}
	stream, done := streams.Stream{Host: g, Partition: g.partition, Partitions: g.bus.Partitions()}, false
	for stream.Take(b.Stream, msgs, func() { done = true }); !done && g.failed == nil; {
		if lifecycle.Sleep(ctx, g.pause) != nil {
			return context.Cause(ctx)
		}
		next := g.next
		g.next = nil
		next()
	}
	if g.failed == nil {
		g.setTaken(b.End())
	}
	return g.failed
}

// taken returns the position up to which all messages are committed, and all doubts about them are raised.
func (g *ingest) taken() bus.Position {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.done
}

func (g *ingest) setTaken(p bus.Position) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.done = p
}

// View implements [streams.StreamHost], as do the methods that follow.
func (g *ingest) View(read func(session.Reader) error) error { return g.node.View(read) }

func (g *ingest) Update(do func(session.Tx) error, then func(error)) { then(g.node.Update(g.ctx, do)) }

func (g *ingest) Ingest(frames []*protocol.Frame, beside func(session.Tx) error, then func(refused []error, err error)) {
	done, refused, err := g.node.Ingest(g.ctx, frames, beside)
	for i, d := range done {
		if d.Erasures > 0 && g.caughtUp() { // a node that catches up reads the erasures of days at once
			g.erasers.add(frames[i].Origin.Node(), d.Erasures)
		}
	}
	then(refused, err)
}

func (g *ingest) Passing(err error) bool { return disk.Passing(err) }

func (g *ingest) Later(pause time.Duration, do func()) { g.pause, g.next = pause, do }

func (g *ingest) Applied(through bus.Position) { g.applied.Store(through.Seq) }

func (g *ingest) Seen(f protocol.FrameSeen) { g.delivery.input(g.ctx, f) }

func (g *ingest) Overruled(after protocol.FeedSeq) { g.delivery.onOverruled(after) }

func (g *ingest) Gone(messages uint64) {
	level, text := slog.LevelError, "messages are gone from the stream; what they held is asked of who is attached"
	if g.hasPeers { // it is usual that they compact the stream while this node is away
		if first, err := g.bus.Begin(g.ctx, g.partition); err == nil && g.taken().Seq+messages < first {
			level, text = slog.LevelInfo, "the stream does not reach back to this store; the other nodes fill it"
		}
	}
	g.log.Log(g.ctx, level, text,
		slog.Int("partition", g.partition), slog.Uint64("missing", messages), slog.Uint64("before", g.applied.Load()))
	g.delivery.greetAgain()
}

func (g *ingest) Doubt() { g.delivery.onDoubt() }

func (g *ingest) Paused(why error) {
	mode := fmt.Sprintf("ingest_paused_%d", g.partition)
	g.noRoom.Store(errors.Is(why, store.ErrReserve))
	if why == nil {
		g.node.Recover(mode)
		return
	}
	g.node.Degrade(mode, fmt.Sprintf("the stream is not applied: %v", why))
	g.log.Error("stream not applied; trying again", slog.Int("partition", g.partition), slog.Any("error", why))
}

func (g *ingest) Dropped(m *streams.Message, why error) {
	g.node.MessageDropped()
	g.log.Warn("frame dropped", slog.String("subject", m.Subject), slog.Uint64("seq", m.Seq), slog.Any("error", why))
}

func (g *ingest) Refused(f *protocol.Frame, why error) {
	level := slog.LevelWarn
	if errors.Is(why, replica.ErrGap) && g.delivery.askingPeers() { // a store that is being filled has one in each feed
		level = slog.LevelDebug
	}
	g.log.Log(g.ctx, level, "frame refused", slog.String("space", f.Space), slog.String("origin", string(f.Origin)),
		slog.Uint64("from", uint64(f.From)), slog.Any("error", why))
}

func (g *ingest) Fail(doing string, err error) { g.failed = fmt.Errorf("%s: %w", doing, err) }
