package compaction

import (
	"math"
	"time"

	"github.com/causeway-sync/causeway/internal/sync/purge"
)

const (
	// forgottenFactor stretches the deadline for sessions that were forgotten or cleared. Retention forgets all the time,
	// and would otherwise keep the node compacting.
	forgottenFactor = 24
	// afterStart is the longest that an erasure of an earlier run waits, so that restarts cannot put it off for ever.
	afterStart = time.Minute
	// deletionRest is how many times as long as the last compaction took the node rests before one for a deleted space.
	deletionRest = 50
)

// schedule decides when a compaction is due: halfway to the deadline, so that many erasures share it. All its times are
// for how long the node has been running.
type schedule struct {
	within    time.Duration
	looked    bool
	erased    waiting
	forgotten waiting
	notBefore time.Duration
	lastEnd   time.Duration
	lastTook  time.Duration
	failures  int  // in a row
	backup    bool // is running
	deleted   bool // the bytes of a deleted space wait
}

// waiting is about the oldest note of a kind.
type waiting struct {
	any       bool
	seen, due time.Duration
}

// see takes the notes that the store has. wall is the node's clock. An old stamp makes a note due sooner, as at a node that
// was away, but no wrong clock can put it off.
func (s *schedule) see(now time.Duration, wall time.Time, notes []purge.Note) {
	for _, n := range notes {
		w, wait := &s.erased, s.within/2
		if n.Forgotten() {
			w, wait = &s.forgotten, forgottenFactor*wait
		}
		if _, deleted := n.DeletedSpace(); deleted { // a van is switched off soon after the end of a visit
			wait, s.deleted = 0, true
		}
		if n.Since != 0 {
			wait -= min(max(wall.Sub(time.UnixMilli(int64(n.Since))), 0), wait)
		}
		if !s.looked && (!n.Forgotten() || n.Since == 0) {
			wait = min(wait, afterStart)
		}
		if !w.any {
			*w = waiting{any: true, seen: now, due: now + wait}
		}
		w.due = min(w.due, now+wait)
	}
	s.looked = true
}

// rested reports whether enough time has passed since the last compaction.
func (s *schedule) rested(now time.Duration) bool {
	return now >= s.notBefore || s.deleted && s.failures == 0 && now >= s.lastEnd+deletionRest*s.lastTook
}

func (s *schedule) due(now time.Duration) bool {
	return s.erased.any && now >= s.erased.due || s.forgottenDue(now)
}

// forgottenDue gives a backup half of the remaining time to end, because a backup keeps in memory what is removed meanwhile.
func (s *schedule) forgottenDue(now time.Duration) bool {
	if s.backup {
		now -= forgottenFactor * s.within / 4
	}
	return s.forgotten.any && now >= s.forgotten.due
}

// restedWhenFull is rested for a compaction that makes much or badly needed room.
func (s *schedule) restedWhenFull(now time.Duration) bool {
	return s.rested(now) || s.failures == 0 && now >= s.lastEnd+4*s.lastTook
}

// left returns the time until the node has known of an erasure for longer than the deadline.
func (s *schedule) left(now time.Duration) time.Duration {
	if !s.erased.any {
		return math.MaxInt64
	}
	return s.erased.seen + s.within - now
}

// ended notes the outcome of a compaction.
func (s *schedule) ended(began, now time.Duration, complete bool, err error) {
	s.lastEnd, s.lastTook = now, now-began
	if err == nil {
		s.erased, s.failures, s.looked, s.notBefore = waiting{}, 0, true, began+s.within/4
		s.deleted = false
		if complete {
			s.forgotten = waiting{}
		}
		return
	}
	s.failures++
	s.notBefore = now + min(max(time.Second<<min(s.failures, 20), 4*(now-began)), s.within/4)
}

// rest is the pause after a step of a compaction that began so long ago. It works a fifth of the time, and without
// pauses once it has used half of the time that it has.
func (s *schedule) rest(running, worked time.Duration) time.Duration {
	if running > s.within/4 {
		return 0
	}
	return 4 * worked
}
