package sweep

import (
	"errors"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/internal/testing/syncfixture"
)

// forget does what a node does in one sweep, and tells how many sessions it dealt
// with.
func forget(p *syncfixture.Peer, f *Forgetting, ran time.Duration) int {
	p.T.Helper()
	var fresh, due []session.Over
	p.MustView(func(r session.Reader) (err error) {
		if fresh, err = f.Fresh(r); err == nil {
			due, err = f.Due(r, ran)
		}
		return err
	})
	p.MustUpdate(func(tx session.Tx) error { return f.Notice(tx, fresh, ran) })
	f.Noticed(ran)
	for _, o := range due {
		if _, err := p.Write(f.Forget(o)); err != nil {
			p.T.Errorf("Forget(%+v): %v", o, err)
		}
	}
	return len(due)
}

// TestForgetting: a session that ended is made to expire when it was left alone for
// long, and is forgotten as much later; one that is used again, or was only lately
// over, stays. Time during which the node was away does not count.
func TestForgetting(t *testing.T) {
	t.Parallel()
	p := syncfixture.NewPeer(t, "core-1")
	start := func() *Forgetting {
		f := &Forgetting{After: time.Hour, Node: "core-1"}
		p.MustView(f.Start)
		return f
	}
	for _, id := range []string{"s", "used", "live"} {
		p.Must(id, session.OpenSession{})
	}
	p.Must("s", session.Move{To: "ended"})
	p.Must("used", session.Move{To: "ended"})
	f := start()
	state := func(want error) {
		t.Helper()
		p.MustView(func(r session.Reader) error {
			if _, err := views.View(r, syncfixture.Space, "s"); !errors.Is(err, want) {
				t.Errorf("s: %v, want %v", err, want)
			}
			for _, id := range []string{"used", "live"} {
				if _, err := views.View(r, syncfixture.Space, id); err != nil {
					t.Errorf("%s: %v", id, err)
				}
			}
			return nil
		})
	}
	steps := func(f *Forgetting, at time.Duration, want int) {
		t.Helper()
		if got := forget(p, f, at); got != want {
			t.Errorf("after %v: %d sessions dealt with, want %d", at, got, want)
		}
	}
	steps(f, time.Second, 0)
	steps(f, 40*time.Minute, 0)
	p.Must("used", session.Move{To: "reopened"})
	f = start() // after weeks, perhaps
	steps(f, 10*time.Minute, 0)
	state(nil)
	steps(f, 25*time.Minute, 1)
	state(session.ErrSessionExpired)
	steps(f, 26*time.Minute, 0)
	steps(f, 80*time.Minute, 0)
	steps(f, 95*time.Minute, 1)
	state(session.ErrSessionErased)
	steps(f, 200*time.Minute, 0)
}

// TestForgettingIsRefused: whoever writes to a session after it was found to be due
// keeps it.
func TestForgettingIsRefused(t *testing.T) {
	t.Parallel()
	p := syncfixture.NewPeer(t, "core-1")
	p.Must("s", session.OpenSession{})
	p.Must("s", session.ExpireSession{})
	f := &Forgetting{After: time.Hour, Node: "core-1"}
	p.MustView(f.Start)
	forget(p, f, time.Second)
	var due []session.Over
	p.MustView(func(r session.Reader) (err error) {
		due, err = f.Due(r, 2*time.Hour)
		return err
	})
	if len(due) != 1 || !due[0].Expired {
		t.Fatalf("Due = %+v", due)
	}
	q := syncfixture.NewPeer(t, "edge-1")
	q.MustIngest(p.Frame(p.Feed(), 1, 1))
	q.Must("s", syncfixture.Say("still here"))
	p.MustIngest(q.Frame(q.Feed(), 1, 1))
	if _, err := p.Write(f.Forget(due[0])); !errors.Is(err, session.ErrVersionMoved) {
		t.Errorf("Forget of a session that is used: %v", err)
	}
}

// TestForgetDelays: core nodes take their turns apart from each other.
func TestForgetDelays(t *testing.T) {
	t.Parallel()
	seen := map[uint64]string{}
	for _, node := range []string{"core-1", "core-2", "core-3", "core-4", "core-5"} {
		f := Forgetting{After: 24 * time.Hour, Node: node}
		d := f.delay()
		if d >= uint64(forgetSpread.Milliseconds()) {
			t.Errorf("%s waits %d ms", node, d)
		}
		if other := seen[d]; other != "" {
			t.Errorf("%s and %s wait alike", node, other)
		}
		seen[d] = node
	}
}
