package redisapi

import (
	"context"
	"errors"
	"io"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/sync/writes"
)

// waiting is a node whose writes wait until their context ends: for the core if commits is set,
// else for the store.
type waiting struct {
	*memory
	commits bool
	waits   chan struct{} // closed when a write waits
}

func (w waiting) Together(ctx context.Context, space, client string, do func(writes.Writing) error) (err error) {
	if w.commits {
		err = w.memory.Together(ctx, space, client, do)
	}
	close(w.waits)
	<-ctx.Done()
	if !w.commits {
		return context.Cause(ctx)
	}
	return err
}

// TestStopRepliesFirst: a command under way learns whether it was carried out.
func TestStopRepliesFirst(t *testing.T) {
	t.Parallel()
	for want, commits := range map[string]bool{":1\r\n": true, "-ERR unavailable: the node is stopping\r\n": false} {
		t.Run(strings.TrimSpace(want), func(t *testing.T) {
			t.Parallel()
			store := waiting{newMemory(t), commits, make(chan struct{})}
			address, stop := serve(t, store)
			c := dial(t, address)
			c.send([]string{"INCR", "visits"})
			<-store.waits
			stop()
			got, err := io.ReadAll(c.r)
			if err = errors.Join(err, c.nc.Close()); err != nil || string(got) != want {
				t.Errorf("got %q, %v; want %q and the end", got, err, want)
			}
		})
	}
}
