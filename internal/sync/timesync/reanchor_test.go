package timesync_test

import (
	"testing"
	"time"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/timesync"
	"github.com/causeway-sync/causeway/internal/testing/syncfixture"
	"github.com/causeway-sync/causeway/protocol/replica"
)

// TestReanchor puts a hybrid clock back that runs ahead, when and only when
// sources vouch for the time.
func TestReanchor(t *testing.T) {
	t.Parallel()
	p := syncfixture.NewPeer(t, "edge-1")
	p.WallTime = 1_000_000_000
	p.Talk("s", 1)
	origin, wall := p.Rep.Origin(), p.WallTime
	reanchor := func(wall uint64, trust clocksync.Trust) (done timesync.Reanchored) {
		p.MustUpdate(func(tx session.Tx) (err error) {
			done, err = timesync.Reanchor(tx, p.Rep, replica.Now{Wall: wall, Trust: trust}, p.ID)
			return err
		})
		return done
	}
	back := wall - uint64(time.Hour.Milliseconds())
	for name, done := range map[string]timesync.Reanchored{
		"a clock that is right":                reanchor(wall, clocksync.Synced),
		"a clock that is ahead, in holdover":   reanchor(back, clocksync.Holdover),
		"a clock that is ahead, and no source": reanchor(back, clocksync.Unsynced),
	} {
		if done.Origin != "" || p.Rep.Origin() != origin {
			t.Errorf("%s is put back under %s", name, done.Origin)
		}
	}
	if !timesync.RunsAhead(p.Rep, replica.Now{Wall: back}) || timesync.RunsAhead(p.Rep, replica.Now{Wall: wall}) {
		t.Error("RunsAhead is wrong about which time the clock is ahead of")
	}
	done := reanchor(back, clocksync.Synced)
	if done.Origin == "" || done.Origin == origin || p.Rep.Origin() != done.Origin || done.Ahead < time.Hour {
		t.Errorf("Reanchor = %+v, writing under %s, want a new origin", done, p.Rep.Origin())
	}
	if ahead := p.Rep.Ahead(replica.Now{Wall: back}); ahead != 0 {
		t.Errorf("%v ahead after it was put back", ahead)
	}
	p.WallTime = back
	p.Talk("other", 1)
	if timesync.RunsAhead(p.Rep, p.Moment()) {
		t.Error("a write after that runs ahead again")
	}
}

// TestReanchorThatFails: a clock that could not be put back, because the disk was
// full, goes on as before, under the origin of which everybody knows.
func TestReanchorThatFails(t *testing.T) {
	t.Parallel()
	p := syncfixture.NewPeer(t, "edge-1")
	p.WallTime = 1_000_000_000
	p.Talk("s", 1)
	origin, last := p.Rep.Origin(), p.Must("s", syncfixture.Say("ahead")).Ops[0].Stamp
	p.WallTime -= uint64(time.Hour.Milliseconds())
	reanchor := func() (done timesync.Reanchored, err error) {
		err = p.Disk.Update(func(tx session.Tx) (err error) {
			done, err = timesync.Reanchor(tx, p.Rep, replica.Now{Wall: p.WallTime, Trust: clocksync.Synced}, p.ID)
			return err
		})
		return done, err
	}
	p.Disk.SetFull(true)
	for range 2 {
		if _, err := reanchor(); err == nil {
			t.Fatal("Reanchor on a full disk: no error")
		}
	}
	p.Disk.SetFull(false)
	if op := p.Must("s", syncfixture.Say("still ahead")).Ops[0]; op.Dot.Origin != origin || op.Stamp.Compare(last) <= 0 {
		t.Errorf("then the node writes %v at %v, want an op of %s after %v", op.Dot, op.Stamp, origin, last)
	}
	done, err := reanchor()
	if err != nil || done.Origin == "" {
		t.Fatalf("Reanchor with room on the disk = %+v, %v", done, err)
	}
	if op := p.Must("t", session.OpenSession{}).Ops[0]; op.Dot.Origin != done.Origin || op.Stamp.Compare(last) >= 0 {
		t.Errorf("then the node writes %v at %v, want an op of %s before %v", op.Dot, op.Stamp, done.Origin, last)
	}
}
