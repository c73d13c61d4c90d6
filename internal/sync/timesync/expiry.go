package timesync

import (
	"time"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/protocol/replica"
)

// Only what is certainly due expires. During a [Dispute] the time is one of two, so a span that begins then has two possible
// ends. This file has the rule for both things that expire:
//
//   - The sweep ends a session. A write by the earlier time does not vouch for that time (see [NowAt]), so a node must
//     itself see the session's span pass.
//   - A Redis key ends at the moment of a read, so its [Deadline] keeps both times.

// NowAt returns the time at which a node writes.
func NowAt(m clocksync.Moment) replica.Now {
	return replica.Now{Wall: m.Millis(), Trust: m.Trust, Behind: Dispute(m) < 0, Disputed: Dispute(m) != 0}
}

// Deadline is the end of a span. Its fields are milliseconds, and times count from 1970 by the earlier clock.
type Deadline struct {
	At    int64
	Set   int64 // when the span began; 0 if there was no doubt
	Doubt int64 // how much later the other clock was then
}

// End returns when the deadline comes for a node whose earlier clock says now, and whose other clock is later by doubt.
//
// As far as the clocks have come together since the span began, the earlier one may have jumped ahead, and the end moves by
// as much. But if the span would then begin in the future, it was the later clock that was wrong, and the end stays.
func (d Deadline) End(now time.Time, doubt time.Duration) int64 {
	jump := max(d.Doubt-doubt.Milliseconds(), 0)
	if d.Set+jump-disputeFrom.Milliseconds() > max(now.UnixMilli(), d.At) {
		return d.At
	}
	return max(d.At+jump, d.At) // the sum may run over
}
