package node

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/causeway-sync/causeway/internal/ahead"
	"github.com/causeway-sync/causeway/internal/inorder"
	"github.com/causeway-sync/causeway/internal/refusal"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/drive"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/session"
	"github.com/causeway-sync/causeway/vclock"
)

// fetched keeps the sessions that are here ahead of their spaces; see [ahead.Set].
type fetched struct {
	node *Node
	set  atomic.Pointer[ahead.Set]
	// writing is held by whoever changes set, commits that belong to the change included.
	writing sync.Mutex
	lacking atomic.Bool   // feeds is not empty
	heard   atomic.Bool   // a core node has told what it has
	part    atomic.Bool   // something is lacking, says the store
	owes    atomic.Bool   // what this node wrote in an earlier run to a session in the set waits in the store
	due     chan struct{} // holds a token when there may be something new
	slots   chan struct{} // taken by sessions that are being fetched
	first   *firstAttach  // nil: none is to come

	mu     sync.Mutex                   // guards what follows
	core   string                       // that the node is attached to; empty: none
	feeds  map[protocol.Feed]vclock.Seq // of which the core had more at the last attach, and how much
	told   bool                         // feeds are new, and not compared with the store yet
	came   map[string]time.Time         // since when nothing of a space is lacking
	asked  map[topic]time.Time          // of the sessions in the set: when the core was asked last
	wanted map[topic]bool               // of these: somebody has asked since
	asking map[topic]chan struct{}      // closed when the session is here, or cannot be had
	later  map[topic]time.Time          // until when the core is not asked for a session
	pause  time.Time                    // until when it is not asked for any
	ctx    context.Context              // of questions; it ends with Run
	stop   context.CancelFunc           // ends ctx
	tasks  sync.WaitGroup               // questions; none begins when ctx has ended
}

func newFetched(n *Node) *fetched {
	ctx, stop := context.WithCancel(context.Background())
	f := &fetched{node: n, ctx: ctx, stop: stop, due: make(chan struct{}, 1), slots: make(chan struct{}, aheadAtOnce),
		came: make(map[string]time.Time), asked: make(map[topic]time.Time), wanted: make(map[topic]bool),
		asking: make(map[topic]chan struct{}), later: make(map[topic]time.Time)}
	f.owes.Store(true) // until it is looked
	return f
}

// firstAttach is waited for by those who ask an edge for what it does not have.
type firstAttach struct {
	until time.Time
	once  sync.Once
	came  chan struct{} // closed when it is there
}

// starts reports whether an edge started just now, and is maybe about to attach.
func (f *fetched) starts() bool {
	if f.first == nil || !time.Now().Before(f.first.until) {
		return false
	}
	select {
	case <-f.first.came:
		return false
	default:
		return true
	}
}

// await waits for the first attach of an edge that starts.
func (f *fetched) await(ctx context.Context) {
	timer := time.NewTimer(time.Until(f.first.until))
	defer timer.Stop()
	select {
	case <-f.first.came:
	case <-timer.C:
	case <-ctx.Done():
	}
}

// attached takes note of what the core had more than this node.
func (f *fetched) attached(to protocol.AttachGranted) {
	if f.first != nil {
		defer f.first.once.Do(func() { close(f.first.came) })
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	f.core, f.pause, f.told = to.Core, time.Time{}, true
	f.feeds = make(map[protocol.Feed]vclock.Seq, len(to.Behind))
	for _, b := range to.Behind {
		f.feeds[b.Feed] = b.Seq
	}
	clear(f.came)
	clear(f.later)
	f.lacking.Store(len(f.feeds) > 0)
	f.heard.Store(true)
	f.hurry()
}

// parted takes note that no core node can be asked.
func (f *fetched) parted() {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.core = ""
}

// moved takes note of how far a feed is here.
func (f *fetched) moved(h protocol.FeedHead) {
	if !f.lacking.Load() {
		return
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	if lacks, behind := f.feeds[h.Feed]; behind && h.Seq >= lacks {
		delete(f.feeds, h.Feed)
		f.lacking.Store(len(f.feeds) > 0)
	}
}

// compare leaves out feeds that came while the core told of them.
func (f *fetched) compare() error {
	f.mu.Lock()
	defer f.mu.Unlock()
	if !f.told {
		return nil
	}
	f.told = false
	err := f.node.View(func(r session.Reader) error {
		for feed, lacks := range f.feeds { // in any order: each for itself
			head, err := replica.HeadOf(r, feed)
			if err != nil {
				return err
			}
			if head.Seq >= lacks {
				delete(f.feeds, feed)
			}
		}
		return nil
	})
	f.lacking.Store(len(f.feeds) > 0)
	return err
}

// behind reports whether the node still lacks something of a space that the core showed.
func (f *fetched) behind(space string) bool {
	if !f.lacking.Load() {
		return false
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	for feed := range f.feeds {
		if feed.Space == space {
			return true
		}
	}
	return false
}

// overdue reports whether a space has been here for a while. An op of a session that the store
// still lacks then was made again under another number.
func (f *fetched) overdue(space string) bool {
	if f.behind(space) {
		return false
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.came[space].IsZero() {
		f.came[space] = time.Now()
	}
	return time.Since(f.came[space]) > aheadAfter
}

// has reports whether a session is here ahead of its space, or, without an id, any of the space.
func (f *fetched) has(space, id string) bool { return f.set.Load().Of(space, id) != nil }

// asOf gives when a session in the set was as the core has it; zero: it is so now.
func (f *fetched) asOf(space, id string) time.Time {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.core != "" {
		return time.Time{}
	}
	return f.asked[topic{space, id}]
}

// covers is [replica.Shows] for a session that may be here ahead of its space. What the store
// has of it counts only as far as it is shown.
func (f *fetched) covers(space, id string, since vclock.Vector) (whole bool, err error) {
	one := f.set.Load().Of(space, id)
	var held, stored vclock.Vector
	if one != nil && id != "" {
		if held, err = one.Vector(); err != nil || held.Includes(since) {
			return err == nil, err
		}
	}
	err = f.node.View(func(r session.Reader) error {
		if one != nil && id != "" {
			if stored, err = session.Vector(r, space, id); err != nil || !held.Includes(stored) {
				return err
			}
		}
		whole, err = replica.Shows(r, space, id, since)
		return err
	})
	return whole, err
}

// wrote reports whether an origin is one of this node.
func (f *fetched) wrote(o vclock.Origin) bool { return o.Node() == f.node.cfg.Name }

// whole reports whether a core node has said that nothing of a space is lacking.
func (f *fetched) whole(space string) bool {
	f.mu.Lock()
	attached := f.core != ""
	f.mu.Unlock()
	return attached && !f.behind(space)
}

// partKey is in the store as long as something that the core showed is lacking: an edge that starts
// without a core goes by it.
var partKey = []byte("n/part")

// recall reads what [fetched.remember] kept.
func (f *fetched) recall() error {
	return f.node.View(func(r session.Reader) error {
		b, err := r.Get(partKey)
		f.part.Store(b != nil)
		return err
	})
}

// remember keeps in the store whether something is lacking.
func (f *fetched) remember(ctx context.Context) error {
	lacks := f.lacking.Load()
	if !f.heard.Load() || f.part.Load() == lacks {
		return nil
	}
	err := f.node.Update(ctx, func(tx session.Tx) error {
		if lacks {
			return tx.Put(partKey, []byte{1})
		}
		return tx.Delete(partKey)
	})
	if err == nil {
		f.part.Store(lacks)
	}
	return err
}

// replace shows a session in the place of the one of its name. The caller holds writing.
func (f *fetched) replace(one *ahead.Session) {
	set, _ := f.set.Load().With(one)
	f.set.Store(set)
	f.node.hub.notify(one.Space, one.ID)
}

// remove has the store's records count again for a session. The caller holds writing.
func (f *fetched) remove(one *ahead.Session) {
	f.set.Store(f.set.Load().Without(one.Space, one.ID))
	f.mu.Lock()
	delete(f.asked, topic{one.Space, one.ID})
	f.mu.Unlock()
	f.node.hub.notify(one.Space, one.ID)
}

// stored adds to a session what the store has of it, which may not be at the core.
func (f *fetched) stored(one *ahead.Session) (*ahead.Session, error) {
	for more := true; more; {
		held, err := one.Vector()
		if err != nil {
			return one, err
		}
		var told protocol.SessionOps
		err = f.node.View(func(r session.Reader) error {
			told, err = drive.SessionOps(r, protocol.SessionAsk{Space: one.Space, Session: one.ID, Held: held})
			return err
		})
		if err != nil || !told.Whole || told.Session != one.ID {
			return one, errors.Join(err, ahead.ErrNotAhead)
		}
		if more = told.More; len(told.Ops) > 0 {
			if one, err = one.Take(told.Ops); err != nil {
				return one, err
			}
		}
	}
	return one, nil
}

// waiting adds what an earlier run wrote to a session that was here ahead of its space then too:
// it waits in the store. The session is not shown without any of that.
func (f *fetched) waiting(one *ahead.Session) (*ahead.Session, error) {
	var ops []protocol.Entry
	err := f.node.View(func(r session.Reader) (err error) {
		ops, err = replica.WaitingOps(r, one.Space, one.ID)
		return err
	})
	if err != nil {
		return one, err
	}
	if one, err = one.TakeReady(ops); err != nil {
		return one, err
	}
	held, err := one.Vector()
	for i := 0; i < len(ops) && err == nil; i++ {
		var op session.Op
		if op, err = session.DecodeOp(ops[i].Bytes); err == nil && f.wrote(op.Dot.Origin) && !held.Covers(op.Dot) {
			err = fmt.Errorf("the core lacks what op %v depends on: %w", op.Dot, ahead.ErrNotAhead)
		}
	}
	return one, err
}

// write is a commit that writes to sessions of a space of which some are here ahead of it.
func (f *fetched) write(h writeHost, do func(session.Tx, *replica.Replica, replica.Now) error) error {
	if _, err := inorder.Enter(h.ctx); err != nil { // or an earlier write of the client would wait for writing
		return err
	}
	f.writing.Lock()
	defer f.writing.Unlock()
	set := f.set.Load()
	next := set
	err := h.store.Update(h.ctx, h.class, func(tx session.Tx) (err error) {
		now := h.now()
		if set.Of(h.space, "") == nil { // the store has them by now
			return do(tx, h.replica, now)
		}
		next, err = set.Write(tx, h.replica, now, h.space, func(tx session.Tx) error { return do(tx, h.replica, now) })
		return err
	})
	if err == nil {
		f.set.Store(next)
	}
	if errors.Is(err, ahead.ErrFull) {
		err = fmt.Errorf("%w: %w", refusal.ErrMemoryReserve, err)
	}
	return err
}

// show reads what clients see.
func (n *Node) show(ctx context.Context, fn func(session.Reader) error) error {
	set := n.ahead.set.Load() // first: what is in no set any more is in the store that is read then
	return n.read(ctx, func(r session.Reader) error { return fn(set.Over(r)) })
}

// look is show for what costs a few records.
func (n *Node) look(fn func(session.Reader) error) error {
	set := n.ahead.set.Load()
	return n.View(func(r session.Reader) error { return fn(set.Over(r)) })
}
