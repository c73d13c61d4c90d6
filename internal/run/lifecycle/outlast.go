package lifecycle

import (
	"context"
	"time"
)

// StopGrace is how long requests under way may go on after a node was told to stop.
const StopGrace = 500 * time.Millisecond

// Outlast returns a context with the values of ctx that ends d after ctx, with the given cause.
// end ends the context at once, with the same cause, and must be called.
func Outlast(ctx context.Context, d time.Duration, cause error) (later context.Context, end func()) {
	later, cancel := context.WithCancelCause(context.WithoutCancel(ctx))
	forget := context.AfterFunc(ctx, func() {
		if Sleep(later, d) == nil {
			cancel(cause)
		}
	})
	return later, func() {
		forget()
		cancel(cause)
	}
}

// Both returns a context derived from ctx that also ends when other ends, with the cause of other.
// end must be called.
func Both(ctx, other context.Context) (both context.Context, end func()) {
	both, cancel := context.WithCancelCause(ctx)
	if other.Err() != nil { // AfterFunc would be late
		cancel(context.Cause(other))
	}
	forget := context.AfterFunc(other, func() { cancel(context.Cause(other)) })
	return both, func() {
		forget()
		cancel(nil)
	}
}
