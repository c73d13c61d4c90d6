package session

import (
	"errors"
	"fmt"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/conflict"
	"github.com/causeway-sync/causeway/vclock"
)

// Among concurrent values of a leaf or a message the one of higher rank is shown:
// the class of the clock counts first, then the stamp (see [conflict.Beats]). One
// order of all writes explains who won, over several leaves too, only if an op
// ranks above every op that its author had seen. So an op does not rank below one
// of a trusted clock that its author had seen, even if nobody vouches for the
// author's clock.

// Made is the stamp that the author's clock gave: when the op was written. It is
// later than that of every op that the author had seen. Stamp is the same, unless
// the op had to rank otherwise.
func (op *Op) Made() clocksync.Stamp {
	if op.Clock.IsZero() {
		return op.Stamp
	}
	return op.Clock
}

// ranked reports whether a body writes values that are shown by rank.
func ranked(body Body) bool {
	switch body.(type) {
	case Open, Set, Edit:
		return true
	case Transition, Put, Redact, Adjust, TextEdit, Claim, Complete, Expire, Deadline, Erase, Erased, Checkpoint, Relabel, LabelErasure, Unknown:
	}
	return false
}

// rank makes the op rank above top, the highest rank that its author had seen. A
// clock that is vouched for keeps its stamp and takes over the class. Else the op
// stands right behind top: newer writes of trusted clocks win, however far ahead
// its own clock is, and nothing that its author had seen does.
func (op *Op) rank(top clocksync.Stamp) error {
	switch {
	case !ranked(op.Body) || op.Stamp.Trust >= top.Trust:
		return nil
	case op.Stamp.Trust != clocksync.Unsynced:
		op.Stamp.Trust = top.Trust
		return nil
	}
	behind, ok := top.Next()
	if !ok {
		return fmt.Errorf("rank an op: %w", clocksync.ErrExhausted)
	}
	op.Clock, op.Stamp = op.Stamp, behind
	return nil
}

// higher gives the stamp of higher rank.
func higher(a, b clocksync.Stamp) clocksync.Stamp {
	if conflict.Beats(conflict.Value{Stamp: b}, conflict.Value{Stamp: a}) {
		return b
	}
	return a
}

// findTop finds the highest rank in a session whose head an earlier version wrote:
// that of the values which stand. Damaged records are passed over and looked for
// again with the next op, until the session is rebuilt.
func (m *meta) findTop(r Reader, space, session string) error {
	if !m.topless || m.erased {
		return nil
	}
	take := func(reg conflict.Register) {
		if v, ok := reg.Shown(); ok {
			m.top = higher(m.top, v.Stamp)
		}
	}
	l, err := leavesAt(r, space, session, m)
	for _, reg := range l.registers {
		take(reg)
	}
	if err == nil && m.edits {
		var done map[string]edits
		done, err = scanNamed(r, space, session, recEdits, wholeEdits)
		for _, e := range done {
			take(e.content)
			m.top = higher(m.top, e.by.Stamp)
		}
	}
	if m.topless = err != nil; errors.Is(err, ErrCorrupt) {
		return nil
	}
	return err
}

// active is when the session was last written to, but for expiries.
func (m *meta) active() clocksync.Stamp { return later(m.updated, clocksync.Stamp{Wall: m.lastClock}) }

// date puts in when the shown content and metadata of a message were written.
func (rd *reading) date(done *edits) error {
	for _, reg := range []conflict.Register{done.content, done.metadata} {
		if len(reg.Values) == 0 {
			continue
		}
		if at, err := rd.m.clockOf(rd.r, rd.space, reg.Values[0].Dot); err != nil {
			return err
		} else if !at.IsZero() {
			reg.Values[0].Stamp = at
		}
	}
	return nil
}

// dateAll puts into conflicts when each value was written, and of those that lost
// because nobody vouches for their clock, that this is why.
func (m *meta) dateAll(r Reader, space string, conflicts []Conflict) error {
	for i := range conflicts {
		c := &conflicts[i]
		for j := -1; j < len(c.Others); j++ {
			v := &c.Shown
			if j >= 0 {
				v = &c.Others[j]
			}
			at, err := m.clockOf(r, space, v.dot)
			if err != nil {
				return err
			}
			if at.IsZero() {
				continue
			}
			if v.At = at.Time(); j >= 0 && v.Reason != reasonBelow {
				v.Reason = conflict.ReasonUntrusted
			}
		}
	}
	return nil
}

// clockOf gives what the clock of an op's author said, if the op has another stamp
// by which it ranks; else zero. If the op is damaged its stamp has to do.
func (m *meta) clockOf(r Reader, space string, dot vclock.Dot) (clocksync.Stamp, error) {
	if m.lastClock == 0 || dot.Seq == 0 {
		return clocksync.Stamp{}, nil
	}
	op, _, err := outlineAt(r, space, dot)
	if errors.Is(err, ErrCorrupt) {
		err = nil
	}
	return op.Clock, err
}
