package admission

import (
	"context"
	"errors"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/causeway-sync/causeway/internal/run/lifecycle"
)

// A resting process is looked at once a second. A write brings the next look within Every, and the looks stay that
// close while the process allocates.
func TestWatchRests(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		const ms = time.Millisecond
		began := time.Now()
		ctx, cancel := context.WithTimeout(lifecycle.WithBeat(t.Context()), 4100*ms)
		defer cancel()
		working := lifecycle.NewBell()
		var allocated atomic.Uint64
		time.AfterFunc(2100*ms, working.Ring)
		time.AfterFunc(2200*ms, func() { allocated.Add(restBytes) })
		var got []time.Duration
		err := watch(ctx, working, allocated.Load, func() { got = append(got, time.Since(began)) })
		want := []time.Duration{0, 1000 * ms, 2000 * ms, 2250 * ms, 2500 * ms, 3000 * ms, 4000 * ms}
		if !slices.Equal(got, want) || !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("looks at %v, %v, want %v", got, err, want)
		}
	})
}
