package protocol

import "time"

// A core node pays mostly for a frame, and little for each op in it. So a busy feed collects its ops for a moment.
const (
	frameGap   = 25 * time.Millisecond // between the frames of a busy feed
	frameBurst = 8                     // frames that a feed may send without gaps after a pause
)

// pace is a token bucket for the frames of one feed. The zero value is full.
type pace struct{ full Instant }

// next returns when the next frame may go.
func (p pace) next() Instant { return p.full - min(p.full, Instant((frameBurst-1)*frameGap)) }

func (p *pace) sent(at Instant) { p.full = max(p.full, at).Later(frameGap) }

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
