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

// SET NX, SETNX and MSETNX take locks, unless they are in a transaction or a script. If the node does not decide in the
// space, the core reserves each key before the write and confirms it afterwards. Package arbiter has the rules. The
// node's store alone says that a key exists, so a client that is refused can read the holder's value.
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

// unreservedError ends a transaction without effect, because its first command needs the core for these free keys.
type unreservedError struct{ locks []lock }

func (*unreservedError) Error() string { return errUnreserved.Error() }
func (*unreservedError) Unwrap() error { return errUnreserved }

// reservation is what the core has reserved for one command.
type reservation struct {
	by       string          // names the command at the core
	locks    map[string]lock // by key; a lock is removed once it is written
	complete bool            // all keys of the command are reserved
}

// lockWork is what a transaction keeps for locks.
type lockWork struct {
	arbiter     LockArbiter    // nil: locks are plain keys
	store       session.Reader // without the guard of the client's rights
	reservation *reservation   // may be nil

	command int  // the index of the present command in its batch
	mayTake bool // the present command is a lock command that was sent alone
	taking  bool // its keys are free, and it writes them as locks

	written []writtenLock // for the core to confirm after the commit
}

// writtenLock is a lock that a command has taken or renewed.
type writtenLock struct {
	lock
	command int
	step    protocol.LockStep
}

func isLockCommand(name string) bool { return name == "set" || name == "setnx" || name == "msetnx" }

func (w *lockWork) beginCommand(index int, mayTake bool) {
	w.command, w.mayTake, w.taking = index, mayTake && w.arbiter != nil, false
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

// beginLocks is called before a command writes keys because they are free. It returns [unreservedError] if the core has to
// be asked first.
func (t *txn) beginLocks(keys ...[]byte) error {
	w := &t.locks
	if !w.mayTake {
		return nil
	}
	if w.reservation != nil && w.reservation.complete {
		for _, key := range slices.Sorted(maps.Keys(w.reservation.locks)) {
			w.written = append(w.written, writtenLock{lock{key: key}, w.command, protocol.LockConfirm})
		}
		w.taking = true
		return nil
	}
	owns, err := w.arbiter.OwnsSpace(w.store, t.space)
	if owns || err != nil {
		w.taking = owns
		return err
	}
	free := map[string]lock{}
	for _, key := range keys {
		l, err := t.readLock(string(key))
		if err != nil {
			return err
		}
		if err := t.may(&held{id: l.ask.Session}, patchOf(key, map[string]any{"string": ""})); err != nil {
			t.noteRefusal(placeOf(l.key).session, err) // a client without the right must not keep others waiting
			return err
		}
		free[l.key] = l
	}
	need := &unreservedError{}
	for _, key := range slices.Sorted(maps.Keys(free)) { // in one order, so that two commands do not wait for each other
		need.locks = append(need.locks, free[key])
	}
	return need
}

// noteRenewal notes that the present command changes the deadline of a key, if its part holds a lock. p may be nil.
func (t *txn) noteRenewal(key []byte, p *part) {
	w := &t.locks
	if w.arbiter != nil && !w.taking && p.currentMark() != 0 {
		w.written = append(w.written, writtenLock{lock{key: string(key)}, w.command, protocol.LockRenew})
	}
}

// finishLocks reads the written locks as the transaction leaves them, and keeps those that the core has to confirm.
func (t *txn) finishLocks() error {
	w := &t.locks
	if len(w.written) == 0 {
		return nil
	}
	owns, err := w.arbiter.OwnsSpace(w.store, t.space)
	if err != nil {
		return err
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

// takeLocks carries out a lock command whose keys were free. While the core refuses, the command runs again, because the
// holder's write is on its way.
func (c *conn) takeLocks(ctx context.Context, r request, free []lock) (replies []any, err error) {
	res := &reservation{by: rand.Text(), locks: map[string]lock{}}
	defer c.cancelReservation(ctx, res)
	wait := newLockWaiter()
	for {
		if err := c.reserveLocks(ctx, res, free); err != nil {
			return nil, err
		}
		if !res.complete {
			if err := wait.pause(ctx); err != nil {
				return nil, err
			}
		}
		replies, err = c.together(ctx, batch{list: []request{r}, reservation: res})
		again, ok := errors.AsType[*unreservedError](err)
		if !ok {
			return replies, err
		}
		free = again.locks
	}
}

// reserveLocks reserves keys until the core refuses one.
func (c *conn) reserveLocks(ctx context.Context, res *reservation, free []lock) error {
	for _, l := range free {
		if _, reserved := res.locks[l.key]; reserved {
			continue
		}
		granted, err := c.askLock(ctx, l, protocol.LockReserve, res.by)
		if !granted {
			return err
		}
		res.locks[l.key] = l
	}
	res.complete = true
	return nil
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
type lockWaiter struct{ next, waited time.Duration }

func newLockWaiter() *lockWaiter { return &lockWaiter{next: firstLockPause} }

// pause waits before the next question. It returns errLockUnknown once the pauses add up to [lockWait].
func (w *lockWaiter) pause(ctx context.Context) error {
	if w.waited >= lockWait {
		return errLockUnknown
	}
	if lifecycle.Sleep(ctx, w.next) != nil {
		return context.Cause(ctx)
	}
	w.waited += w.next
	w.next = min(2*w.next, lastLockPause)
	return nil
}
