package token

import (
	"slices"
	"time"

	"github.com/causeway-sync/causeway/clocksync"
)

// Clock says which times have certainly come, and which have certainly not.
//
// While a source of time vouches for the machine's clock, that is its time and the bound of
// its error. Afterwards, also when the node was started again, it is the last such time and
// what the machine counted since: it runs late then, and a token holds longer. If nobody
// ever vouched, it is the latest time that the machine's clock or the core has shown, counted on
// likewise, unless that clock takes a leap back; see [Leaps]. Such a clock may be years behind, so it does not prove that a date lies in the future.
type Clock struct {
	earliest, latest time.Time // latest zero: not known
}

// At is a clock that is exact.
func At(now time.Time) Clock { return Clock{now, now} }

// Passed reports whether t is certainly over.
func (c Clock) Passed(t time.Time) bool { return !c.earliest.Before(t) }

// Before reports whether t has certainly not come.
func (c Clock) Before(t time.Time) bool { return !c.latest.IsZero() && c.latest.Before(t) }

// Earliest is a time that has certainly come.
func (c Clock) Earliest() time.Time { return c.earliest }

// Floor has the times that are known to have come. A node keeps it on its disk. A zero time is not known.
type Floor struct {
	Time time.Time `json:"time,omitzero"` // a source vouched for it; the others are zero then
	Core time.Time `json:"core,omitzero"` // a core node has shown it
	Own  time.Time `json:"own,omitzero"`  // the machine's clock has shown it

	CoreLeaps Leaps `json:"core_leaps,omitzero"`
	OwnLeaps  Leaps `json:"own_leaps,omitzero"`
	// Peak is the latest time that has turned out to be wrong. The node may have dated tokens and revocations up to then.
	Peak time.Time `json:"peak,omitzero"`
}

// Leaps has large jumps forward of a clock that no source vouches for. A new one takes the place of the smallest.
//
// A clock that is only set back must revive no token. But a clock that jumps ahead and then back by as much agrees again with what
// the machine has counted, so the jump was the fault.
type Leaps [4]time.Duration

// follow returns a floor after its clock has shown a time.
func (l *Leaps) follow(floor, shown time.Time) time.Time {
	by := shown.Sub(floor)
	if floor.IsZero() || by.Abs() <= coreSlack {
		return later(floor, shown)
	}
	if by > 0 {
		l[slices.Index(l[:], slices.Min(l[:]))] = by
		return shown
	}
	for i, leap := range l {
		// A leap across a restart includes the time for which the machine was off, and that time has really passed.
		if leap-leap/4 <= -by && -by <= leap+coreSlack {
			l[i] = 0
			return shown
		}
	}
	return floor
}

// Latest returns the latest of the times.
func (f Floor) Latest() time.Time { return later(f.Time, later(f.Core, f.Own)) }

// Vouched is a [Floor] that moves on with the machine's counter. The zero value knows of no time.
type Vouched struct {
	Floor
	Elapsed time.Duration // at the floor, by the clock that also runs while the machine sleeps
}

const (
	// maxLeap is how far a clock may be behind. A time beyond that is a fault, and is not remembered.
	maxLeap = 10 * 365 * 24 * time.Hour
	// coreSlack is how far the core's time may fall back, by delay or from node to node, without having been set back.
	coreSlack = time.Minute
	// firstSecond is the start of 2026. No cluster is older.
	firstSecond = 1767225600
)

// Unset reports whether a clock that shows t cannot have been set.
func Unset(t time.Time) bool { return t.Unix() < firstSecond }

func horizon(from time.Time) time.Time { return later(from, time.Unix(firstSecond, 0)).Add(maxLeap) }

// See takes what a node's clock says, and gives the time for tokens.
func (v *Vouched) See(m clocksync.Moment, elapsed time.Duration) Clock {
	v.count(elapsed)
	defer v.notePeak(v.Latest())
	at := m.Time.Time()
	if m.Trust != clocksync.Unsynced && m.Known {
		*v = Vouched{Floor{Time: at.Add(-m.Bound), Peak: v.Peak}, elapsed}
		return Clock{v.Time, at.Add(m.Bound)}
	}
	if !v.Time.IsZero() {
		return Clock{earliest: v.Time}
	}
	if at.Before(horizon(v.Latest())) {
		v.Own = v.OwnLeaps.follow(v.Own, at)
	}
	at = later(at, v.Latest())
	return Clock{at, horizon(at)}
}

// Hear takes a time that a core node has just told, and whether a source vouched for it there. Unless the core's clock was set
// back, it overrules what the machine's clock showed earlier: an edge whose clock was ahead once must not stay there.
func (v *Vouched) Hear(at time.Time, vouched bool, elapsed time.Duration) {
	v.count(elapsed)
	defer v.notePeak(v.Latest())
	if v.believes(at) {
		v.Core = v.CoreLeaps.follow(v.Core, at)
	}
	if vouched {
		v.Floor = Floor{Time: later(v.Time, at), Peak: v.Peak}
	} else if v.Core.Sub(at).Abs() < coreSlack && v.Own.After(v.Core.Add(coreSlack)) {
		v.Own = v.Core
	}
}

// Learn takes a time that a core node has shown at some point, such as the date of a token.
func (v *Vouched) Learn(at time.Time, elapsed time.Duration) {
	v.count(elapsed)
	if v.believes(at) && at.After(v.Core) {
		v.Core = v.CoreLeaps.follow(v.Core, at)
	}
}

// believes reports whether a time of a core node that no source vouches for counts.
func (v *Vouched) believes(at time.Time) bool {
	return v.Time.IsZero() && !Unset(at) && at.Before(horizon(v.Latest()))
}

// notePeak keeps the earlier time for tokens, if that time has gone back.
func (v *Vouched) notePeak(was time.Time) {
	if was.Sub(v.Latest()) > coreSlack {
		v.Peak = later(v.Peak, was)
	}
}

// count moves the floor on by what the machine has counted.
func (v *Vouched) count(elapsed time.Duration) {
	counted := max(elapsed-v.Elapsed, 0)
	v.Elapsed += counted
	counted -= counted / (time.Second / maxSlow) // the machine may count too fast by that
	for _, t := range []*time.Time{&v.Time, &v.Core, &v.Own} {
		if !t.IsZero() {
			*t = t.Add(counted)
		}
	}
}

func later(a, b time.Time) time.Time {
	if b.After(a) {
		return b
	}
	return a
}

// maxSlow is by how much a machine's counter may run too fast, a second.
const maxSlow = time.Duration(clocksync.MaxDrift)
