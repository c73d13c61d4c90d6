package redisapi

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/sweep"
	"github.com/causeway-sync/causeway/internal/testing/syncfixture"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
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

// clocks are the errors of a site's two clocks.
type clocks struct{ system, corrected time.Duration }

// setTime gives a site the clocks that it has at a true time.
func (s *site) setTime(now time.Time, wrong clocks) {
	s.WallTime = uint64(now.Add(wrong.corrected).UnixMilli())
	s.clock.clock = func() time.Time { return now.Add(wrong.system) }
	s.clock.ClockDispute = func() time.Duration { return wrong.corrected - wrong.system }
}

// TestDeadlineSetByOneWrongClock: whichever clock is wrong, a key lasts for its time and no longer. That holds at its node, before
// and after the clock is set right, and at a node with right clocks.
func TestDeadlineSetByOneWrongClock(t *testing.T) {
	t.Parallel()
	const off = 2 * time.Hour
	for _, wrong := range []clocks{{off, 0}, {-off, 0}, {0, off}, {0, -off}} {
		for _, c := range []struct {
			write, key string
			span       time.Duration
		}{
			{"set k x ex 3600", "k", time.Hour},
			{"set k x ex 10", "k", 10 * time.Second},
			{"set k x exat DATE", "k", time.Hour},
			{"set k x ex 3600, set k y keepttl", "k", time.Hour},
			{"set k x ex 5, expire k 3600", "k", time.Hour},
			{"set old x ex 3600, rename old k", "k", time.Hour},
			{"hset k f v, expire k 3600, hset k g v", "k", time.Hour},
			{"sadd k m, pexpire k 3600000", "k", time.Hour},
			{"rpush message_store:k hi, set k x ex 3600", "k", time.Hour},
			{"rpush message_store:k hi, expire message_store:k 60, set k x ex 3600", "k", time.Hour},
			{"set agents:session:k:counter 1 ex 3600, set k x ex 20", "agents:session:k:counter", time.Hour},
		} {
			for _, reader := range []string{"still wrong", "set right", "elsewhere"} {
				dated := strings.Contains(c.write, "DATE")
				if dated && reader == "still wrong" && min(wrong.system, wrong.corrected) < 0 {
					continue // a date comes only when both clocks have reached it
				}
				s, began, later := newSite(t, "edge-1"), time.Now().Truncate(time.Second), clocks{}
				s.setTime(began, wrong)
				s.run(strings.ReplaceAll(c.write, "DATE", fmt.Sprint(began.Add(c.span).Unix())))
				switch reader {
				case "still wrong":
					later = wrong
				case "elsewhere":
					other := newSite(t, "edge-2")
					other.sync(s)
					s = other
				}
				for _, left := range []time.Duration{c.span - time.Second, time.Second, 0, -10 * time.Minute} {
					s.setTime(began.Add(c.span-left), later)
					want := "-2 -2"
					if left > 0 {
						want = fmt.Sprint(left.Milliseconds(), began.Add(c.span+min(later.system, later.corrected)).Unix())
					}
					if got := s.run("pttl "+c.key) + " " + s.run("expiretime "+c.key); got != want {
						t.Errorf("%+v, %s, %s: PTTL and EXPIRETIME are %s with %v left, want %s", wrong, c.write, reader, got, left, want)
					}
				}
			}
		}
	}
}

// TestDoubtEndsWithItsDeadline: a later deadline is not moved by the doubt of an earlier one, even if an earlier release writes it.
func TestDoubtEndsWithItsDeadline(t *testing.T) {
	t.Parallel()
	for _, released := range []bool{false, true} {
		s, now := newSite(t, "edge-1"), time.Now()
		s.setTime(now, clocks{corrected: -2 * time.Hour})
		s.run("rpush message_store:k hi, set k x ex 3600")
		s.setTime(now, clocks{})
		if released {
			s.Must("k", session.PatchContext{Patch: encode(map[string]any{root: map[string]any{own: map[string]any{"until": tally(now.UnixMilli() + 10_000)}}})})
		} else {
			s.run("expire k 10")
		}
		if got := s.run("ttl k"); got != "10" {
			t.Errorf("by an earlier release %v: TTL is %s, want 10", released, got)
		}
	}
}

// TestSweepEndsSessionsThatAreUnsure: a session whose time began while the sources were behind stays for Redis clients until the
// sweep has seen that time pass. So a key that has ended does not come back when the true time reaches the later clock.
func TestSweepEndsSessionsThatAreUnsure(t *testing.T) {
	t.Parallel()
	const off = 2 * time.Hour
	say := syncfixture.Say("hello")
	for name, steps := range map[string][]session.Action{
		"idle time": {session.OpenSession{TTL: time.Hour}, say},
		"deadline":  {session.OpenSession{}, say, session.SetExpiry{In: time.Hour}},
		"key":       nil,
	} {
		for _, wrong := range []clocks{{}, {corrected: -off}, {system: off}} {
			s, began := newSite(t, "edge-1"), time.Now()
			s.setTime(began, wrong)
			for _, do := range steps {
				s.MustUpdate(func(tx session.Tx) error {
					_, err := siteCommit{tx, s}.Write(session.Command{Space: syncfixture.Space, Session: "k", Do: do})
					return err
				})
			}
			if steps == nil {
				s.run("set k x ex 3600")
			}
			for _, ran := range []time.Duration{time.Minute, 61 * time.Minute} {
				s.setTime(began.Add(ran), clocks{})
				s.sweep(ran)
				if got := s.run("exists k"); (got == "1") != (ran < time.Hour) {
					t.Errorf("%s, %+v: the key exists %s times after %v", name, wrong, got, ran)
				}
			}
			s.setTime(began.Add(off+time.Minute), clocks{})
			if got := s.run("exists k"); got != "0" {
				t.Errorf("%s, %+v: the key is back", name, wrong)
			}
		}
	}
}

// sweep expires what is due at a site that has a synchronised clock, and has seen no write since it started.
func (s *site) sweep(ran time.Duration) {
	s.MustUpdate(func(tx session.Tx) error {
		due, err := new(sweep.Idle).Due(tx, protocol.Instant(ran), replica.Now{Wall: s.WallTime, Trust: clocksync.Synced}, 0)
		for _, d := range due {
			if cmd, idle := sweep.Expiry(d, "edge-1"); idle && err == nil {
				_, err = siteCommit{tx, s}.Write(cmd)
			}
		}
		return err
	})
}
