package protocol

import (
	"time"

	"github.com/causeway-sync/causeway/vclock"
)

const (
	frameGap   = 25 * time.Millisecond // between the frames of a busy feed
	frameBurst = 16                    // busy frames that a feed may send without gaps after a pause
	bulkOps    = 8                     // a frame with so many ops counts as busy
)

// pace decides when a feed sends its next frame. A core node pays mostly for a frame, and little for each op in it, so
// a busy feed collects its ops for a moment. In a dialogue that gains nothing: the next write comes only when the last
// one has arrived.
//
// It is a token bucket in which only busy frames cost a token: those with many ops, and those with a write that came
// before the stream had the one before it. The zero value is a full bucket.
type pace struct {
	full       Instant // when the bucket is full again
	lastWrite  Instant
	overlapped bool // since the last frame, a write came before the stream had the one before it
}

// next returns when the next frame may go.
func (p *pace) next() Instant { return p.full - min(p.full, Instant((frameBurst-1)*frameGap)) }

func (p *pace) wrote(at Instant, overlaps bool) {
	p.lastWrite, p.overlapped = at, p.overlapped || overlaps
}

func (p *pace) sent(at Instant, ops vclock.Seq) {
	switch {
	case ops < bulkOps && at > p.lastWrite.Later(frameGap/2):
		p.full = 0 // the writes stopped while the frame waited, so the writers probably wait for it
	case ops >= bulkOps || p.overlapped:
		p.full = max(p.full, at).Later(frameGap)
	}
	p.overlapped = false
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
	return held
}
