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
	rounding     = 2 * time.Millisecond // of two stamps and an age
	driftDivisor = 10_000               // a client's clock may run fast by 100 ppm
)

// waited places a write that has waited at its client among the ops of a space. The version that the client knew decides first.
// The node's own clock decides what the version leaves open.
type waited struct {
	session.Waited
	env   build.Env
	heard vclock.Vector // what the version covers, as far as this node can tell
	last  vclock.Vector // the part of it that is of the client's session alone
}

func waitedOf(r session.Reader, env build.Env, cmd *session.Command) (*waited, error) {
	w := &waited{Waited: cmd.Waited, env: env}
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

// before reports whether the write was surely made before an op with this dot and stamp.
func (w *waited) before(dot vclock.Dot, stamp clocksync.Stamp) bool {
	return !w.heard.Covers(dot) && w.within(w.Age, dot, stamp)
}

// triedBefore is [waited.before] for the first attempt of the write.
func (w *waited) triedBefore(dot vclock.Dot, stamp clocksync.Stamp) bool {
	return !w.heard.Covers(dot) && w.within(w.Tried, dot, stamp)
}

// within reports whether an op with this dot and stamp was surely made during the last span of time. A stamp in the
// node's future shows a wrong clock, and proves nothing.
func (w *waited) within(span time.Duration, dot vclock.Dot, stamp clocksync.Stamp) bool {
	span -= rounding + span/driftDivisor
	// A stamp with a counter may have its time from another node's clock, even if this node made the stamp.
	if dot.Origin != w.env.Next().Origin || stamp.Logical > 0 {
		span -= clocksync.MaxAhead
	}
	return span > 0 && stamp.Wall <= w.env.Wall && w.env.Wall-stamp.Wall < uint64(span.Milliseconds())
}

// surelyAfter reports whether clocks that can be trusted say that the write was made after an op. Those are the node's own
// clock, and two clocks with a time source.
func (w *waited) surelyAfter(dot vclock.Dot, stamp clocksync.Stamp) bool {
	trusted := dot.Origin.Node() == w.env.Next().Origin.Node() || w.env.Trusted && stamp.Trust != clocksync.Unsynced
	return trusted && stamp.Wall+uint64(w.Age.Milliseconds()) < w.env.Wall
}

// madeFor reports whether the client's version is one of this session.
func (w *waited) madeFor(m *session.Head) bool { return w.last.Len() > 0 && m.Vector.Includes(w.last) }

// mayHaveMade reports whether the attempts that a clearing has seen count as this write's, although the clearing's date does not
// prove that. They do if the client had heard of none of them, and that date is in the future, and so proves nothing else either.
func (w *waited) mayHaveMade(attempts []vclock.Dot, clearing *session.Op) bool {
	behindClearing := w.Tried < w.Age
	return w.Version != "" && !behindClearing && !slices.ContainsFunc(attempts, w.heard.Covers) && clearing.Made().Wall > w.env.Wall+uint64(clocksync.MaxAhead.Milliseconds())
}
