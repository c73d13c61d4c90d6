package node

import (
	"context"
	"sync"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/backlog"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/vclock"
)

// coreAcks knows which ops the core has confirmed. The uplink updates it, and clients read it or wait for it.
type coreAcks struct {
	node string

	mu       sync.Mutex                   // guards what follows
	held     backlog.Acks                 // by the core's quorum
	moved    chan struct{}                // closed and replaced when held grows
	released map[protocol.Feed]vclock.Seq // from the outbox; only of this node's feeds
	open     backlog.Unconfirmed
	seeded   bool      // open has the feeds that were stored at the start
	receipt  time.Time // when the last one came
}

// newCoreAcks takes [backlog.Acks.Near] as near.
func newCoreAcks(node string, near bool) *coreAcks {
	return &coreAcks{node: node, held: backlog.Acks{Near: near}, moved: make(chan struct{}), released: map[protocol.Feed]vclock.Seq{}}
}

// raise notes that the core's quorum holds a feed through seq, and reports whether that is news.
func (a *coreAcks) raise(f protocol.Feed, seq vclock.Seq) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	more := a.held.Note(f, seq)
	if more {
		a.review(f, 0)
		close(a.moved)
		a.moved = make(chan struct{})
	}
	return more
}

// release notes how far enough core stores hold a feed.
func (a *coreAcks) release(r protocol.FeedSeq) {
	if r.Origin.Node() != a.node { // see [backlog.Acks.Stored]
		return
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	before := a.storedLocked(r.Feed)
	a.released[r.Feed] = r.Seq
	a.review(r.Feed, before)
}

func (a *coreAcks) lower(to protocol.FeedSeq) {
	a.mu.Lock()
	defer a.mu.Unlock()
	before := a.storedLocked(to.Feed)
	a.held.Lower(to.Feed, to.Seq)
	a.review(to.Feed, before)
}

// grown notes that a commit has moved a feed.
func (a *coreAcks) grown(h protocol.FeedHead) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.review(h.Feed, h.Seq)
}

// seed notes the feeds that were stored at the start.
func (a *coreAcks) seed(heads []protocol.FeedHead) {
	a.mu.Lock()
	defer a.mu.Unlock()
	for _, h := range heads {
		a.review(h.Feed, h.Seq)
	}
	a.seeded = true
}

// review lists a feed as open, or takes it off that list. Its head may be as far as head. The caller holds a.mu.
func (a *coreAcks) review(f protocol.Feed, head vclock.Seq) { a.open.Note(f, head, a.storedLocked(f)) }

// unconfirmed returns the origins that may have a backlog in a space. They are not known until sync has started, and
// never at a node without a core.
func (a *coreAcks) unconfirmed(space string) (origins []vclock.Origin, known bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.open.Origins(space), a.seeded
}

// lacking is [backlog.Acks.Lacking].
func (a *coreAcks) lacking(space string, version vclock.Vector) vclock.Vector {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.held.Lacking(a.node, space, version)
}

// stored is [backlog.Acks.Stored].
func (a *coreAcks) stored(f protocol.Feed) vclock.Seq {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.storedLocked(f)
}

func (a *coreAcks) storedLocked(f protocol.Feed) vclock.Seq {
	return a.held.Stored(a.node, f, a.released[f])
}

// ofSession returns what tells which ops of a session the core has with their causes.
func (a *coreAcks) ofSession(r session.Reader, space string, applied vclock.Vector) *backlog.AtCore {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.held.Session(r, a.node, space, applied)
}

// await reports whether the core's quorum holds all ops of a version before ctx ends or the timeout fires.
func (a *coreAcks) await(ctx context.Context, space string, version vclock.Vector, timeout <-chan time.Time) bool {
	for {
		a.mu.Lock()
		done, moved := a.held.HoldsAll(a.node, space, version), a.moved
		a.mu.Unlock()
		if done {
			return true
		}
		select {
		case <-moved:
		case <-timeout:
			return false
		case <-ctx.Done():
			return false
		}
	}
}

func (a *coreAcks) noteReceipt(at time.Time) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.receipt = at.UTC()
}

// lastReceipt returns nil if none has come.
func (a *coreAcks) lastReceipt() *time.Time {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.receipt.IsZero() {
		return nil
	}
	return new(a.receipt)
}
