package lifecycle

import "time"

// Reminder says when the log is to tell again of something that goes on: at once, after a
// minute, then ever more rarely. The zero value is ready.
type Reminder struct {
	next  time.Time
	asked time.Time
	pause time.Duration
}

const (
	remindFirst  = time.Minute // between two lines; doubles
	remindRarely = 6 * time.Hour
	remindAnew   = 10 * time.Minute // without being asked, after which it is another event
)

// Due reports whether it is time for a line, which is then written.
func (r *Reminder) Due(now time.Time) bool {
	if now.Sub(r.asked) > remindAnew {
		*r = Reminder{}
	}
	r.asked = now
	if now.Before(r.next) {
		return false
	}
	r.pause = min(max(2*r.pause, remindFirst), remindRarely)
	r.next = now.Add(r.pause)
	return true
}
