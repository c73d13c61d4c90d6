package sweep

import (
	"testing"
	"time"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/timesync"
	"github.com/causeway-sync/causeway/internal/sync/writes"
	"github.com/causeway-sync/causeway/internal/testing/syncfixture"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
)

// TestIdle: a session expires when its node saw no change of it for the idle time, whatever
// clocks say. What was before the node's start is left to clocks that are vouched for.
func TestIdle(t *testing.T) {
	t.Parallel()
	const ttl = time.Hour
	p := syncfixture.NewPeer(t, "edge-1")
	p.Must("talk", session.OpenSession{TTL: ttl})
	wrong := replica.Now{Wall: uint64((1000 * ttl).Milliseconds())} // far ahead
	minutes := func(n int) protocol.Instant { return protocol.Instant(time.Duration(n) * time.Minute) }
	for _, c := range []struct {
		what    string
		changed int // minutes after the start; negative: before
		at      int
		trust   clocksync.Trust
		want    bool
	}{
		{"a clock that is ahead at a start", -1, 1, clocksync.Unsynced, false},
		{"the same after the idle time", -1, 60, clocksync.Unsynced, true},
		{"a session that was used since", 30, 80, clocksync.Unsynced, false},
		{"likewise, though the clock is vouched for: its author's was behind", 30, 80, clocksync.Synced, false},
		{"idle since", 30, 90, clocksync.Unsynced, true},
		{"an author whose clock nobody vouched for, before the start", -1, 1, clocksync.Synced, false},
	} {
		var idle Idle
		if c.changed >= 0 {
			idle.Changed(minutes(c.changed), syncfixture.Space, "talk")
		}
		now := wrong
		now.Trust = c.trust
		var due []session.Due
		p.MustView(func(r session.Reader) (err error) {
			due, err = idle.Due(r, minutes(c.at), now, 0)
			return err
		})
		if have := len(due) == 1; have != c.want {
			t.Errorf("%s: expires %v, want %v", c.what, have, c.want)
		}
	}
}

// TestIdleAfterLateOp: after a start the clocks decide only if a trusted op had seen every op with
// an untrusted time. Which op arrived last does not matter.
func TestIdleAfterLateOp(t *testing.T) {
	t.Parallel()
	for _, seen := range []bool{false, true} {
		p, q := syncfixture.NewPeer(t, "edge-1"), syncfixture.NewPeer(t, "edge-2")
		p.Must("talk", session.OpenSession{TTL: time.Hour})
		q.MustIngest(p.All(p.Feed())...)
		p.Must("talk", syncfixture.Say("by a clock that may be behind"))
		if seen {
			q.MustIngest(p.Frame(p.Feed(), 2, 1))
		}
		q.MustUpdate(func(tx session.Tx) error {
			cmd := session.Command{Space: syncfixture.Space, Session: "talk", Do: syncfixture.Say("by a clock that is right")}
			_, err := writes.WriteIn(tx, q.Rep, replica.Now{Wall: q.WallTime + 10, Trust: clocksync.Synced}, cmd)
			return err
		})
		p.MustIngest(q.All(q.Feed())...)
		p.MustView(func(r session.Reader) error {
			due, err := new(Idle).Due(r, 1, replica.Now{Wall: 1 << 45, Trust: clocksync.Synced}, 0)
			if expires := len(due) == 1; expires != seen {
				t.Errorf("the trusted op had seen the other: %v; the session expires: %v", seen, expires)
			}
			return err
		})
	}
}

// TestIdleForgets: when too many sessions have changed to remember them all, those that are
// forgotten wait for as long as if they had changed then.
func TestIdleForgets(t *testing.T) {
	t.Parallel()
	p := syncfixture.NewPeer(t, "edge-1")
	p.Must("talk", session.OpenSession{TTL: time.Hour})
	var idle Idle
	many := make([]string, MaxIdleNotes)
	for i := range many {
		many[i] = string(rune('a'+i%26)) + time.Duration(i).String()
	}
	idle.Changed(1, syncfixture.Space, "talk")
	idle.Changed(protocol.Instant(30*time.Minute), syncfixture.Space, many...)
	idle.Changed(protocol.Instant(50*time.Minute), syncfixture.Space, many...)
	for at, want := range map[time.Duration]int{70 * time.Minute: 0, 2 * time.Hour: 1} {
		p.MustView(func(r session.Reader) error {
			due, err := idle.Due(r, protocol.Instant(at), replica.Now{Wall: 1 << 45}, 0)
			if len(due) != want {
				t.Errorf("after %v: %d sessions are due, want %d", at, len(due), want)
			}
			return err
		})
	}
}

// TestIdleDeadline: a deadline comes by the clocks if both are vouched for, whatever was written since; else as long
// after the last change as it was to come after it was set.
func TestIdleDeadline(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		what       string
		set, now   clocksync.Trust
		after      time.Duration // by the clock
		ran        time.Duration // since the last change
		wantExpiry bool
	}{
		{"both clocks are vouched for", clocksync.Synced, clocksync.Synced, 2 * time.Hour, time.Minute, true},
		{"it has not come", clocksync.Synced, clocksync.Synced, time.Minute, 2 * time.Hour, false},
		{"its author's clock may be wrong", clocksync.Unsynced, clocksync.Synced, 2 * time.Hour, time.Minute, false},
		{"the node's clock may be wrong", clocksync.Synced, clocksync.Unsynced, 2 * time.Hour, time.Minute, false},
		{"no clock is known to be right, and the time has passed", clocksync.Unsynced, clocksync.Unsynced, 2 * time.Hour, time.Hour, true},
	} {
		p := syncfixture.NewPeer(t, "edge-1")
		p.Must("talk", session.OpenSession{})
		cmd := session.Command{Space: syncfixture.Space, Session: "talk", Do: session.SetExpiry{In: time.Hour}}
		p.MustUpdate(func(tx session.Tx) error {
			_, err := writes.WriteIn(tx, p.Rep, replica.Now{Wall: p.WallTime, Trust: c.set}, cmd)
			return err
		})
		var idle Idle
		idle.Changed(0, syncfixture.Space, "talk")
		p.MustView(func(r session.Reader) error {
			now := replica.Now{Wall: p.WallTime + uint64(c.after.Milliseconds()), Trust: c.now}
			due, err := idle.Due(r, protocol.Instant(c.ran), now, 0)
			if len(due) == 1 != c.wantExpiry {
				t.Errorf("%s: expires %v, want %v", c.what, len(due) == 1, c.wantExpiry)
			}
			return err
		})
	}
}

func TestIdleWhileTheClocksDisagree(t *testing.T) {
	t.Parallel()
	const year = 365 * 24 * time.Hour
	for _, c := range []struct {
		what        string
		do          session.Action
		system, ran time.Duration // since the write; the corrected time says a year
		want        bool
	}{
		{"idle time", syncfixture.Say("hello"), time.Minute, time.Minute, false},
		{"deadline", session.SetExpiry{In: time.Hour}, time.Minute, time.Minute, false},
		{"a date that was set during the dispute", session.SetExpiry{}, -year, time.Hour, false},
		{"due by both clocks", syncfixture.Say("hello"), 2 * time.Hour, time.Minute, true},
		{"the node has seen the time pass", syncfixture.Say("hello"), -year, time.Hour, true},
	} {
		p := syncfixture.NewPeer(t, "edge-1")
		for _, do := range []session.Action{session.OpenSession{TTL: time.Hour}, c.do} {
			p.MustUpdate(func(tx session.Tx) error {
				cmd := session.Command{Space: syncfixture.Space, Session: "talk", Do: do}
				_, err := writes.WriteIn(tx, p.Rep, replica.Now{Wall: p.WallTime, Trust: clocksync.Synced}, cmd)
				return err
			})
		}
		corrected := time.UnixMilli(int64(p.WallTime)).Add(year)
		now := clocksync.Moment{Time: clocksync.Nanos(corrected.UnixNano()), Trust: clocksync.Synced, Offset: year - c.system}
		p.MustView(func(r session.Reader) error {
			due, err := new(Idle).DueAt(r, protocol.Instant(c.ran), now, 0)
			if expires := len(due) == 1; expires != c.want {
				t.Errorf("%s: expires %v, want %v", c.what, expires, c.want)
			}
			return err
		})
	}
}

// TestIdleAfterSourcesWereBehind: a span that began by sources that the system clock disputed must be seen to pass, also after a
// restart with right clocks. A date, and a span that began by agreeing clocks, are left to the clocks.
func TestIdleAfterSourcesWereBehind(t *testing.T) {
	t.Parallel()
	const off = 2 * time.Hour
	began := time.UnixMilli(1 << 40)
	idle, plain := session.OpenSession{TTL: time.Hour}, session.OpenSession{}
	for _, c := range []struct {
		what   string
		steps  []session.Action
		offset time.Duration // of the sources from the system clock
		waits  bool
	}{
		{"opened", []session.Action{idle}, -off, true},
		{"a message", []session.Action{idle, syncfixture.Say("hello")}, -off, true},
		{"a value", []session.Action{idle, session.PatchContext{Patch: []byte(`{"a":1}`)}}, -off, true},
		{"a deadline", []session.Action{plain, session.SetExpiry{In: time.Hour}}, -off, true},
		{"a date", []session.Action{idle, session.SetExpiry{At: began.Add(time.Hour)}}, -off, false},
		{"the clocks agree", []session.Action{idle}, -time.Second, false},
		{"the system clock is behind", []session.Action{idle}, off, false},
	} {
		p := syncfixture.NewPeer(t, "edge-1")
		now := timesync.NowAt(clocksync.Moment{Time: clocksync.Nanos(began.UnixNano()), Trust: clocksync.Synced, Offset: c.offset})
		for _, do := range c.steps {
			p.MustUpdate(func(tx session.Tx) error {
				a, err := writes.WriteIn(tx, p.Rep, now, session.Command{Space: syncfixture.Space, Session: "talk", Do: do})
				if err == nil && a.Ops[0].Stamp.Trust != clocksync.Synced {
					t.Errorf("%s: %T has lost its rank: %v", c.what, do, a.Ops[0].Stamp)
				}
				return err
			})
		}
		for ran, want := range map[time.Duration]bool{time.Minute: !c.waits, time.Hour: true} {
			p.MustView(func(r session.Reader) error {
				right := replica.Now{Wall: uint64(began.Add(off + ran).UnixMilli()), Trust: clocksync.Synced}
				due, err := new(Idle).Due(r, protocol.Instant(ran), right, 0)
				if expires := len(due) == 1; expires != want {
					t.Errorf("%s: after %v the session expires: %v, want %v", c.what, ran, expires, want)
				}
				return err
			})
		}
	}
}

// TestIdleDeadlineBeforeTrustedWrite: after a start, a deadline is left to the clocks only if its own clock was vouched for.
func TestIdleDeadlineBeforeTrustedWrite(t *testing.T) {
	t.Parallel()
	for set, want := range map[clocksync.Trust]bool{clocksync.Unsynced: false, clocksync.Synced: true} {
		p := syncfixture.NewPeer(t, "edge-1")
		p.Must("talk", session.OpenSession{})
		write := func(now replica.Now, do session.Action) {
			p.MustUpdate(func(tx session.Tx) error {
				_, err := writes.WriteIn(tx, p.Rep, now, session.Command{Space: syncfixture.Space, Session: "talk", Do: do})
				return err
			})
		}
		later := replica.Now{Wall: p.WallTime + uint64((2 * time.Hour).Milliseconds()), Trust: clocksync.Synced}
		write(replica.Now{Wall: p.WallTime, Trust: set}, session.SetExpiry{In: time.Hour})
		write(later, syncfixture.Say("by a clock that is right"))
		p.MustView(func(r session.Reader) error {
			due, err := new(Idle).Due(r, 1, later, 0)
			if expires := len(due) == 1; expires != want {
				t.Errorf("set by a clock that is %v: expires %v, want %v", set, expires, want)
			}
			return err
		})
	}
}
