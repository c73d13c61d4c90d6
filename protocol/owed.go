package protocol

import (
	"cmp"
	"time"
)

// Owed returns, for each attached node that has not confirmed all that the store has for it, how long the oldest of that
// has waited. A space that has not been read to its end since then counts as waiting all the time.
//
// A wait for a read counts from the first call that finds it, so the driver calls Owed about once a second.
// That changes nothing of what [Core.Step] returns.
func (c *Core) Owed(at Instant) map[string]time.Duration {
	owed := make(map[string]time.Duration)
	for _, a := range c.ring {
		if since := a.owedSince(at); since != 0 {
			owed[a.node] = time.Duration(at - since)
		}
	}
	return owed
}

// owedSince returns zero if the node has confirmed everything.
func (a *attachment) owedSince(at Instant) Instant {
	var oldest Instant
	waits := func(since Instant) { oldest = min(cmp.Or(oldest, since), since) }
	for _, since := range a.unconfirmed {
		waits(since)
	}
	for _, l := range a.due {
		waits(l.waitsSince(at))
	}
	if a.reading != nil {
		waits(a.reading.waitsSince(at))
	}
	return oldest
}

// waitsSince returns since when the line has had something to read, which is now unless that was noted before.
func (l *line) waitsSince(at Instant) Instant {
	l.since = cmp.Or(l.since, at, 1)
	return l.since
}

// noteRead hands the wait of a line on to the delivery that a read has made.
func (a *attachment) noteRead(at Instant, l *line, in Read) {
	since := l.waitsSince(at)
	if in.Frames > 0 {
		a.unconfirmed = append(a.unconfirmed, since)
	}
	if !in.More {
		l.since = 0
	}
}

// noteCredit ends the waits of the deliveries that are no longer in flight.
func (a *attachment) noteCredit() {
	confirmed := len(a.unconfirmed) - a.deliveries.InFlight()
	a.unconfirmed = append(a.unconfirmed[:0], a.unconfirmed[confirmed:]...)
}
