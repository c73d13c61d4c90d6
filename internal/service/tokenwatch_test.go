package service_test

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/token"
	"github.com/causeway-sync/causeway/internal/service"
)

func TestContextEndsWithItsToken(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var revoked atomic.Bool
		ctx, stop := service.WatchToken(t.Context(), func() error {
			if revoked.Load() {
				return token.ErrRevoked
			}
			return nil
		})
		defer stop()
		child, cancel := context.WithCancel(ctx)
		defer cancel()
		time.Sleep(time.Hour + time.Millisecond)
		if ctx.Err() != nil {
			t.Fatalf("the context of a valid token ended: %v", context.Cause(ctx))
		}
		revoked.Store(true)
		time.Sleep(service.WatchEvery)
		if !errors.Is(service.TokenEnded(child), token.ErrRevoked) || !errors.Is(context.Cause(ctx), token.ErrRevoked) {
			t.Errorf("after the revocation: Ended = %v, cause = %v", service.TokenEnded(child), context.Cause(ctx))
		}
	})
}

func TestStopEndsTheChecks(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var checks atomic.Int64
		ctx, stop := service.WatchToken(t.Context(), func() error { checks.Add(1); return nil })
		time.Sleep(3*service.WatchEvery + time.Millisecond)
		stop()
		time.Sleep(time.Hour)
		if checks.Load() != 3 || ctx.Err() == nil || service.TokenEnded(ctx) != nil {
			t.Errorf("%d checks, error %v, Ended %v; want 3, canceled, nil", checks.Load(), ctx.Err(), service.TokenEnded(ctx))
		}
	})
}
