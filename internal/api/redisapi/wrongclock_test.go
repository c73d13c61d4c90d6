package redisapi

import (
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
)

func TestOneWrongClockEndsNoChat(t *testing.T) {
	t.Parallel()
	const year = 365 * 24 * time.Hour
	for _, wrong := range []struct{ system, corrected time.Duration }{{year, 0}, {-year, 0}, {0, year}, {0, -year}} {
		s, now := newSite(t, "edge-1"), time.Now()
		setClocks := func(system, corrected time.Duration) {
			s.WallTime = uint64(now.Add(corrected).UnixMilli())
			s.clock.clock = func() time.Time { return now.Add(system) }
			s.clock.ClockDispute = func() time.Duration { return corrected - system }
		}
		const turn = "rpush chat hello, expire chat 86400, llen chat"
		s.run(turn)
		setClocks(wrong.system, wrong.corrected)
		s.run(turn)
		s.run("set lock x ex 10")
		s.MustView(func(r session.Reader) error {
			due, err := session.ExpiredBefore(r, s.WallTime, 10)
			for _, d := range due {
				if d.Idle {
					t.Errorf("%+v: %s is due at once", wrong, d.Session)
				}
			}
			return err
		})
		held := s.run("exists lock")
		now = now.Add(time.Minute)
		if later := s.run("exists lock"); held != "1" || later != "0" {
			t.Errorf("%+v: the lock exists %s times, and %s times after its deadline", wrong, held, later)
		}
		setClocks(0, 0)
		if got := s.run(turn); got != "3" {
			t.Errorf("%+v: the chat has %s messages", wrong, got)
		}
	}
}
