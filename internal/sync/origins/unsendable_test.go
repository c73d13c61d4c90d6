package origins_test

import (
	"errors"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/internal/sync/origins"
	"github.com/causeway-sync/causeway/internal/testing/syncfixture"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

func TestOnlyUnsentExpiriesOfTheSweepAreDropped(t *testing.T) {
	t.Parallel()
	say := session.Command{Session: "kept", Do: syncfixture.Say("hello")}
	sweeps := session.Command{Session: "offer", Actor: "till-1", Do: session.ExpireSession{}}
	for name, c := range map[string]struct {
		written  []session.Command
		released vclock.Seq
		want     vclock.Seq // the head of the feed afterwards
	}{
		"an expiry":                          {[]session.Command{sweeps}, 0, 0},
		"an expiry after a write that left":  {[]session.Command{say, sweeps}, 1, 1},
		"an expiry that left":                {[]session.Command{sweeps}, 1, 1},
		"an expiry after an unsent write":    {[]session.Command{say, sweeps}, 0, 2},
		"an expiry before an unsent write":   {[]session.Command{sweeps, say}, 0, 2},
		"the expiry that a client asked for": {[]session.Command{{Session: "offer", Actor: "ann", Do: session.ExpireSession{}}}, 0, 1},
	} {
		hub, till := syncfixture.NewPeer(t, "core-1"), syncfixture.NewPeer(t, "till-1")
		hub.Must("offer", session.OpenSession{})
		hub.Must("kept", session.OpenSession{})
		till.TakeAll(hub)
		for _, cmd := range c.written {
			cmd.Space = syncfixture.Space
			if _, err := till.Write(cmd); err != nil {
				t.Fatal(err)
			}
		}
		feed := till.Feed()
		till.MustUpdate(func(tx session.Tx) error { return replica.KeepReleased(tx, feed, c.released) })
		till.MustUpdate(func(tx session.Tx) error {
			_, err := origins.DropExpiries(tx, till.Rep, till.ID, syncfixture.Space)
			return err
		})
		dropped := int(c.want) < len(c.written)
		if got := till.Head(feed).Seq; got != c.want || dropped == (till.Feed() == feed) {
			t.Errorf("%s: the feed ends at %d, and the node writes as %s; want %d, and a new origin: %v", name, got, till.Feed().Origin, c.want, dropped)
		}
		till.MustView(func(r session.Reader) error {
			if _, err := views.View(r, syncfixture.Space, "offer"); errors.Is(err, session.ErrSessionExpired) == dropped {
				t.Errorf("%s: reading the session gives %v, want it to be expired: %v", name, err, !dropped)
			}
			return nil
		})
	}
}
