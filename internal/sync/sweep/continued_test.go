package sweep

import (
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/oldclear"
	"github.com/causeway-sync/causeway/internal/testing/syncfixture"
	"github.com/causeway-sync/causeway/protocol"
)

// interruptedCore is a core node at which frames arrive just before the next commit of a sweep.
type interruptedCore struct {
	*sweeper
	peer     *syncfixture.Peer
	arriving []*protocol.Frame
}

func (c *interruptedCore) View(read func(session.Reader) error) error {
	c.peer.MustView(read)
	return nil
}

func (c *interruptedCore) Update(do func(session.Tx) error) error {
	c.peer.MustIngest(c.arriving...)
	c.arriving = nil
	c.peer.MustUpdate(do)
	return nil
}

func (c *interruptedCore) WriteInReserve(cmd session.Command) error {
	_, err := c.peer.Write(cmd)
	return err
}

func TestErasureCoversAClearingThatArrivesDuringThePurge(t *testing.T) {
	t.Parallel()
	for name, ops := range map[string]int{"with the next session": 100, "before the next session": 1} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			core, shop := syncfixture.NewPeer(t, "core-1"), syncfixture.NewPeer(t, "shop")
			core.Must("ann", session.OpenSession{})
			shop.TakeAll(core)
			core.Must("ann", session.EraseSession{Earlier: true})
			shop.MustUpdate(func(tx session.Tx) error {
				_, err := shop.Rep.WriteWith(oldclear.Run, tx, shop.Moment(), session.Command{Space: syncfixture.Space, Session: "ann", Do: session.ClearSession{}})
				return err
			})
			next := session.NextSession("ann")
			shop.Must(next, syncfixture.Say("a summary of the erased conversation"))

			h := &interruptedCore{sweeper: &sweeper{held: true}, peer: core, arriving: []*protocol.Frame{shop.Frame(shop.Feed(), 1, ops)}}
			s := Sweep{Host: h, Node: "core-1", Erases: true}
			s.purgeErased()
			core.TakeAll(shop)
			for range 2 { // one sweep erases the next session, and one purges both sessions
				s.purgeErased()
			}
			if keys, _ := core.RecordsWith("a summary"); len(keys) > 0 || h.later > 0 {
				t.Errorf("after %d errors, the summary is still in %q", h.later, keys)
			}
		})
	}
}
