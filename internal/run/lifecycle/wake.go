package lifecycle

import (
	"context"
	"time"
)

// Bell wakes one goroutine, which receives from it. Rings that arrive before the receive count as one. Nobody closes it.
type Bell chan struct{}

// NewBell returns a bell that has not rung.
func NewBell() Bell { return make(Bell, 1) }

// Ring wakes the receiver. It never blocks.
func (b Bell) Ring() {
	select {
	case b <- struct{}{}:
	default:
	}
}

// Sleep waits for exactly d, as a retry or a delay with jitter does. If ctx ends first, it returns ctx.Err().
// A chore uses [Pause].
func Sleep(ctx context.Context, d time.Duration) error {
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-time.After(d):
		return nil
	}
}
