package author

import (
	"errors"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/build"
	"github.com/causeway-sync/causeway/vclock"
)

const (
	roundingError = 2 * time.Millisecond // of two stamps and an age
	driftDivisor  = 10_000               // a client's clock may run fast by 100 ppm
)

// delayedWrite is a write that has waited at its client. Its methods decide whether the write was made before or after an op.
// The version that the client knew decides first.
// The node's own clock decides what the version leaves open.
type delayedWrite struct {
	session.Waited
	env   build.Env
	heard vclock.Vector // what the version covers, as far as this node can tell
	last  vclock.Vector // the part of it that is of the client's session alone
}

func delayedWriteOf(r session.Reader, env build.Env, cmd *session.Command) (*delayedWrite, error) {
	w := &delayedWrite{Waited: cmd.Waited, env: env}
	if w.Version == "" {
		return w, nil
	}
	version, err := session.ParseVersion(w.Version)
	if err != nil {
		return nil, errors.Join(session.ErrInvalid, err)
	}
	w.last = version.Beyond
	w.heard, err = version.Vector(r, cmd.Space)
	if errors.Is(err, session.ErrNoCheckpoint) {
		w.heard, err = version.Beyond, nil
	}
	return w, err
}

// madeBefore reports whether the write was surely made before an op with this dot and stamp.
func (w *delayedWrite) madeBefore(dot vclock.Dot, stamp clocksync.Stamp) bool {
	return !w.heard.Covers(dot) && w.madeWithin(w.Age, dot, stamp)
}

// triedBefore is [delayedWrite.madeBefore] for the first attempt of the write.
func (w *delayedWrite) triedBefore(dot vclock.Dot, stamp clocksync.Stamp) bool {
	return !w.heard.Covers(dot) && w.madeWithin(w.Tried, dot, stamp)
}

// madeWithin reports whether an op with this dot and stamp was surely made during the last span of time. A stamp in the
// node's future shows a wrong clock, and proves nothing.
func (w *delayedWrite) madeWithin(span time.Duration, dot vclock.Dot, stamp clocksync.Stamp) bool {
	span -= roundingError + span/driftDivisor
	// A stamp with a counter may have its time from another node's clock, even if this node made the stamp.
	if dot.Origin != w.env.Next().Origin || stamp.Logical > 0 {
		span -= clocksync.MaxAhead
	}
	return span > 0 && stamp.Wall <= w.env.Wall && w.env.Wall-stamp.Wall < uint64(span.Milliseconds())
}

// surelyAfter reports whether clocks that can be trusted say that the write was made after an op. Those are the node's own
// clock, and two clocks with a time source.
func (w *delayedWrite) surelyAfter(dot vclock.Dot, stamp clocksync.Stamp) bool {
	trusted := dot.Origin.Node() == w.env.Next().Origin.Node() || w.env.Trusted && stamp.Trust != clocksync.Unsynced
	return trusted && stamp.Wall+uint64(w.Age.Milliseconds()) < w.env.Wall
}

// madeFor reports whether the client's version is one of this session.
func (w *delayedWrite) madeFor(m *session.Head) bool {
	return w.last.Len() > 0 && m.Vector.Includes(w.last)
}

// mayHaveMade reports whether the attempts that a clearing has seen count as attempts of this write, although the
// clearing's date does not prove that. They count if the client had heard of none of them, and the clearing's date is
// in the future. Such a date proves nothing either way.
func (w *delayedWrite) mayHaveMade(attempts []vclock.Dot, clearing *session.Op) bool {
	behindClearing := w.Tried < w.Age
	return w.Version != "" && !behindClearing && !slices.ContainsFunc(attempts, w.heard.Covers) && clearing.Made().Wall > w.env.Wall+uint64(clocksync.MaxAhead.Milliseconds())
}
