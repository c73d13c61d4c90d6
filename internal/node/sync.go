package node

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"

	"github.com/causeway-sync/causeway/internal/node/notify"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/store"
	"github.com/causeway-sync/causeway/internal/sync/neighbours"
	"github.com/causeway-sync/causeway/internal/sync/refill"
	"github.com/causeway-sync/causeway/internal/sync/uplink"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/peers"
)

// Conn is what the edge half needs of a connection to the core.
type Conn interface {
	// PublishFrames stores all frames or none on the stream behind subject, if the last message
	// on the subject has the number expect. It returns the number of the last frame there.
	PublishFrames(ctx context.Context, subject string, frames [][]byte, msgID string, expect uint64) (uint64, bool, error)
	// SubjectHead returns the last message on a subject, zero if there is none.
	SubjectHead(ctx context.Context, stream, subject string) (uint64, map[string][]string, []byte, error)
	// Publish sends data to whoever listens now.
	Publish(subject string, data []byte) error
}

// SyncConfig is what [Sync] needs besides the node.
type SyncConfig struct {
	Machine protocol.EdgeConfig
	// Partitions of the cluster; zero until a core node has said it.
	Partitions int
	// Classify tells how a publication failed.
	Classify func(error) protocol.FailureKind
	// Compression says how frames are packed now.
	Compression func() protocol.Compression
	// OnFact sees every fact; may be nil.
	OnFact func(protocol.Fact)
	// OnReportWanted is called when a core node asks for a report, perhaps with the erasures that the edge has finished; may be nil.
	OnReportWanted func(withStatement bool)
	// OnQuestions is called before that with [protocol.NodeReport.Settled] of the request; may be nil.
	OnQuestions func([]protocol.FeedSeq)
	// OnAway is called with [protocol.NodeReport.Away] and its hash. It must not block; may be nil.
	OnAway func(list string, hash uint64)
	// OnExamine is called with [protocol.NodeReport.Examine] of a request. It must not block; may be nil.
	OnExamine func(request uint64)
	// Refill has the node visit other core nodes, once they are known by [Sync.Meet];
	// the machine is told LinkUp without a core node then.
	Refill bool
	// Near reaches the other edges of the site; nil: they are left alone.
	Near neighbours.Transport
}

// Sync runs a [uplink.Uplink]: an edge over its link, a core node over the connection to
// its own bus.
//
// A mutex guards the uplink. [Sync.Run] calls it for commits, timers and messages. Requests, and work that has ended,
// call it on their own goroutines.
type Sync struct {
	node     *Node
	conn     Conn
	cfg      SyncConfig
	inputs   chan protocol.EdgeInput // closed by nobody
	changed  lifecycle.Bell          // tells Run that the loop has failed, or that Busy has changed
	ended    chan struct{}           // closed by Run when it takes no more inputs
	started  time.Time
	timer    *time.Timer
	progress *notify.Progress
	tasks    sync.WaitGroup
	parts    atomic.Int64 // partitions of the cluster; zero: not known yet
	asking   atomic.Bool  // see [refill.Refill.Asking]
	complete atomic.Bool  // see [uplink.Availability.Complete]

	mu         sync.Mutex // guards what follows; held by callers of the loop
	loop       *uplink.Uplink
	ctx        context.Context // of Run, for the work that the loop asks for
	lastWrites context.Context // ends lastWritesWithin after ctx
	failed     error           // why the node cannot go on
	full       bool            // the disk had no room for deliveries at the last tick
}

// NewSync makes the loop. Nothing runs before Run.
func NewSync(n *Node, conn Conn, cfg SyncConfig) (*Sync, error) {
	s := &Sync{
		node: n, conn: conn, cfg: cfg, progress: n.Watch(), started: time.Now(),
		inputs: make(chan protocol.EdgeInput, uplink.MaxUplinkInputs), changed: lifecycle.NewBell(),
		ended: make(chan struct{}), timer: time.NewTimer(time.Hour),
	}
	s.parts.Store(int64(cfg.Partitions))
	rng := func() *rand.Rand { return rand.New(rand.NewPCG(rand.Uint64(), rand.Uint64())) }
	lc := uplink.Config{Machine: cfg.Machine, Settings: n.cfg.Sync, ReadOnly: n.readOnly, Leaves: n.leaves}
	if cfg.Refill {
		lc.Refill = refill.New(rng())
	}
	if cfg.Near != nil {
		lc.Near, lc.Neighbours = cfg.Near, peers.NewNeighbours(cfg.Machine.Node, rng())
	}
	if !cfg.Refill && !cfg.Machine.UploadOnly { // a core node takes spaces whole
		lc.Ahead, n.uplink = uplinkHost{s}, s
	}
	var err error
	if s.loop, err = uplink.New(uplinkHost{s}, lc, rng()); err != nil {
		return nil, err
	}
	n.refilling.Store(s.loop.Peers.Refilling())
	s.asking.Store(s.loop.Peers.Asking())
	n.sync.Store(s)
	if s.loop.Guests != nil {
		n.guests = s
	}
	return s, nil
}

// call calls the loop, which then does what is due.
func (s *Sync) call(do func(*uplink.Uplink)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	busy := s.loop.Busy()
	do(s.loop)
	if s.failed != nil || s.loop.Busy() != busy {
		s.changed.Ring()
	}
	s.complete.Store(s.loop.Availability.Complete())
	s.node.refilling.Store(s.loop.Peers.Refilling())
	s.asking.Store(s.loop.Peers.Asking())
}

// isDetached reports whether an edge's uplink is attached to no core node. s is nil at a node without an uplink.
func (s *Sync) isDetached() (detached bool) {
	if s != nil {
		s.call(func(u *uplink.Uplink) { detached = u.AttachedTo() == "" })
	}
	return detached
}

// Input hands an input to the loop; it waits while the loop is behind, and
// drops the input when Run has ended.
func (s *Sync) Input(ctx context.Context, in protocol.EdgeInput) {
	if _, up := in.(protocol.LinkUp); up {
		s.node.Reconnected()
	}
	select {
	case s.inputs <- in:
	case <-ctx.Done():
	case <-s.ended:
	}
}

// Receive decodes a message off the wire and hands it to the loop. What cannot
// be decoded is counted and dropped.
func (s *Sync) Receive(ctx context.Context, data []byte) {
	m, err := protocol.DecodeMessage(data)
	if err != nil {
		s.node.MessageDropped()
		s.node.cfg.Log.Warn("message dropped", slog.Int("bytes", len(data)), slog.Any("error", err))
		return
	}
	switch m := m.(type) {
	case protocol.Deliver:
		for i := range m.Frames {
			s.node.delivered.Add(uint64(len(m.Frames[i].Entries)))
		}
	case protocol.Receipts:
		s.node.acks.noteReceipt(s.node.Wall())
	case protocol.NodeReport:
		if m.AwayHash != 0 && s.cfg.OnAway != nil {
			s.cfg.OnAway(m.Away, m.AwayHash)
			return
		}
		if m.Upgraded {
			s.node.upgrade.MarkUpgraded()
		}
		if s.cfg.OnQuestions != nil {
			s.cfg.OnQuestions(m.Settled)
		}
		if m.Examine != 0 && s.cfg.OnExamine != nil {
			s.cfg.OnExamine(m.Examine)
		} else if s.cfg.OnReportWanted != nil {
			s.cfg.OnReportWanted(m.Core == "")
		}
		return
	case protocol.ClaimAsk:
		s.node.ownership.remind(m)
		return
	case protocol.FileHeld:
		s.node.files.LostAtCore(m.File)
		return
	}
	s.Input(ctx, protocol.Received{Message: m})
}

// Hear takes the question of a neighbour, and waits for an answer; see [neighbours.Sync.Hear].
func (s *Sync) Hear(ctx context.Context, question []byte, alone bool) ([]byte, error) {
	reply := make(chan []byte, 1)
	var leave func()
	var err error
	s.call(func(u *uplink.Uplink) {
		leave, err = u.Neighbours.Hear(question, alone, func(answer []byte) { reply <- answer })
	})
	if err != nil {
		return nil, err
	}
	select {
	case answer := <-reply:
		return answer, nil
	case <-ctx.Done():
	case <-s.ended:
	}
	s.call(func(*uplink.Uplink) { leave() })
	return nil, nil
}

// Work runs do on a new goroutine, and then calls what do returns with s.mu held. It drops that outcome if the loop has
// failed or is ending. Only the loop's hosts call it, so s.mu is held.
func (s *Sync) Work(do func(ctx context.Context) (then func())) {
	ctx := s.ctx
	s.tasks.Go(func() {
		then := do(ctx)
		s.call(func(*uplink.Uplink) {
			if s.failed == nil && ctx.Err() == nil {
				then()
			}
		})
	})
}

// lastWritesWithin is how long a stop waits for the commits of [uplink.Uplink.KeepProgress].
const lastWritesWithin = 2 * time.Second

// Run runs the loop until ctx ends.
func (s *Sync) Run(ctx context.Context) error {
	ctx, cancel := context.WithCancel(ctx)
	lastWrites, end := lifecycle.Outlast(ctx, lastWritesWithin, errors.New("sync has stopped"))
	defer end()
	defer s.tasks.Wait()
	defer cancel()
	defer close(s.ended)
	defer s.call(func(u *uplink.Uplink) {
		if s.failed == nil {
			u.KeepProgress()
		}
		u.End()
	})
	var err error
	s.call(func(u *uplink.Uplink) {
		s.ctx = ctx
		s.lastWrites = lastWrites
		if err = u.Start(); err == nil {
			u.Wake()
		}
	})
	if err != nil {
		return fmt.Errorf("sync: %w", err)
	}
	defer s.timer.Stop()
	keep := lifecycle.Ticks(ctx, uplink.KeepEvery)
	for {
		s.mu.Lock()
		busy, failed := s.loop.Busy(), s.failed
		s.mu.Unlock()
		if failed != nil {
			return failed
		}
		inputs := s.inputs
		if busy { // the senders wait
			inputs = nil
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case in := <-inputs:
			s.call(func(u *uplink.Uplink) { u.Input(in) })
		case <-s.changed:
		case <-s.timer.C:
			s.call((*uplink.Uplink).Wake)
		case <-s.progress.Changed():
			s.call((*uplink.Uplink).Wake)
		case <-keep:
			s.call(s.tick)
		}
	}
}

// tick calls [uplink.Uplink.Tick], and tells the loop when the disk has room again.
func (s *Sync) tick(u *uplink.Uplink) {
	was := s.full
	s.full = !s.node.store.Admits(store.Sync)
	if was && !s.full {
		u.Input(protocol.Room{})
	}
	u.Tick()
}

// Meet says who the other core nodes are.
func (s *Sync) Meet(peers []string) { s.call(func(u *uplink.Uplink) { u.Peers.Meet(peers) }) }

// CaughtUp says that the streams were read to where they ended at the start.
func (s *Sync) CaughtUp() { s.call(func(u *uplink.Uplink) { u.Peers.CaughtUp() }) }

// Doubt says that this node may lack what its peers hold.
func (s *Sync) Doubt() { s.call(func(u *uplink.Uplink) { u.Peers.Doubt() }) }

// AskingPeers is [refill.Refill.Asking]. It does not wait for the loop.
func (s *Sync) AskingPeers() bool { return s.asking.Load() }

// Refilled reports whether a peer has filled this node since its last doubt; see [refill.Refill.Refilled].
func (s *Sync) Refilled() (yes bool) {
	s.call(func(u *uplink.Uplink) { yes = u.Peers.Refilled() })
	return yes
}

// Admits reports whether a node's attach may be granted; see [refill.Refill.Admits].
func (s *Sync) Admits(node string) (yes bool) {
	s.call(func(u *uplink.Uplink) { yes = u.Peers.Admits(node) })
	return yes
}
