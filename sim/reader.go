package sim

import (
	"time"

	"github.com/causeway-sync/causeway/protocol/drive"
)

// reader is a core node's ordered consumer of one stream.
type reader struct {
	s       *stream
	n       *node
	boot    int
	pos     drive.Position
	source  *node // whose copy it reads
	cuts    int   // of that copy when reading it began
	goal    drive.Goal
	begun   bool // goal is known
	applied uint64
	busy    bool
	kicked  bool
	retry   bool
	short   time.Duration // since when the stream ends before the position; zero: it does not
	silent  time.Duration // since when nothing comes although the stream goes on behind the position; zero: it does not
}

func (r *reader) caughtUp() bool { return r.begun && r.applied >= r.goal.Seq }

func (r *reader) alive() bool { return r.n.boots == r.boot && r.n.runs() }

// kick has the reader look for messages soon.
func (r *reader) kick() {
	if r.kicked || r.busy || !r.alive() {
		return
	}
	r.kicked = true
	cause := r.s.w.cause
	r.s.w.after(300*time.Microsecond, func() {
		r.kicked, r.s.w.cause = false, cause
		if r.alive() && !r.busy {
			r.n.run(r.pull)
		}
	})
}

func (r *reader) again() {
	if r.retry {
		return
	}
	r.retry = true
	r.s.w.after(r.s.w.plan.Timing.scale(retryRead), func() {
		r.retry = false
		r.kick()
	})
}

func (r *reader) pull() {
	if !r.alive() || r.busy {
		return
	}
	s := r.s
	if s.leader == nil || !s.leader.listens() || !s.w.net.open(r.n, s.leader) {
		return // watch kicks
	}
	if !r.place() {
		return
	}
	r.n.meetPeers()
	msgs, missing := r.collect(r.silent != 0 && s.w.now-r.silent >= 2*drive.EndQuiet)
	if len(msgs) == 0 {
		r.wait()
		return
	}
	r.busy, r.silent = true, 0
	r.n.ingestStream(r, msgs, missing)
}

// wait comes back to a stream that goes on, of which nothing comes.
func (r *reader) wait() {
	switch {
	case r.pos.Seq >= r.s.committed:
		r.silent = 0
		if r.caughtUp() {
			return
		}
		if r.goal.Shown(r.s.w.now, r.s.committed); r.caughtUp() {
			r.n.meetPeers()
		} else {
			r.again()
		}
	case r.silent == 0:
		r.silent = r.s.w.now
		r.s.w.after(2*drive.EndQuiet, r.kick)
	}
}

// place sees to it that the position belongs to the stream and that there is a
// copy to read from.
func (r *reader) place() bool {
	s := r.s
	if !r.begun || r.pos.Stream != s.id || r.pos.Seq > s.committed {
		var short time.Duration
		if r.short != 0 {
			short = s.w.now - r.short
		}
		err := r.pos.Against(s.id, s.committed, short, drive.RewindPatience)
		switch {
		case err == nil:
			r.short = 0
			r.pos.Stream = s.id
			r.n.checkPosition(r.pos)
		case isRecreated(err):
			r.anew()
		default:
			if r.short == 0 {
				r.short = s.w.now
			}
			r.again()
			return false
		}
		if !r.begun {
			r.begun, r.goal = true, drive.Goal{Seq: s.committed}
			r.applied = r.pos.Seq
		}
	}
	if r.source == nil || !r.source.listens() || !s.w.net.open(r.n, r.source) {
		near := s.reached(r.n)
		r.source, r.cuts = near[s.w.chance.stream.IntN(len(near))], -1
	}
	if c := s.copies[r.source]; r.cuts != c.cuts { // another consumer begins
		r.cuts = c.cuts
		if err := r.pos.Holds(s.storedAt(r.pos.Seq)); err != nil {
			r.anew()
			r.again()
			return false
		}
	}
	return true
}

// anew has a stream read that is not the one that the position is from.
func (r *reader) anew() {
	r.s.w.facts["stream_replaced"]++
	r.pos, r.short, r.begun, r.applied = drive.Position{Stream: r.s.id}, 0, false, 0
	r.n.half.loop.Doubt()
}

// storedAt gives when a message was stored that the leader shows, 0 if it shows none.
func (s *stream) storedAt(seq uint64) int64 {
	if log := s.copies[s.leader].log; seq > 0 && seq <= uint64(len(log)) && log[seq-1] != nil {
		return int64(log[seq-1].at)
	}
	return 0
}

// collect reads what is behind the position. What the copy hides is asked of
// the leader, then of the followers that can be reached; what none shows is missing. A consumer does not
// notice what is missing at the end, until it was silent for long.
func (r *reader) collect(toTheEnd bool) (msgs []message, missing uint64) {
	copied, leader := r.s.copies[r.source].log, r.s.copies[r.s.leader].log
	last := min(r.s.committed, uint64(len(copied)))
	for last > r.pos.Seq && copied[last-1] == nil {
		last--
	}
	if toTheEnd {
		last = r.s.committed
	}
	for seq := r.pos.Seq + 1; seq <= last && len(msgs) < consumerPull; seq++ {
		var m *stored
		if seq <= uint64(len(copied)) {
			m = copied[seq-1]
		}
		if m == nil && seq <= uint64(len(leader)) {
			m = leader[seq-1]
		}
		if m == nil {
			m = r.fromFollowers(seq)
		}
		if m == nil {
			missing++
			if seq < last {
				continue
			}
		}
		msgs = append(msgs, message{seq, m})
	}
	return msgs, missing
}

// fromFollowers gives a message that a copy within reach has, nil if none has it.
func (r *reader) fromFollowers(seq uint64) *stored {
	for _, c := range r.s.reached(r.n) {
		if log := r.s.copies[c].log; seq <= uint64(len(log)) && log[seq-1] != nil {
			return log[seq-1]
		}
	}
	return nil
}

// message is a stored message with its number; without one it stands for those
// that are missing at the end.
type message struct {
	seq uint64
	*stored
}

// taken says that messages up to a position are applied.
func (r *reader) taken(through drive.Position) {
	r.pos, r.applied = through, through.Seq
	r.n.meetPeers()
}

// idle says that the reader may go on.
func (r *reader) idle() {
	r.busy = false
	r.kick()
}
