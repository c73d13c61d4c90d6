package protocol

import (
	"time"

	"github.com/causeway-sync/causeway/vclock"
)

const (
	frameGap   = 25 * time.Millisecond // between the frames of a busy feed
	frameBurst = 16                    // so many busy frames make a feed busy
	bulkOps    = 8                     // a frame with so many ops counts as busy
)

// pace decides when a feed sends its next frame. A core node pays mostly for a frame, and little for each op in it, so
// a busy feed collects its ops for a moment. In a dialogue that gains nothing: the next write comes only when the last
// one has arrived.
//
// So only busy frames count: those with many ops, and those with a write that came before the stream had the one before
// it. The zero value is a feed that is not busy.
type pace struct {
	busyFrames           int // at most 3*frameBurst
	lastFrame, lastWrite Instant
	overlapped           bool // since the last frame, a write came before the stream had the one before it
}

func (p *pace) busy() bool { return p.busyFrames >= frameBurst }

// next returns when the next frame may go.
func (p *pace) next() Instant {
	if !p.busy() {
		return 0
	}
	return p.lastFrame.Later(frameGap)
}

func (p *pace) wrote(at Instant, overlaps bool) {
	p.lastWrite, p.overlapped = at, p.overlapped || overlaps
}

func (p *pace) sent(at Instant, ops vclock.Seq) {
	switch {
	case !p.overlapped && at > p.lastFrame.Later(4*frameGap): // the feed has paused
		p.busyFrames = 0
	case ops >= bulkOps, p.overlapped && at <= p.lastWrite.Later(frameGap/2):
		p.busyFrames = min(p.busyFrames+1, 3*frameBurst)
	case p.overlapped: // the writes stopped while the frame waited: by chance, or because the writers wait for it
		p.busyFrames = max(p.busyFrames-frameBurst, 0)
	case p.busy(): // the write has waited alone
		p.busyFrames = 0
	}
	p.lastFrame, p.overlapped = at, false
}

// Hurry says that somebody waits until the core has what the node wrote to a space, so those ops do not wait for
// further ones. It reports whether ops were held back; the machine then needs a [Wake].
func (e *Edge) Hurry(at Instant, space string) bool {
	f := e.feeds[Feed{Space: space, Origin: e.cfg.Origin}]
	if f == nil {
		return false
	}
	held := at < f.pace.next()
	f.pace = pace{}
	e.touch(f)
	return held
}
