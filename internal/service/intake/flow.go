package intake

import (
	"time"

	"golang.org/x/time/rate"
)

// Flow bounds what one sender says: messages a second, and bytes.
type Flow struct{ messages, bytes *rate.Limiter }

// NewFlow makes a full one. Zero is no limit; a message of the largest size passes at some time.
func NewFlow(messages float64, bytes, largest int) *Flow {
	f := &Flow{rate.NewLimiter(rate.Inf, 0), rate.NewLimiter(rate.Inf, 0)}
	if messages > 0 {
		f.messages = rate.NewLimiter(rate.Limit(messages), max(int(messages), 1))
	}
	if bytes > 0 {
		f.bytes = rate.NewLimiter(rate.Limit(bytes), max(bytes, largest))
	}
	return f
}

// Take reports whether a message passes; one that does not costs nothing.
func (f *Flow) Take(at time.Time, size int) bool {
	if f.messages.Limit() != rate.Inf && f.messages.TokensAt(at) < 1 || !f.bytes.AllowN(at, size) {
		return false
	}
	return f.messages.AllowN(at, 1)
}
