package admission

import (
	"context"
	"runtime/metrics"
	"time"

	"github.com/causeway-sync/causeway/internal/run/lifecycle"
)

const (
	// Every is the pause between two looks at memory and disk while the process works.
	Every = 250 * time.Millisecond
	// restEvery is that pause while the process allocates less than restBytes between two looks.
	restEvery = time.Second
	restBytes = 256 << 10
)

// Watch calls look once in [Every] until ctx ends. While the process allocates next to nothing, its memory does not
// grow, and Watch looks only once a second. A ring of working, which may be nil, ends such a rest.
func Watch(ctx context.Context, working lifecycle.Bell, look func()) error {
	return watch(ctx, working, Allocated, look)
}

func watch(ctx context.Context, working lifecycle.Bell, allocated func() uint64, look func()) error {
	last := allocated()
	for ctx.Err() == nil {
		look()
		total := allocated()
		rests := total-last < restBytes
		last = total
		if rests {
			select {
			case <-ctx.Done():
			case <-working:
			case <-lifecycle.After(ctx, restEvery):
				continue
			}
		}
		if err := lifecycle.Pause(ctx, Every); err != nil {
			return err
		}
	}
	return ctx.Err()
}

// Working says that the node has work that takes memory. It ends a rest of [Controller.Run].
func (a *Controller) Working() { a.working.Ring() }

// Allocated returns how many bytes the process has allocated since its start.
func Allocated() uint64 {
	sample := []metrics.Sample{{Name: "/gc/heap/allocs:bytes"}}
	metrics.Read(sample)
	return sample[0].Value.Uint64()
}
