package protocol

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/vclock"
)

// pacedEdge runs an edge in virtual time. Its stream acknowledges each frame after a round trip, and so does a store.
type pacedEdge struct {
	*Edge
	t           *testing.T
	roundTrip   time.Duration
	at, timer   Instant
	ack         Published
	ackAt       Instant // zero: no frame is on its way
	head, acked vclock.Seq
	frames      int
}

func newPacedEdge(t *testing.T, roundTrip time.Duration) *pacedEdge {
	e, first := publishingEdge(t)
	e.cfg.Paces = true
	p := &pacedEdge{Edge: e, t: t, roundTrip: roundTrip, at: 4, head: 1, acked: 1}
	p.step(Published{Feed: feedA, Attempt: first.Attempt, Head: Head{Seq: 1, Chain: Chain{1}}})
	return p
}

func (p *pacedEdge) step(in EdgeInput) {
	out := stepE(p.t, p.Edge, p.at, in)
	p.timer = out.WakeAt
	for _, frame := range out.Publish {
		last := Head{Seq: min(frame.Through, frame.From+MaxFrameOps-1), Chain: Chain{1}}
		p.ack, p.ackAt = Published{Feed: feedA, Attempt: frame.Attempt, Head: last}, p.at.Later(p.roundTrip)
		p.frames++
	}
}

// pass lets time go by.
func (p *pacedEdge) pass(d time.Duration) {
	for end := p.at.Later(d); p.at < end; {
		p.at = p.at.Later(50 * time.Microsecond)
		if p.ackAt != 0 && p.at >= p.ackAt {
			p.acked, p.ackAt = p.ack.Head.Seq, 0
			stored := Receipt{feedA, p.ack.Head, "core-1", "i"}
			p.step(p.ack)
			p.step(Received{Message: Receipts{[]Receipt{stored}}})
		}
		if p.timer != 0 && p.at >= p.timer {
			p.step(Wake{})
		}
	}
}

// write commits so many ops after a pause.
func (p *pacedEdge) write(pause time.Duration, ops vclock.Seq) {
	p.pass(pause)
	p.head += ops
	p.step(Persisted{Feed: feedA, Seq: p.head, Chain: Chain{1}})
}

// drain returns how long it takes until the stream has all ops.
func (p *pacedEdge) drain() time.Duration {
	began := p.at
	for p.acked < p.head {
		if p.pass(1); p.at > began.Later(time.Second) {
			p.t.Fatalf("the stream has %d of %d ops", p.acked, p.head)
		}
	}
	return time.Duration(p.at - began)
}

// flood writes until the feed has just begun to hold ops back for most of a gap.
func (p *pacedEdge) flood() {
	for range 1000 {
		if p.write(p.roundTrip/2, 1); p.ackAt == 0 && p.timer > p.at.Later(frameGap/2) {
			return
		}
	}
	p.t.Fatal("a busy feed holds nothing back")
}

func TestDialogueIsNotPaced(t *testing.T) {
	t.Parallel()
	for _, roundTrip := range []time.Duration{200 * time.Microsecond, 2 * time.Millisecond, 15 * time.Millisecond} {
		for _, ops := range []vclock.Seq{1, bulkOps - 1} {
			p := newPacedEdge(t, roundTrip)
			for i := range 100 {
				p.write(0, ops)
				if took := p.drain(); took != roundTrip {
					t.Fatalf("message %d of %d ops took %v, want %v", i, ops, took, roundTrip)
				}
			}
		}
	}
}

func TestDialogueAfterLoadIsNotPaced(t *testing.T) {
	t.Parallel()
	p := newPacedEdge(t, time.Millisecond)
	p.flood()
	p.drain()
	for i := range 100 {
		p.write(0, 1)
		if took := p.drain(); i > 0 && took != p.roundTrip {
			t.Fatalf("message %d took %v, want %v", i, took, p.roundTrip)
		}
	}
}

// The writes of one turn overlap, so the feed looks busy until it has waited in vain.
func TestDialogueOfSeveralWritesIsSeldomPaced(t *testing.T) {
	t.Parallel()
	run := func(paces bool) time.Duration {
		p := newPacedEdge(t, time.Millisecond)
		p.cfg.Paces = paces
		for range 200 {
			p.write(3*time.Millisecond, 1)
			p.write(p.roundTrip/2, 1)
			p.drain()
		}
		return time.Duration(p.at)
	}
	if got, unpaced := run(true), run(false); got > unpaced*3/2 {
		t.Errorf("200 turns took %v, want at most 1.5 times %v", got, unpaced)
	}
}

func TestBusyFeedSharesFrames(t *testing.T) {
	t.Parallel()
	const ms, seconds = time.Millisecond, 10
	for _, c := range []struct {
		name             string
		roundTrip, pause time.Duration
		random           bool
		ops              vclock.Seq
		framesPerSecond  int
	}{
		{"1,000 writes a second", ms, ms, true, 1, 45},
		{"330 writes a second", 2 * ms, 3 * ms, true, 1, 60},
		{"330 writes a second, which seldom overlap", ms / 2, 3 * ms, true, 1, 80},
		{"large commits that do not overlap", ms, 15 * ms, false, 15, 42},
		{"an answer in pieces, near the core", 15 * ms, 10 * ms, false, 1, 42},
		{"an answer in pieces, far from the core", 100 * ms, 10 * ms, false, 1, 10},
	} {
		p, rng := newPacedEdge(t, c.roundTrip), rand.New(rand.NewPCG(1, 1))
		for p.at < Instant(seconds*time.Second) {
			pause := c.pause
			if c.random {
				pause = time.Duration(rng.ExpFloat64() * float64(pause))
			}
			p.write(pause, c.ops)
		}
		t.Logf("%s: %d frames a second", c.name, p.frames/seconds)
		if p.frames > seconds*c.framesPerSecond {
			t.Errorf("%s: %d frames, want at most %d", c.name, p.frames, seconds*c.framesPerSecond)
		}
		if took, most := p.drain(), max(frameGap, c.roundTrip)+c.roundTrip; took > most {
			t.Errorf("%s: the last write took %v, want at most %v", c.name, took, most)
		}
		if p.write(frameGap, 1); p.drain() != c.roundTrip {
			t.Errorf("%s: the first write after a pause waits", c.name)
		}
	}
}

func TestAwaitedWriteIsNotPaced(t *testing.T) {
	t.Parallel()
	p := newPacedEdge(t, time.Millisecond)
	if p.flood(); !p.Hurry(p.at, feedA.Space) {
		t.Error("a write that waits for the core does not wake the machine")
	}
	if p.step(Wake{}); p.drain() != p.roundTrip {
		t.Error("a write that waits for the core is held back")
	}
}

func TestBacklogIsNotPaced(t *testing.T) {
	t.Parallel()
	const frames = 3 * frameBurst
	p := newPacedEdge(t, time.Millisecond)
	p.write(0, frames*MaxFrameOps)
	if took, want := p.drain(), frames*p.roundTrip; took != want {
		t.Errorf("%d full frames took %v, want %v", frames, took, want)
	}
}
