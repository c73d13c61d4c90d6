package filesync

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/protocol"
)

// line is an [UploadHost] with one file, and a link in virtual time that keeps the order of the parts.
type line struct {
	rate         int64 // bytes a second
	trip, jitter time.Duration
	rng          *rand.Rand

	now, free protocol.Instant // free: when the link has sent all that it was given
	queued    time.Duration    // the longest wait of a message, after the first ten seconds or half of the file
	sent      int64
	held      map[string]int64 // by core node
	dead      string           // a core node that does not answer
	done      bool
	answers   []func()
}

const photo = 3_000_000

func (l *line) Now() protocol.Instant          { return l.now }
func (l *line) Wake(time.Duration)             {}
func (l *line) Held(string, protocol.FileHeld) { l.done = true }

func (l *line) Waiting(string, protocol.File) (protocol.File, int64, bool) {
	return protocol.File{ID: "photo"}, photo, !l.done
}

func (l *line) Read(_ protocol.File, at int64, most int) ([]byte, error) {
	return make([]byte, min(int64(most), photo-at)), nil
}

func (l *line) Say(core string, part protocol.FilePart, then func(*protocol.FileHeld)) {
	size := int64(len(part.Data))
	l.free, l.sent = max(l.free, l.now).Later(time.Duration(size*int64(time.Second)/l.rate)), l.sent+size
	if l.now > protocol.Instant(10*time.Second) || l.sent > photo/2 {
		l.queued = max(l.queued, time.Duration(l.free-l.now))
	}
	due := l.free.Later(l.trip + time.Duration(l.rng.Int64N(int64(l.jitter)+1)))
	l.answers = append(l.answers, func() {
		if l.now = max(l.now, due); core == l.dead {
			then(nil)
			return
		}
		if l.held[core] == int64(part.At) {
			l.held[core] += size
		}
		then(&protocol.FileHeld{File: part.File, Held: uint64(l.held[core]), Cores: int(l.held[core] / photo)})
	})
}

// run lets answers come until so many bytes were sent, or nothing is in flight.
func (l *line) run(until int64) {
	for len(l.answers) > 0 && l.sent < until {
		next := l.answers[0]
		l.answers = l.answers[1:]
		next()
	}
}

func newLine(rate int64, trip, jitter time.Duration) *line {
	return &line{rate: rate, trip: trip, jitter: jitter, rng: rand.New(rand.NewPCG(1, 2)), held: map[string]int64{}}
}

func TestUploadFillsTheLinkAndKeepsItsQueueShort(t *testing.T) {
	t.Parallel()
	const ms = time.Millisecond
	for l, most := range map[*line]time.Duration{
		newLine(1e6, 60*ms, 40*ms): 200 * ms, newLine(250e3, 600*ms, 100*ms): time.Second, newLine(32e3, 80*ms, 0): 500 * ms,
	} {
		(&Uploader{Host: l}).Reach("a")
		l.run(2 * photo)
		if ideal := time.Duration(photo * int64(time.Second) / l.rate); !l.done || time.Duration(l.now) > ideal*3/2 || l.queued > most {
			t.Errorf("%d B/s: done %t after %v of ideally %v; messages wait %v, want at most %v", l.rate, l.done, time.Duration(l.now), ideal, l.queued, most)
		}
	}
}

func TestUploadGoesOnAtTheCoreNodeThatHasItsBeginning(t *testing.T) {
	t.Parallel()
	for dead, most := range map[string]int64{"": photo * 1.1, "a": photo * 1.6} {
		l := newLine(1e6, 50*time.Millisecond, 0)
		u := &Uploader{Host: l}
		u.Reach("a")
		l.run(photo / 2)
		l.answers, l.dead = nil, dead
		u.Reach("b")
		l.run(2 * photo)
		u.Wake() // after the pause that follows a failure
		if l.run(2 * photo); !l.done || l.sent > most {
			t.Errorf("with %q dead: done %t after %d bytes, want at most %d", dead, l.done, l.sent, most)
		}
	}
}
