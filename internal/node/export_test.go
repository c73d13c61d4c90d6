package node

import (
	"context"
	"errors"
	"path/filepath"
	"sync/atomic"
	"time"

	"github.com/causeway-sync/causeway/internal/node/clock"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store/files"
	"github.com/causeway-sync/causeway/internal/sync/sweep"
	"github.com/causeway-sync/causeway/protocol"
)

// Released has enough core stores hold a feed up to a number.
func (n *Node) Released(r protocol.FeedSeq) { n.acks.release(r) }

// Unacked says that the core has lost a feed behind a number.
func (n *Node) Unacked(to protocol.FeedSeq) { n.acks.lower(to) }

// Seed says that sync has started with these heads.
func (n *Node) Seed(heads []protocol.FeedHead) { n.acks.seed(heads) }

// FillSlots has long reads wait until free is called.
func (n *Node) FillSlots() (free func()) {
	for range cap(n.slots) {
		n.slots <- struct{}{}
	}
	return func() {
		for range cap(n.slots) {
			<-n.slots
		}
	}
}

// IsAhead reports whether a session is here ahead of its space.
func (n *Node) IsAhead(space, id string) bool { return n.ahead.Load().Of(space, id) != nil }

// TidyFiles removes the files of a session that are not needed, and counts the others.
func (n *Node) TidyFiles(space, id string) (int, error) {
	n.files.Tidy(space, id)
	n.files.FreeSpares(context.Background())
	list, err := (&files.Store{Dir: filepath.Join(n.cfg.Store.Dir, "files")}).List(space, id)
	return len(list), err
}

// LookByRedis is what clients of Redis see.
func (n *Node) LookByRedis(ctx context.Context, space string, read func(session.Reader) error) error {
	return KeyStore{n}.Look(ctx, space, read)
}

// RecentSpaces is the most spaces for which a node keeps the front of the list.
const RecentSpaces = maxRecentFronts

// KeepsRecent reports whether the front of a space's list is in memory.
func (n *Node) KeepsRecent(space string) bool { return n.store.frontOf(space) != nil }

// FillRecent reads the front of a space's list into memory.
func (n *Node) FillRecent(ctx context.Context, space string) { n.store.fillFront(ctx, space) }

// EstimateFreeable says how many sessions and bytes retention would free.
func EstimateFreeable(ctx context.Context, r session.Reader) (sessions, bytes uint64, err error) {
	found, err := estimateFreeable(ctx, r)
	return found.sessions, found.bytes, err
}

// SweepAt sweeps as if the node had been running for each of the times.
func (n *Node) SweepAt(ctx context.Context, times ...time.Duration) {
	h := &timedSweep{sweepHost: sweepHost{n, ctx}}
	s := sweep.Sweep{Host: h, Node: n.cfg.Name}
	for _, h.ran = range times {
		s.Do()
	}
}

type timedSweep struct {
	sweepHost
	ran time.Duration
}

func (h *timedSweep) Ran() time.Duration { return h.ran }

// FakeLink is the role of an edge whose core is played by a test. The link is down until [Node.AskThrough] is called.
type FakeLink struct {
	Standalone
	answer atomic.Pointer[clock.Requester]
}

func (*FakeLink) Alone() bool { return false }

func (l *FakeLink) Request(ctx context.Context, subject string, data []byte) ([]byte, error) {
	if answer := l.answer.Load(); answer != nil {
		return (*answer)(ctx, subject, data)
	}
	return nil, errors.New("the link is down")
}

// AskThrough says who answers over the node's [FakeLink].
func (n *Node) AskThrough(answer clock.Requester) { n.role.(*FakeLink).answer.Store(&answer) }
