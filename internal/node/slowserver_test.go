package node_test

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/internal/node"
	"github.com/causeway-sync/causeway/internal/session"
)

// slowServer is a time server that is behind the truth.
type slowServer struct {
	server
	behind time.Duration
}

func (s slowServer) Ask(ctx context.Context) (clocksync.Sample, error) {
	sample, err := s.server.Ask(ctx)
	sample.Time -= clocksync.Nanos(s.behind)
	return sample, err
}

// The only time server is behind while sessions get their time, and is right after a restart. The system clock is right all along.
func TestSessionsOutlastASlowTimeServer(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		const span = 5 * time.Minute
		m, dir := newMachine(0), t.TempDir()
		start := func(behind time.Duration) *clocked {
			c := openWith(t, "core-1", dir, m, func(cfg *node.Config) {
				cfg.Sweep, cfg.Sources = 10*time.Second, m.honest(1)
				cfg.Sources[0].Asker = slowServer{server{m}, behind}
			})
			time.Sleep(time.Minute)
			if now := c.Clock().Moment(); now.Trust != clocksync.Synced || (now.Offset+behind).Abs() > time.Second {
				t.Fatalf("the node does not follow its server: %+v", now)
			}
			return c
		}
		c := start(2 * time.Hour)
		write(t, c.Node, "idle", session.OpenSession{TTL: span})
		write(t, c.Node, "short", session.OpenSession{TTL: 3 * time.Second})
		write(t, c.Node, "fixed", session.OpenSession{})
		write(t, c.Node, "fixed", session.SetExpiry{In: span})
		c.say(t, "idle", "I am Ann.")
		c.say(t, "fixed", "I am Ann.")
		c.stop()

		c = start(0)
		want := func(id string, outcome error) {
			t.Helper()
			if _, err := c.Session(t.Context(), "default", id); !errors.Is(err, outcome) {
				t.Errorf("%s: got %v, want %v", id, err, outcome)
			}
		}
		want("short", session.ErrSessionExpired)
		want("idle", nil)
		want("fixed", nil)
		time.Sleep(span)
		want("idle", session.ErrSessionExpired)
		want("fixed", session.ErrSessionExpired)
		c.stop()
	})
}
