package service

import (
	"context"
	"errors"
	"sync"
	"time"
)

// This file ends work when the token that allowed it is revoked or expires. Each API of a node uses it for long
// requests and for connections.

// WatchEvery is the time between two checks of a token.
const WatchEvery = time.Second

// tokenEndedError is the cause of a context that ended because of its token.
type tokenEndedError struct{ error }

func (e tokenEndedError) Unwrap() error { return e.error }

// WatchToken returns a context that ends when check returns an error, which is then its cause. check is called at
// intervals of [WatchEvery] until the context ends. stop ends the context and must be called.
func WatchToken(parent context.Context, check func() error) (ctx context.Context, stop func()) {
	ctx, cancel := context.WithCancelCause(parent)
	var mu sync.Mutex // guards timer
	var timer *time.Timer
	mu.Lock()
	defer mu.Unlock()
	timer = time.AfterFunc(WatchEvery, func() {
		if err := check(); err != nil {
			cancel(tokenEndedError{err})
		}
		mu.Lock()
		defer mu.Unlock()
		if ctx.Err() == nil {
			timer.Reset(WatchEvery)
		}
	})
	return ctx, func() {
		cancel(nil)
		mu.Lock()
		defer mu.Unlock()
		timer.Stop()
	}
}

// TokenEnded returns the error of the token that ended ctx. It returns nil if ctx has not ended, or ended for another reason.
func TokenEnded(ctx context.Context) error {
	if ctx.Err() == nil {
		return nil
	}
	if end, ok := errors.AsType[tokenEndedError](context.Cause(ctx)); ok {
		return end.error
	}
	return nil
}
