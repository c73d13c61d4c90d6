package protocol

import (
	"testing"
	"time"
)

// pacedEdge writes ops at an edge whose stream answers at once.
type pacedEdge struct {
	*Edge
	t          *testing.T
	at         Instant
	head, sent Head
	frames     int
}

func newPacedEdge(t *testing.T) *pacedEdge {
	e, first := publishingEdge(t)
	e.cfg.Paces = true
	p := &pacedEdge{Edge: e, t: t, at: 4, head: Head{Seq: 1, Chain: Chain{1}}}
	p.step(Published{Feed: feedA, Attempt: first.Attempt, Head: p.head})
	return p
}

func (p *pacedEdge) step(in EdgeInput) (wake Instant) {
	out := stepE(p.t, p.Edge, p.at, in)
	if len(out.Publish) == 0 {
		return out.WakeAt
	}
	frame := out.Publish[0]
	p.sent = Head{Seq: min(frame.Through, frame.From+MaxFrameOps-1), Chain: Chain{1}}
	p.frames++
	return p.step(Published{Feed: feedA, Attempt: frame.Attempt, Head: p.sent})
}

func (p *pacedEdge) write(after time.Duration) (wake Instant) {
	p.at = p.at.Later(after)
	p.head.Seq++
	return p.step(Persisted{Feed: feedA, Head: p.head})
}

func TestBusyFeedSharesFrames(t *testing.T) {
	t.Parallel()
	p := newPacedEdge(t)
	var wake Instant
	for range 1000 {
		wake = p.write(time.Millisecond)
	}
	if most := frameBurst + int(time.Second/frameGap); p.frames > most || p.sent == p.head || wake > p.at.Later(frameGap) {
		t.Fatalf("%d frames, want at most %d; sent %d of %d; wakes at %v after %v", p.frames, most, p.sent.Seq, p.head.Seq, wake, p.at)
	}
	p.at = wake
	if p.step(Wake{}); p.sent != p.head {
		t.Error("the last ops did not go when the timer ended")
	}
	if p.write(frameGap); p.sent != p.head {
		t.Error("the first write after a pause waits")
	}
	if p.write(0); !p.Hurry(p.at, feedA.Space) {
		t.Error("a write that waits for the core does not wake the machine")
	}
	if p.step(Wake{}); p.sent != p.head {
		t.Error("a write that waits for the core is held back")
	}
}

func TestBacklogIsNotPaced(t *testing.T) {
	t.Parallel()
	p := newPacedEdge(t)
	p.head.Seq += 3 * frameBurst * MaxFrameOps
	if p.write(0); p.sent != p.head {
		t.Errorf("sent %d of %d ops", p.sent.Seq, p.head.Seq)
	}
}
