package filesync

import (
	"time"

	"github.com/causeway-sync/causeway/protocol"
)

// pace says how many bytes of files may be on their way, so that they take what everything else
// leaves of a link: it shrinks as soon as the parts wait for one another. See RFC 6817 (LEDBAT).
type pace struct {
	window float64
	floor  float64          // below which the window does not shrink
	steady bool             // parts had to wait once
	least  [2]time.Duration // that a part took, in the present stretch of time and the one before
	began  protocol.Instant // of the present one
}

const (
	partLeast   = 4 << 10              // on a thin link a bigger one would hold up who speaks
	partMost    = 64 << 10             // bytes of a part
	partShare   = 8                    // parts that are on their way, if they can be bigger than the least
	paceTarget  = 4 * time.Millisecond // that parts may wait for one another
	paceMost    = 4 << 20
	paceStretch = time.Minute // after which the shortest time is measured anew
)

// part is how many bytes the next part has; 0: so many are on their way that none may be sent.
func (p *pace) part(flying int64) int {
	if flying > 0 && float64(flying+partLeast) > p.window {
		return 0
	}
	return int(min(max(p.window/partShare, partLeast), partMost))
}

// took notes how long it took until a part was answered.
func (p *pace) took(now protocol.Instant, bytes int, d time.Duration) {
	if p.least[0] == 0 || now-p.began > protocol.Instant(paceStretch) {
		p.least[1], p.least[0], p.began = p.least[0], d, now
	}
	p.least[0] = min(p.least[0], d)
	base := p.least[0]
	if p.least[1] > 0 {
		base = min(base, p.least[1])
	}
	off := float64(paceTarget-(d-base)) / float64(paceTarget)
	p.window = max(p.window, partLeast)
	if p.steady = p.steady || off < 0.5; p.steady {
		p.window += max(off, -1) * float64(bytes) * float64(bytes) / p.window
	} else {
		p.window += float64(bytes) // slow start: twice as much with each round trip
	}
	p.window = min(max(p.window, partLeast, p.floor), paceMost)
}
