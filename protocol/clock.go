package protocol

import (
	"cmp"
	"time"

	"github.com/causeway-sync/causeway/clocksync"
)

// ClockAsk asks the core nodes what time it is, and tells them how the asker's
// own clock is. Each core node that hears it answers the request with a
// [ClockTold]. It passes by both machines.
type ClockAsk struct {
	Node  string
	State clocksync.State
	Alarm clocksync.Alarm
	Known bool          // Offset and Bound are meaningful
	Off   time.Duration // of true time from the asker's system clock
	Bound time.Duration // on the error of the asker's corrected time
	Drift clocksync.PPB // by which its clock is fast
}

// ClockTold answers a ClockAsk. The asker's own readings when it asked and when
// the answer came are the other two of the four timestamps of an exchange.
type ClockTold struct {
	Core     string
	Received clocksync.Nanos // when the question came
	Sent     clocksync.Nanos // when the answer left
	Trust    clocksync.Trust // of the core node's time
	Bound    time.Duration   // on its error; nothing is known if Trust is Unsynced
}

// maxTold bounds offsets, bounds and drifts in clock messages: over 100 years.
const maxTold = 1 << 62

func checkClockAsk(m ClockAsk) error {
	return cmp.Or(name(m.Node, "node"), need(m.State <= clocksync.StateStepped, "state"),
		need(m.Alarm <= clocksync.AlarmOffset, "alarm"), need(within(int64(m.Off)), "offset"),
		need(m.Bound >= 0 && within(int64(m.Bound)), "bound"), need(within(int64(m.Drift)), "drift"))
}

func checkClockTold(m ClockTold) error {
	return cmp.Or(name(m.Core, "core"),
		need(0 <= m.Received && m.Received <= m.Sent && m.Sent <= clocksync.MaxNanos, "times"),
		need(m.Trust <= clocksync.Synced, "trust"), need(m.Bound >= 0 && within(int64(m.Bound)), "bound"))
}

func within(n int64) bool { return -maxTold <= n && n <= maxTold }
