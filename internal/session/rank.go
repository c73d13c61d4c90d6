package session

import (
	"errors"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/conflict"
	"github.com/causeway-sync/causeway/vclock"
)

// Of concurrent values of a leaf or a message, the one of higher rank is shown. The trust class of the clock counts first, then the
// stamp; see [conflict.Beats]. A single order of all writes explains the winners across leaves only if each op outranks all ops that
// its author had seen. So an op outranks those ops even if their clock was trusted and its own was not.

// Made returns when the op was written, by its author's clock. That is later than all ops that the author had seen. It equals Stamp
// unless the op needed another rank, or an expiry counts from a time that may be behind. Then it is not trusted.
func (op *Op) Made() clocksync.Stamp {
	if op.Clock.IsZero() {
		return op.Stamp
	}
	return op.Clock
}

// DateBack gives an op the stamp of an earlier write that it repeats. The op counts as imported, because only such an op may be
// older than its causes.
func DateBack(op *Op, stamp clocksync.Stamp) {
	op.Stamp, op.Clock, op.Imported = stamp, clocksync.Stamp{}, true
}

// IsRanked reports whether a body writes values that are shown by rank.
func IsRanked(body Body) bool {
	switch body.(type) {
	case Open, Set, Edit:
		return true
	case Transition, Put, Redact, Remove, Adjust, TextEdit, Claim, Complete, Expire, Deadline, Erase, Erased, Checkpoint, Relabel, LabelErasure, Saw, Unknown:
	}
	return false
}

// HigherStamp returns the stamp of higher rank.
func HigherStamp(a, b clocksync.Stamp) clocksync.Stamp {
	if conflict.Beats(conflict.Value{Stamp: b}, conflict.Value{Stamp: a}) {
		return b
	}
	return a
}

// DateConflicts sets the real time of writing for each value in conflicts. If a value lost because its clock was not trusted, it also sets that reason.
func (m *Head) DateConflicts(r Reader, space string, conflicts []Conflict) error {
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
			v.At = at.Time()
			if j >= 0 && v.Reason != ReasonBelow {
				v.Reason = conflict.ReasonUntrusted
			}
		}
	}
	return nil
}

// ClockOf returns the [Op.Clock] of an op. It returns zero for a damaged op, so that the caller uses the stamp.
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

// LaterStamp returns the later stamp. It drops the trust class, which for equal stamps would depend on the order of arrival.
func LaterStamp(a, b clocksync.Stamp) clocksync.Stamp {
	if b.Compare(a) > 0 {
		a = b
	}
	a.Trust = clocksync.Unsynced
	return a
}

func RankOf(op *Op) conflict.Rank { return conflict.Rank{Stamp: op.Stamp, Dot: op.Dot} }
