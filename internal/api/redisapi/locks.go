package redisapi

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"hash/crc32"
	"log/slog"
	"maps"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/internal/refusal"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/protocol"
)

// lockrule.go says which keys are locks. If the node does not decide in the space, the core reserves each such key before
// the write and confirms it afterwards. Package arbiter has the rules. The node's store alone says that a key exists, so a
// client that is refused can read the holder's value.
//
// A lock is marked in its part. A command that changes the deadline of a marked key is answered only after the core has
// confirmed the new deadline. Any other write, such as the DEL that releases the lock, syncs as usual.

// LockArbiter decides the locks of a node that has a core.
type LockArbiter interface {
	// OwnsSpace reports whether the node grants the locks of a space by itself. r is the transaction that takes the lock.
	OwnsSpace(r session.Reader, space string) (bool, error)
	// AskLock asks the core for one step of a lock. The error is [refusal.ErrNoArbiter] if nobody can decide.
	AskLock(ctx context.Context, ask protocol.ClaimAsk) (granted bool, err error)
}

const (
	// lockWait is how long a command waits for the writes of other nodes to a lock.
	lockWait = 2 * time.Second
	// turnsWait is how long it waits while such writes keep arriving, because other nodes have their turns.
	turnsWait = 10 * time.Second
	// The pauses between two questions about a lock double from the first to the last.
	firstLockPause = 4 * time.Millisecond
	lastLockPause  = 250 * time.Millisecond
)

var (
	errUnreserved  = errors.New("the core has not reserved the lock")
	errLockUnknown = fmt.Errorf("%w: another node has used the lock, and its write has not arrived", refusal.ErrNoArbiter)
	errLockLost    = fmt.Errorf("%w: another client may have taken the lock", refusal.ErrNoArbiter)
)

// lock is a key as a transaction saw it.
type lock struct {
	key string
	ask protocol.ClaimAsk // without the step and the asker; its mark is 0 if the key is no lock now
}

// unreservedError ends a transaction without effect, because its first command, or all of an EXEC, needs the core for these free keys.
type unreservedError struct{ locks []lock }

func (*unreservedError) Error() string { return errUnreserved.Error() }
func (*unreservedError) Unwrap() error { return errUnreserved }

// reservation is what the core has reserved for one command, script or transaction.
type reservation struct {
	by    string          // names the command at the core
	locks map[string]lock // by key; a lock is removed once it is written
}

// lockWork is what a transaction keeps for locks.
type lockWork struct {
	arbiter     LockArbiter    // nil: locks are plain keys
	store       session.Reader // without the guard of the client's rights
	reservation *reservation   // may be nil
	compound    *compoundLocks // nil unless the batch is a script or an EXEC, and there is an arbiter

	command int  // the index of the present command in its batch
	taking  bool // it was sent alone, and writes its keys as locks

	found   map[string]bool // locks that were taken already; true if a command with NX was refused
	written []writtenLock   // for the core to confirm after the commit
	refused []lock          // for [conn.askForTurn]
}

// writtenLock is a lock that a command has taken or renewed.
type writtenLock struct {
	lock
	command int
	step    protocol.LockStep
}

// newLockWork returns the state for one attempt at a batch that writes.
func newLockWork(arbiter LockArbiter, store session.Reader, b *batch) lockWork {
	w := lockWork{arbiter: arbiter, store: store, reservation: b.reservation}
	if arbiter != nil && (b.atomic || b.scripts != nil) {
		w.compound = &compoundLocks{looking: true} // for the keys of WATCH
	}
	return w
}

// lockMark ties the mark of a lock to its value, so that a key which gets another value is a plain key again.
func lockMark(value []byte) int64 { return int64(crc32.ChecksumIEEE(value)) + 1 }

// currentMark returns the mark of a part that holds a lock, or 0. p may be nil.
func (p *part) currentMark() int64 {
	if p == nil || p.Lock == 0 || p.Lock != lockMark(sum(p.String, p.Added)) {
		return 0
	}
	return p.Lock
}

// claimLocks returns nil if the node may write some keys as locks, and [unreservedError] if the core has to be asked first.
func (t *txn) claimLocks(locks map[string]createdKey) error {
	w := &t.locks
	if len(locks) == 0 {
		return nil
	}
	keys := slices.Sorted(maps.Keys(locks)) // in one order, so that two commands do not wait for each other
	if w.reservation.covers(keys) {
		w.written = slices.DeleteFunc(w.written, func(l writtenLock) bool { return slices.Contains(keys, l.key) })
		for _, key := range keys {
			w.written = append(w.written, writtenLock{lock{key: key}, locks[key].command, protocol.LockConfirm})
		}
		return nil
	}
	owns, err := w.arbiter.OwnsSpace(w.store, t.space)
	if owns || err != nil {
		return err
	}
	need := &unreservedError{}
	for _, key := range keys {
		l, err := t.readLock(key)
		if err != nil {
			return err
		}
		if err := t.mayLock(l); err != nil {
			t.noteRefusal(placeOf(key).session, err)
			return err
		}
		if w.compound != nil {
			before := w.compound.before[placeOf(key).session]
			l.ask.Session, l.ask.Lock.Version, l.ask.Lock.Mark = before.id, before.version.String(), 0
		}
		need.locks = append(need.locks, l)
	}
	return need
}

// covers reports whether all keys are reserved. r may be nil.
func (r *reservation) covers(keys []string) bool {
	return r != nil && !slices.ContainsFunc(keys, func(key string) bool { return r.locks[key].ask.Key == "" })
}

// mayLock returns an error if the client may not write a lock. Such a client must not keep others waiting.
func (t *txn) mayLock(l lock) error {
	return t.may(&held{id: l.ask.Session}, patchOf([]byte(l.key), map[string]any{"string": ""}))
}

// noteTaken notes that a command with NX is refused because a key exists.
func (w *lockWork) noteTaken(key []byte, p *part) {
	if w.arbiter != nil && p.currentMark() != 0 {
		put(&w.found, string(key), true)
	}
}

// noteRenewal notes that the present command changes the deadline of a key, if its part holds a lock. p may be nil.
func (t *txn) noteRenewal(key []byte, p *part) {
	w := &t.locks
	if w.arbiter != nil && !w.taking && p.currentMark() != 0 {
		w.written = append(w.written, writtenLock{lock{key: string(key)}, w.command, protocol.LockRenew})
	}
}

// finishLocks ends a transaction. It reads the locks as the transaction leaves them, and keeps those that the core has to confirm,
// and those that the client was refused. A script that has read a lock and written nothing counts as refused.
func (t *txn) finishLocks() error {
	w := &t.locks
	if err := t.takeCreated(); err != nil || len(w.written)+len(w.found) == 0 {
		return err
	}
	owns, err := w.arbiter.OwnsSpace(w.store, t.space)
	if err != nil {
		return err
	}
	for key, nx := range w.found {
		if owns || !nx && t.undo.writes > 0 {
			continue
		}
		l, err := t.readLock(key)
		if err != nil {
			return err
		}
		if l.ask.Lock.Mark != 0 && t.mayLock(l) == nil {
			w.refused = append(w.refused, l)
		}
	}
	for i := range w.written {
		if w.written[i].lock, err = t.readLock(w.written[i].key); err != nil {
			return err
		}
	}
	w.written = slices.DeleteFunc(w.written, func(l writtenLock) bool {
		return l.step == protocol.LockRenew && (owns || l.ask.Lock.Mark == 0)
	})
	return nil
}

func (t *txn) readLock(key string) (lock, error) {
	at := placeOf(key)
	h, err := t.hold(at.session)
	if err != nil {
		return lock{}, err
	}
	l := lock{key: key, ask: protocol.ClaimAsk{Space: t.space, Session: h.id, Key: "redis:" + at.part}}
	l.ask.Lock = protocol.LockAsk{Version: h.version.String(), Origin: string(t.origin)}
	p := h.parts[at.part]
	if t.valueKind(p) == kindNone {
		l.ask.Lock.Span = 1 // its deadline has come already
		return l, nil
	}
	l.ask.Lock.Mark = uint64(p.currentMark())
	left := t.deadline(h, at.part) - t.now.UnixMilli()
	if left < farthest.Milliseconds() {
		l.ask.Lock.Span = uint64(max(left, 1))
	}
	return l, nil
}

// takeLocks carries out a command, a script or a transaction whose locks were free. While the core refuses, the batch runs again,
// because the holder's write is on its way.
func (c *conn) takeLocks(ctx context.Context, b batch, free []lock) (replies []any, err error) {
	b.reservation = &reservation{by: rand.Text(), locks: map[string]lock{}}
	defer c.cancelReservation(ctx, b.reservation)
	wait := newLockWaiter()
	for reservedOnce := false; ; {
		refused, err := c.reserveLocks(ctx, b.reservation, free)
		if err != nil {
			return nil, err
		}
		if refused != nil {
			c.askForTurn(ctx, *refused)
			wait.noteVersion(refused.ask.Lock.Version)
		}
		if refused != nil || reservedOnce { // a script may name other keys each time
			if err := wait.pause(ctx); err != nil {
				return nil, err
			}
		}
		reservedOnce = reservedOnce || refused == nil
		replies, err = c.together(ctx, b)
		again, ok := errors.AsType[*unreservedError](err)
		if !ok {
			return replies, err
		}
		free = again.locks
	}
}

// reserveLocks reserves keys until the core refuses one, and returns that one or nil.
func (c *conn) reserveLocks(ctx context.Context, res *reservation, free []lock) (refused *lock, _ error) {
	for _, l := range free {
		if _, reserved := res.locks[l.key]; reserved {
			continue
		}
		granted, err := c.askLock(ctx, l, protocol.LockReserve, res.by)
		if !granted {
			return &l, err
		}
		res.locks[l.key] = l
	}
	return nil, nil
}

// cancelReservation gives back the keys that were reserved and not written. If that fails, the reservations run out.
func (c *conn) cancelReservation(ctx context.Context, res *reservation) {
	for _, l := range res.locks {
		if _, err := c.askLock(ctx, l, protocol.LockCancel, res.by); err != nil {
			c.server.Log.Debug("reservation of a lock not given back", slog.Any("error", err))
			return
		}
	}
}

// confirmLocks has the core confirm the locks of a committed transaction. If it does not, an error replaces the reply.
func (c *conn) confirmLocks(ctx context.Context, w *lockWork, replies []any) {
	var err error
	for _, l := range w.written {
		if l.step == protocol.LockConfirm {
			delete(w.reservation.locks, l.key)
		}
		if err == nil || errors.Is(err, errLockLost) { // a silent core is waited for only once
			err = c.confirmLock(ctx, l, w.reservation)
		}
		if err != nil {
			replies[l.command] = failureOf(fmt.Errorf("the write is stored, but the lock is not confirmed: %w", err))
		}
	}
}

func (c *conn) confirmLock(ctx context.Context, l writtenLock, res *reservation) error {
	if l.step == protocol.LockRenew {
		return c.renewLock(ctx, l.lock)
	}
	granted, err := c.askLock(ctx, l.lock, protocol.LockConfirm, res.by)
	if !granted && err == nil {
		return errLockLost
	}
	return err
}

// renewLock asks the core for a new deadline until the core grants it. It returns errLockLost if a write that arrives
// meanwhile changes the lock's value.
func (c *conn) renewLock(ctx context.Context, l lock) error {
	by, mark := rand.Text(), l.ask.Lock.Mark
	wait := newLockWaiter()
	for l.ask.Lock.Mark == mark {
		if granted, err := c.askLock(ctx, l, protocol.LockRenew, by); granted || err != nil {
			return err
		}
		if err := wait.pause(ctx); err != nil {
			return err
		}
		key := l.key
		err := c.server.Store.Look(ctx, l.ask.Space, func(r session.Reader) (err error) {
			l, err = c.begin(r, nil).readLock(key)
			return err
		})
		if err != nil {
			return err
		}
	}
	return errLockLost
}

func (c *conn) askLock(ctx context.Context, l lock, step protocol.LockStep, by string) (granted bool, err error) {
	l.ask.Lock.Step, l.ask.By = step, by
	return c.server.Locks.AskLock(ctx, l.ask)
}

// lockWaiter paces the questions of one command.
type lockWaiter struct {
	next          time.Duration
	waited, quiet time.Duration // in all, and since the lock's session last changed
	version       string        // of that session
}

func newLockWaiter() *lockWaiter { return &lockWaiter{next: firstLockPause} }

// noteVersion lets the wait begin anew if another node's write has arrived.
func (w *lockWaiter) noteVersion(version string) {
	if version != w.version {
		w.next, w.quiet, w.version = firstLockPause, 0, version
	}
}

// pause waits before the next question. It returns errLockUnknown once the pauses add up to [lockWait] or [turnsWait].
func (w *lockWaiter) pause(ctx context.Context) error {
	if w.quiet >= lockWait || w.waited >= turnsWait {
		return errLockUnknown
	}
	if lifecycle.Sleep(ctx, w.next) != nil {
		return context.Cause(ctx)
	}
	w.waited += w.next
	w.quiet += w.next
	w.next = min(2*w.next, lastLockPause)
	return nil
}
