package replica

import (
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/author"
	"github.com/causeway-sync/causeway/internal/session/build"
	"github.com/causeway-sync/causeway/internal/session/contexts"
	"github.com/causeway-sync/causeway/internal/session/memories"
	"github.com/causeway-sync/causeway/internal/session/merge"
	"github.com/causeway-sync/causeway/internal/session/texts"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/vclock"
)

// Replica writes for one origin. One goroutine owns it.
type Replica struct {
	// Given is how far neighbours may hold feeds of our own, which they would carry to the core.
	// Only [Replica.Reissue] reads it.
	Given map[protocol.Feed]vclock.Seq
	// Salt returns the salt of each new op. [Open] sets a function that gives none, and a node replaces it.
	Salt func() session.Salt

	origin vclock.Origin
	clock  clocksync.Clock
	texts  texts.Cache
	sizes  contexts.ContextSizes
	before []former // oldest first; the commit that ended one may have failed

	buffer [4 << 10]byte // in which most ops are encoded
}

// former is how a replica wrote before it took a new origin.
type former struct {
	origin vclock.Origin
	clock  clocksync.Clock
}

// Now is the node's present wall time in milliseconds and how far it is to be
// trusted.
type Now struct {
	Wall  uint64
	Trust clocksync.Trust
	// Behind says that the system clock is much later than Wall, so that Wall may be behind the true time.
	Behind bool
	// Disputed says that the system clock is much earlier or much later than Wall.
	Disputed bool
	// DecidesCalls says that the node is an edge that is cut off, or writes a space of its own; see [session.Op].AuthorDecides.
	DecidesCalls bool
}

// Vouched returns how far the time counts as evidence that one thing came after another. A disputed time proves nothing.
func (n Now) Vouched() clocksync.Trust {
	if n.Disputed {
		return clocksync.Unsynced
	}
	return n.Trust
}

var clockKey = []byte("n/clock")

// OriginKey is where the store keeps the origin under which the node writes.
var OriginKey = []byte("n/origin")

// Open returns a replica that writes as origin, with a clock that continues
// behind every stamp of earlier runs on this store. If the record of the clock
// is damaged, the node's own ops tell how far it went.
func Open(r session.Reader, origin vclock.Origin) (*Replica, error) {
	bound, err := loadBound(r)
	if errors.Is(err, session.ErrCorrupt) {
		bound, err = boundOfOps(r, origin.Node())
	}
	if err != nil {
		return nil, fmt.Errorf("open replica: %w", err)
	}
	return &Replica{Salt: noSalt, origin: origin, clock: clocksync.Restore(bound)}, nil
}

func noSalt() session.Salt { return session.Salt{} }

// Origin is the origin under which Write makes ops, unless [Replica.Settle] changes it.
func (r *Replica) Origin() vclock.Origin { return r.origin }

// Renew makes the replica write under another origin from now on.
func (r *Replica) Renew(origin vclock.Origin) { r.origin, r.before = origin, nil }

// RenewTentatively is Renew for an origin that the caller stores in the running transaction. If
// that is not committed, [Replica.Settle] goes back to the origin from before.
func (r *Replica) RenewTentatively(origin vclock.Origin) {
	r.origin, r.before = origin, append(r.before, former{r.origin, r.clock})
}

// Ahead is how far the stamps run ahead of now.
func (r *Replica) Ahead(now Now) time.Duration { return r.clock.Ahead(now.Wall) }

// Reanchor makes the stamps begin anew at the node's time, because that was
// wrong and is right again, and has the replica write under a new origin, which the
// caller keeps in the same transaction: stamps of one origin never go back.
func (r *Replica) Reanchor(tx session.Tx, origin vclock.Origin) error {
	r.RenewTentatively(origin)
	r.clock = clocksync.Clock{}
	return r.KeepBound(tx)
}

// Anchored reports whether Kept is to be told which origin the store keeps.
func (r *Replica) Anchored() bool { return len(r.before) > 0 }

// Kept undoes RenewTentatively and Reanchor if their commit has failed: then the store
// still keeps an origin from before.
func (r *Replica) Kept(origin vclock.Origin) {
	if i := slices.IndexFunc(r.before, func(f former) bool { return f.origin == origin }); i >= 0 {
		r.origin, r.clock, r.before = origin, r.before[i].clock, r.before[:i]
	}
}

// Settle sees to it that the replica writes under the origin that the store keeps, after a
// change of origin whose commit may have failed. All who write call it; Write does so itself.
//
// HAZARD: if the stored origin is damaged as well, the replica stays with the new one.
func (r *Replica) Settle(tx session.Reader) error {
	if !r.Anchored() {
		return nil
	}
	kept, err := tx.Get(OriginKey)
	if err != nil && !errors.Is(err, session.ErrCorrupt) {
		return err
	}
	r.Kept(vclock.Origin(kept))
	return nil
}

// Write turns a command into ops of the replica's own feed and applies them.
// It returns what [author.Run] refused, with nothing written.
func (r *Replica) Write(tx session.Tx, now Now, cmd session.Command) (session.Written, error) {
	return r.WriteWith(author.Run, tx, now, cmd)
}

// WriteWith is [Replica.Write] with another author. Tests and the simulator write the ops of earlier releases with it.
func (r *Replica) WriteWith(run author.Func, tx session.Tx, now Now, cmd session.Command) (session.Written, error) {
	if err := r.Settle(tx); err != nil {
		return session.Written{}, err
	}
	a, err := r.newAppender(tx, protocol.Feed{Space: cmd.Space, Origin: r.origin})
	if err != nil {
		return session.Written{}, err
	}
	a.encoded = r.buffer[:0]
	env := build.Env{
		Next: func() vclock.Dot { return vclock.Dot{Origin: r.origin, Seq: a.head.Seq + 1} },
		Stamp: func(after clocksync.Stamp) (clocksync.Stamp, error) {
			return r.clock.After(after, now.Wall, now.Trust)
		},
		Wall: now.Wall, Behind: now.Behind, Disputed: now.Disputed, Trusted: now.Vouched() != clocksync.Unsynced, DecidesCalls: now.DecidesCalls,
		Salt: r.Salt, Emit: a.append,
		Texts: &r.texts, Contexts: &r.sizes,
	}
	written, err := run(tx, env, cmd)
	if err != nil || written.Replayed {
		return written, err
	}
	for _, id := range slices.Compact(a.remembered) {
		if written.Beside, err = settleMemories(tx, env, &cmd, id, written.Beside); err != nil {
			return written, err
		}
	}
	for _, id := range a.erased { // no op of an erased session has to wait
		if err := a.wake(id); err != nil {
			return written, err
		}
	}
	if err := a.save(); err != nil {
		return written, err
	}
	return written, r.saveBound(tx)
}

// settleMemories makes the memories from a session follow the change that cmd has made there, also at an edge that is cut off. It
// adds the sessions that it has changed to a list. A refusal must not fail cmd: the merge has left a note for the core's sweep.
func settleMemories(tx session.Tx, env build.Env, cmd *session.Command, id string, changed []string) ([]string, error) {
	cmds, err := memories.Settle(tx, cmd.Space, id, cmd.Actor)
	if err != nil {
		return nil, err
	}
	for _, next := range cmds {
		_, err := author.Run(tx, env, next)
		refused := errors.Is(err, ErrOvertakes) || errors.Is(err, session.ErrHistoryAway) || errors.Is(err, session.ErrSessionErased)
		if err != nil && !refused {
			return nil, fmt.Errorf("settle the memories in session %s: %w", next.Session, err)
		}
		changed = append(changed, next.Session)
	}
	return slices.Compact(changed), nil
}

func (r *Replica) saveBound(tx session.Tx) error {
	bound, err := loadBound(tx)
	if errors.Is(err, session.ErrCorrupt) {
		return r.KeepBound(tx)
	}
	if err != nil || bound >= r.clock.Bound() {
		return err
	}
	return r.KeepBound(tx)
}

// KeepBound writes how far the clock may have gone.
func (r *Replica) KeepBound(tx session.Tx) error {
	return tx.Put(clockKey, binary.BigEndian.AppendUint64(nil, r.clock.Bound()))
}

// boundOfOps is behind the stamps of all ops that a node wrote, as far as they
// can be read: they rise in each feed.
func boundOfOps(r session.Reader, node string) (uint64, error) {
	spaces, err := Spaces(r)
	if err != nil {
		return 0, err
	}
	var bound uint64
	for _, space := range spaces {
		heads, err := Heads(r, space)
		if err != nil {
			return 0, err
		}
		for _, h := range heads {
			if h.Origin.Node() != node {
				continue
			}
			last, err := lastStamp(r, h)
			if err != nil {
				return 0, err
			}
			bound = max(bound, last.Wall+1)
		}
	}
	return bound, nil
}

// lastStamp is the stamp of the last op of a feed that can be read and is not dated by
// a file.
func lastStamp(r session.Reader, h protocol.FeedHead) (clocksync.Stamp, error) {
	for seq := h.Seq; seq > 0; seq-- {
		rec, err := record(r, h.Feed, seq)
		if rec.Fold != nil { // forgotten: that was written long ago
			seq = rec.Fold.First
			continue
		}
		if err == nil {
			var op session.Op
			if op, err = session.DecodeOp(rec.Known()); err == nil && !op.Imported {
				return op.Made(), nil
			}
			continue
		}
		if !errors.Is(err, session.ErrCorrupt) {
			return clocksync.Stamp{}, err
		}
	}
	return clocksync.Stamp{}, nil
}

func loadBound(r session.Reader) (uint64, error) {
	b, err := r.Get(clockKey)
	if err != nil || b == nil {
		return 0, err
	}
	if len(b) != 8 {
		return 0, damaged(clockKey, fmt.Errorf("clock bound of %d bytes", len(b)))
	}
	return binary.BigEndian.Uint64(b), nil
}

// appender adds ops to the end of one feed and applies them when they are
// ready. Its head and counters are written once, by save.
type appender struct {
	tx    session.Tx
	feed  protocol.Feed
	head  protocol.Head
	space spaceState
	own   bool // the feed is of this node, which keeps the hashes of its ops; see keepHash

	encoded   []byte   // the last op of our own; the next one takes its place
	erased    []string // the sessions that our own ops have erased
	conflicts int      // see [Ingested]

	remembered []string // the sessions from which memories come, and that ops have changed

	queues map[string][]waitQueue // by session; see queuesOf
}

func (r *Replica) newAppender(tx session.Tx, f protocol.Feed) (*appender, error) {
	a := &appender{tx: tx, feed: f, own: f.Origin.Node() == r.origin.Node()}
	var err error
	if a.space, err = loadSpace(tx, f.Space); err != nil {
		return nil, err
	}
	a.head, err = HeadOf(tx, f)
	return a, err
}

func (a *appender) save() error {
	if err := a.space.save(a.tx, a.feed.Space); err != nil {
		return err
	}
	return saveHead(a.tx, a.feed, a.head)
}

// append encodes an op of our own and adds it; its dependencies are held.
func (a *appender) append(op session.Op) error {
	if a.space.waiting > 0 {
		waits, err := waitsIn(a.tx, a.feed, op.Session)
		if err != nil {
			return err
		}
		if waits {
			return fmt.Errorf("op %v of session %s: %w", op.Dot, op.Session, ErrOvertakes)
		}
	}
	b, err := op.Append(a.encoded[:0])
	if err != nil {
		return fmt.Errorf("encode op %v: %w", op.Dot, err)
	}
	a.encoded = b
	if len(b) > session.MaxOpBytes {
		return &session.LimitError{Err: session.ErrTooBig, What: "op", Got: len(b), Max: session.MaxOpBytes}
	}
	if err := session.NoteErasure(a.tx, &op); err != nil {
		return err
	}
	done, err := a.apply(op)
	if err != nil {
		return err
	}
	if done.Gone {
		a.erased = append(a.erased, op.Session)
	}
	if done.Remembered {
		a.remembered = append(a.remembered, op.Session)
	}
	return a.store(protocol.Entry{Bytes: b, Hash: protocol.HashOp(b)}, done.Slot)
}

// store writes the next op record of the feed; slot 0 means not applied yet.
func (a *appender) store(e protocol.Entry, slot uint64) error {
	a.head.Seq++
	a.head.Chain = a.head.Chain.Next(e.Hash)
	a.space.arrivals++
	dot := vclock.Dot{Origin: a.feed.Origin, Seq: a.head.Seq}
	rec := session.Record{Arrival: a.space.arrivals, Slot: slot, Chain: a.head.Chain, Hollow: e.Hollow, Bytes: e.Bytes}
	if e.Hollow || e.Outline {
		rec.Hash = e.Hash
	}
	if e.Outline {
		rec.Outline, rec.Bytes = e.Bytes, nil
	}
	if a.own {
		if err := keepHash(a.tx, a.feed, dot.Seq, e.Hash); err != nil {
			return err
		}
	}
	return session.PutRecord(a.tx, a.feed.Space, dot, rec)
}

func (a *appender) apply(op session.Op) (merge.Applied, error) {
	applied, err := merge.Apply(a.tx, op)
	if err != nil {
		return applied, fmt.Errorf("apply op %v: %w", op.Dot, err)
	}
	a.conflicts += applied.Conflicts
	if applied.Opened {
		a.space.sessions++
	}
	if applied.Gone {
		if err := a.tx.Put(goneKey(a.feed.Space, op.Session), nil); err != nil {
			return applied, err
		}
	}
	return applied, nil
}
