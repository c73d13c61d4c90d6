package clock

import (
	"context"

	"github.com/causeway-sync/causeway/clocksync"
)

type readerKey struct{}

// WithReader returns a context under which a node that is opened reads the machine's clocks with read.
//
// It is for tests in virtual time. There the time of day is virtual, and the kernel's uptime is not. A node that compared
// the two would conclude every second that somebody has set the clock.
func WithReader(ctx context.Context, read func() clocksync.Reading) context.Context {
	return context.WithValue(ctx, readerKey{}, read)
}

// ReaderFrom returns the function that [WithReader] has handed in, or nil for the real clocks.
func ReaderFrom(ctx context.Context) func() clocksync.Reading {
	read, _ := ctx.Value(readerKey{}).(func() clocksync.Reading)
	return read
}
