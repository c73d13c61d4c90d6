package front

import (
	"context"
	"log/slog"
	"sync/atomic"

	"github.com/causeway-sync/causeway/internal/api/httpapi"
)

// DrainTime is how long a node that stops waits for the answers of models.
const DrainTime = httpapi.DrainTime

type drainedKey struct{}

// WatchDrain returns a context in which to run nodes. drained reports whether one of them has put off its stop for answers.
func WatchDrain(ctx context.Context) (_ context.Context, drained func() bool) {
	flag := new(atomic.Bool)
	return context.WithValue(ctx, drainedKey{}, flag), flag.Load
}

// AfterAnswers returns the context for the parts of a node. It ends with the cause of ctx, once the answers of models
// that were in progress at the end of ctx have finished, or after [DrainTime]. end must be called.
func (a *Access) AfterAnswers(ctx context.Context) (_ context.Context, end func()) {
	if ctx.Err() != nil {
		return ctx, func() {}
	}
	later, cancel := context.WithCancelCause(context.WithoutCancel(ctx))
	forget := context.AfterFunc(ctx, func() {
		err := a.server().Drain(later, func() {
			if flag, watched := ctx.Value(drainedKey{}).(*atomic.Bool); watched {
				flag.Store(true)
			}
			a.node.Log().Info("the node stops when its running answers have finished", slog.Duration("limit", DrainTime))
		})
		if err != nil {
			a.node.Log().Warn("the stop breaks off answers", slog.Any("error", err))
		}
		cancel(context.Cause(ctx))
	})
	return later, func() {
		forget()
		cancel(nil)
	}
}
