package node_test

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/causeway-sync/causeway/internal/node"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
)

// A node without a time source refuses a session, and its clock is set back before its grace is over.
func TestClockUndoesNoExpiry(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		m, dir := newMachine(0), t.TempDir()
		withGrace := func(cfg *node.Config) { cfg.Sweep, cfg.SweepGrace = 7*time.Second, time.Minute }
		c := openWith(t, "core-1", dir, m, withGrace)
		for id, ttl := range map[string]time.Duration{"over": 10 * time.Second, "live": time.Hour} {
			if _, err := c.Write(t.Context(), session.Command{Space: "default", Session: id, Do: session.OpenSession{TTL: ttl}}, service.Local); err != nil {
				t.Fatal(err)
			}
		}
		check := func(when string) {
			t.Helper()
			for id, want := range map[string]error{"over": session.ErrSessionExpired, "live": nil} {
				if _, err := c.Session(t.Context(), "default", id); !errors.Is(err, want) {
					t.Errorf("%s, reading %s gives %v, want %v", when, id, err, want)
				}
			}
		}
		time.Sleep(11 * time.Second)
		check("after its time")
		m.set(-time.Hour)
		time.Sleep(2 * time.Second)
		check("with the clock set back")
		time.Sleep(7 * time.Second)
		c.stop()
		c = openWith(t, "core-1", dir, m, withGrace)
		check("after a restart")
	})
}
