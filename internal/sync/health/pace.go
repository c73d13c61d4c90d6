package health

import (
	"slices"
	"time"
)

// shareOfTime bounds what it costs a node to examine itself: one part in so many of the time.
const shareOfTime = 100

// Pace spaces out a repeated examination according to its cost. The zero value is ready.
type Pace struct{ recent [3]time.Duration }

// Pause notes how long an examination took, and returns the least time until the next one. The fastest recent
// examination counts, because a slow one may only have waited for a compaction or for the processor.
func (p *Pace) Pause(took time.Duration) time.Duration {
	copy(p.recent[1:], p.recent[:])
	p.recent[0] = took
	return shareOfTime * slices.Min(p.recent[:])
}
