package filesync

import (
	"cmp"
	"time"

	"github.com/causeway-sync/causeway/protocol"
)

// pace bounds the bytes of files in flight, because a message waits behind them on the link's one connection.
//
// The bound is what the link has lately delivered in its shortest round trip plus some slack. So the link stays busy, and
// a message waits for about the slack. Congestion and loss are left to TCP.
type pace struct {
	floor    int64 // below which the window does not shrink
	window   int64 // zero before the first answer
	set      protocol.Instant
	shortest time.Duration // round trip
}

const (
	partLeast = 4 << 10  // on a thin link a larger part would hold up messages
	partMost  = 64 << 10 // bytes of a part
	partShare = 8        // parts in flight, if they can be larger than the least

	paceFirst = 16 << 10 // about TCP's initial window
	paceMost  = 4 << 20
	// The slack is one round trip, so that the window can double in each, but within these bounds.
	slackLeast = 100 * time.Millisecond
	slackMost  = time.Second
)

// part returns how many bytes the next part has, or 0 if no more may be in flight.
func (p *pace) part(flying int64) int {
	window := max(cmp.Or(p.window, paceFirst), p.floor)
	if flying >= window {
		return 0
	}
	return int(min(max(window/partShare, partLeast), partMost))
}

// took notes the answer to a part of so many bytes, which was sent behind others. All of them have arrived by now.
func (p *pace) took(sent, now protocol.Instant, behind, bytes int64) {
	trip := max(time.Duration(now-sent), time.Microsecond)
	if behind == 0 || p.shortest == 0 || trip < p.shortest { // a lone part shows when the link has become slower
		p.shortest = trip
	}
	if p.window == 0 {
		p.window, p.set = paceFirst, now
	}
	span := p.shortest + min(max(p.shortest, slackLeast), slackMost)
	fits := int64(float64(behind+bytes) * min(float64(span)/float64(trip), 2))
	// Jitter, loss and a busy processor delay some parts, so the best recent part counts.
	if fits >= p.window || now > p.set.Later(2*span) {
		p.window, p.set = min(max(fits, p.window*3/4, partLeast), paceMost), now
	}
}
