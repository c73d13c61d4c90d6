package session

import (
	"errors"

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

// IsRanked reports whether a body writes values that are shown by rank.
func IsRanked(body Body) bool {
	switch body.(type) {
	case Open, Set, Edit:
		return true
	case Transition, Put, Redact, Adjust, TextEdit, Claim, Complete, Expire, Deadline, Erase, Erased, Checkpoint, Relabel, LabelErasure, Unknown:
	}
	return false
}

// HigherStamp gives the stamp of higher rank.
func HigherStamp(a, b clocksync.Stamp) clocksync.Stamp {
	if conflict.Beats(conflict.Value{Stamp: b}, conflict.Value{Stamp: a}) {
		return b
	}
	return a
}

// FindTop finds the highest rank in a session whose head an earlier version wrote:
// that of the values which stand. Damaged records are passed over and looked for
// again with the next op, until the session is rebuilt.
func (m *Head) FindTop(r Reader, space, session string) error {
	if !m.TopUnknown || m.Erased {
		return nil
	}
	take := func(reg conflict.Register) {
		if v, ok := reg.Shown(); ok {
			m.Top = HigherStamp(m.Top, v.Stamp)
		}
	}
	l, err := LeavesAt(r, space, session, m)
	for _, reg := range l.Registers {
		take(reg)
	}
	if err == nil && m.HasEdits {
		var done map[string]StoredEdits
		done, err = ScanNamed(r, space, session, RecEdits, WholeEdits)
		for _, e := range done {
			take(e.Content)
			m.Top = HigherStamp(m.Top, e.By.Stamp)
		}
	}
	if m.TopUnknown = err != nil; errors.Is(err, ErrCorrupt) {
		return nil
	}
	return err
}

// Active is when the session was last written to, but for expiries.
func (m *Head) Active() clocksync.Stamp {
	return LaterStamp(m.Updated, clocksync.Stamp{Wall: m.LastClock})
}

// DateAll puts into conflicts when each value was written, and of those that lost
// because nobody vouches for their clock, that this is why.
func (m *Head) DateAll(r Reader, space string, conflicts []Conflict) error {
	for i := range conflicts {
		c := &conflicts[i]
		for j := -1; j < len(c.Others); j++ {
			v := &c.Shown
			if j >= 0 {
				v = &c.Others[j]
			}
			at, err := m.ClockOf(r, space, v.dot)
			if err != nil {
				return err
			}
			if at.IsZero() {
				continue
			}
			if v.At = at.Time(); j >= 0 && v.Reason != ReasonBelow {
				v.Reason = conflict.ReasonUntrusted
			}
		}
	}
	return nil
}

// ClockOf gives what the clock of an op's author said, if the op has another stamp
// by which it ranks; else zero. If the op is damaged its stamp has to do.
func (m *Head) ClockOf(r Reader, space string, dot vclock.Dot) (clocksync.Stamp, error) {
	if m.LastClock == 0 || dot.Seq == 0 {
		return clocksync.Stamp{}, nil
	}
	op, _, err := OutlineAt(r, space, dot)
	if errors.Is(err, ErrCorrupt) {
		err = nil
	}
	return op.Clock, err
}
