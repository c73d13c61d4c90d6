package token

import (
	"time"

	"github.com/causeway-sync/causeway/clocksync"
)

// Clock says which times have certainly come, and which have certainly not.
//
// While a source of time vouches for the machine's clock, that is its time and the bound of
// its error. Afterwards, also when the node was started again, it is the last such time and
// what the machine counted since: it runs late then, and a token holds longer. A machine's
// clock for which nobody ever vouched is taken as it is: nothing better is known.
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

// Vouched is the last time for which a source vouched, with what the machine counted then. The
// zero value knows of none.
type Vouched struct {
	Time    time.Time
	Elapsed time.Duration // by the clock that also runs while the machine sleeps
}

// See takes what a node's clock says, and gives the time for tokens.
func (v *Vouched) See(m clocksync.Moment, elapsed time.Duration) Clock {
	if m.Trust != clocksync.Unsynced && m.Known {
		at := m.Time.Time()
		v.Time, v.Elapsed = at.Add(-m.Bound), elapsed
		return Clock{v.Time, at.Add(m.Bound)}
	}
	if v.Time.IsZero() {
		return At(m.Time.Time())
	}
	counted := max(elapsed-v.Elapsed, 0)
	slow := counted / (time.Second / maxSlow) // the machine may count too fast by that
	return Clock{earliest: v.Time.Add(counted - slow)}
}

// maxSlow is by how much a machine's counter may run too fast, a second.
const maxSlow = time.Duration(clocksync.MaxDrift)
