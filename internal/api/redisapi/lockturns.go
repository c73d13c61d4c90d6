package redisapi

import (
	"context"
	"crypto/rand"
	"log/slog"
	"maps"
	"sync"
	"time"

	"github.com/causeway-sync/causeway/protocol"
)

// A client that finds a lock taken is refused by its own node, and tries again later. The node tells the core of clients
// that keep trying, and the core then lets the nodes take turns. Package arbiter has that queue.

const (
	// tellEvery is how long clients must have been refused before the core is told, and the pause until it is told again.
	tellEvery = 250 * time.Millisecond
	// triesEndAfter is the pause after which a refusal counts as the first one again.
	triesEndAfter = 1500 * time.Millisecond
	// maxWantedLocks bounds the locks that a node waits for at a time, and so what it sends to the core.
	maxWantedLocks = 128
)

// wantedLocks has the locks that were refused to clients of late.
type wantedLocks struct {
	mu    sync.Mutex // guards locks
	locks map[lockName]wantedLock
}

type lockName struct {
	space string
	at    place
}

type wantedLock struct {
	refused time.Time // last
	due     time.Time // from when a refusal is told to the core
	again   bool      // it was refused more than once
}

// noteRefusal reports whether the core is to be told now. If the table is full, the locks that were refused only once lose their
// entries. That keeps keys which are never tried again from crowding out the others.
func (w *wantedLocks) noteRefusal(name lockName, now time.Time) (tell bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	wanted, known := w.locks[name]
	if !known && len(w.locks) >= maxWantedLocks {
		maps.DeleteFunc(w.locks, func(_ lockName, l wantedLock) bool { return !l.again || now.Sub(l.refused) > triesEndAfter })
		if len(w.locks) >= maxWantedLocks {
			return false
		}
	}
	fresh := now.Sub(wanted.refused) > triesEndAfter
	tell = !fresh && !now.Before(wanted.due)
	if fresh || tell {
		wanted.due = now.Add(tellEvery)
	}
	wanted.refused, wanted.again = now, !fresh
	put(&w.locks, name, wanted)
	return tell
}

// askForTurn notes that a lock was refused to the client. It does not wait for the core, because a key that exists is refused at
// once, also in a cut.
func (c *conn) askForTurn(ctx context.Context, l lock) {
	if !c.server.wanted.noteRefusal(lockName{l.ask.Space, placeOf(l.key)}, time.Now()) {
		return
	}
	l.ask.Lock.Waits = true
	c.turnAsks.Go(func() {
		if _, err := c.askLock(ctx, l, protocol.LockCancel, rand.Text()); err != nil {
			c.server.Log.Debug("no turn at a lock asked for", slog.Any("error", err))
		}
	})
}
