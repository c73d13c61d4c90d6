package origins

import (
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

const (
	// ResumePoll is the time between two calls of [ResumeWatch.Poll].
	ResumePoll = time.Second
	// ResumeGap is the shortest time from a snapshot to its resume that a [ResumeWatch] is sure to notice.
	ResumeGap = 3 * time.Second

	// resumeJump is how far the hardware clock may gain between two readings without a resume. The clock shows whole
	// seconds, and the kernel shifts it by a part of a second when it sets the clock.
	resumeJump = 1500 * time.Millisecond
	// readingReuse is how many times longer a reading is used than it took. So writes spend at most a hundredth of
	// their time on the hardware clock, however slow that clock is.
	readingReuse = 100
)

// MachineClocks are the two clocks that a [ResumeWatch] compares.
type MachineClocks interface {
	// Uptime returns the time since the machine booted. A snapshot includes it. The call must be fast.
	Uptime() time.Duration
	// Hardware returns the seconds of the hardware clock, or false if that clock cannot be read. The call may be slow.
	Hardware() (seconds int64, ok bool)
}

// ResumeWatch makes a process take a new origin after its virtual machine was resumed from a snapshot. The process may
// have run on after the snapshot, and would then give the numbers of those ops to other ops.
//
// The clocks of the guest's kernel continue where the snapshot left them, but the hardware clock shows the host's time.
// So a resume is a jump of the hardware clock against the uptime. A pause of the machine looks the same, and costs one
// origin. A hardware clock that stands still or goes back is ignored.
//
// The zero value is ready, and needs a first Poll before the process takes its origin. It is not safe for concurrent use.
type ResumeWatch struct {
	hasLead  bool
	lead     time.Duration // of the hardware clock over the uptime, at the last successful reading
	readTime time.Duration // how long the last reading took
	nextRead time.Duration // uptime until which the last reading is used

	jumped bool         // since the last call of Renew
	change OriginChange // for the last jump
}

// OriginChange says that a node has left one origin for another.
type OriginChange struct{ From, To vclock.Origin }

// Poll compares the clocks, unless the last reading is still fresh. The host calls it regularly, so that the drift
// between two rare writes does not add up to a jump.
func (w *ResumeWatch) Poll(clocks MachineClocks) {
	before := clocks.Uptime()
	if before < w.nextRead {
		return
	}
	seconds, ok := clocks.Hardware()
	after := clocks.Uptime()
	// The shorter of two readings counts, so that one interrupted reading does not blind the watch for long.
	w.nextRead = after + readingReuse*min(after-before, w.readTime)
	w.readTime = after - before
	if !ok {
		return
	}
	hardware := time.Duration(seconds) * time.Second
	w.jumped = w.jumped || w.hasLead && hardware-after-w.lead > resumeJump
	w.lead, w.hasLead = hardware-before, true
}

// Renew takes a new origin if the machine was resumed. It must come first in each transaction that may make ops. If that
// transaction fails, the next one takes a new origin.
//
// Renew returns the change to every transaction under the new origin, because transactions that share a commit finish
// in any order. After the commit, a host whose origin is still From switches to To, before it reports grown feeds.
func (w *ResumeWatch) Renew(clocks MachineClocks, tx session.Tx, rep *replica.Replica, id Identity) (OriginChange, error) {
	w.Poll(clocks)
	if err := rep.Settle(tx); err != nil {
		return OriginChange{}, err
	}
	if w.jumped {
		w.jumped, w.change = false, OriginChange{From: rep.Origin()}
	}
	var err error
	switch rep.Origin() {
	case w.change.From:
		w.change.To, err = Renew(tx, rep, id)
		return w.change, err
	case w.change.To:
		return w.change, nil
	default:
		return OriginChange{}, nil
	}
}
