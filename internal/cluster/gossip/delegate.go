package gossip

import (
	"errors"
	"fmt"
	"log/slog"
	"time"

	"github.com/hashicorp/memberlist"

	"github.com/causeway-sync/causeway/protocol/peers"
)

// delegate is what memberlist calls. It holds its own locks meanwhile, so nothing
// here calls it back, and nothing waits.
type delegate struct{ r *Ring }

var errOtherRing = errors.New("gossip: of another ring")

// NodeMeta gives the own card; its size was checked when the ring was opened.
func (e delegate) NodeMeta(limit int) []byte {
	e.r.mu.Lock()
	defer e.r.mu.Unlock()
	card := e.r.book.Self().Append(nil)
	if len(card) > limit {
		return nil
	}
	return card
}

// NotifyMsg and GetBroadcasts are for messages of our own: there are none.
func (delegate) NotifyMsg([]byte) {}

// GetBroadcasts implements memberlist's Delegate.
func (delegate) GetBroadcasts(int, int) [][]byte { return nil }

// LocalState is what the other side of a call is told beside the ring's members. memberlist does not say
// who that is, nor who called: who calls during a call of this node hears the rest in its next call.
func (e delegate) LocalState(bool) []byte {
	e.r.mu.Lock()
	defer e.r.mu.Unlock()
	if e.r.calling {
		return e.r.book.TellCalled(time.Now())
	}
	return e.r.book.Tell(time.Now())
}

// MergeRemoteState takes what the other side told.
func (e delegate) MergeRemoteState(data []byte, _ bool) {
	e.r.mu.Lock()
	outdone, err := e.r.book.Told(time.Now(), data)
	e.r.announce = e.r.announce || outdone
	e.r.mu.Unlock()
	if err != nil {
		e.r.log.Debug("gossip: news not read", slog.Any("error", err))
	}
	e.r.wake.Ring()
}

// NotifyMerge refuses a call that comes from another cluster, or went there, as
// a whole: what is said about its members could be taken for ours.
func (e delegate) NotifyMerge(nodes []*memberlist.Node) error {
	e.r.mu.Lock()
	defer e.r.mu.Unlock()
	for _, n := range nodes {
		if n.State != memberlist.StateAlive {
			continue
		}
		c, err := readCard(n)
		if err == nil {
			err = c.Admit(e.r.book.Self())
		}
		if errors.Is(err, peers.ErrForeign) {
			return e.r.book.Refuse(err)
		}
	}
	return nil
}

// NotifyAlive hears every card that comes along, and lets only those into the
// ring who belong there.
func (e delegate) NotifyAlive(n *memberlist.Node) error {
	e.r.mu.Lock()
	defer e.r.mu.Unlock()
	c, err := readCard(n)
	if err != nil {
		return e.r.book.Refuse(err)
	}
	now := time.Now()
	outdone, err := e.r.book.Hear(now, now, c)
	e.r.announce = e.r.announce || outdone
	if err == nil && !c.SameRing(e.r.book.Self()) && c.Node != e.r.book.Self().Node {
		err = errOtherRing
	}
	e.r.wake.Ring()
	return err
}

func readCard(n *memberlist.Node) (peers.Card, error) {
	c, err := peers.DecodeCard(n.Meta)
	if err == nil && c.Node != n.Name {
		err = fmt.Errorf("%w: %s calls itself %s", peers.ErrMalformed, n.Name, c.Node)
	}
	return c, err
}

// NotifyJoin implements memberlist's EventDelegate.
func (e delegate) NotifyJoin(n *memberlist.Node) {
	e.r.mu.Lock()
	e.r.book.Joined(time.Now(), n.Name)
	e.r.mu.Unlock()
	e.r.wake.Ring()
}

// NotifyLeave implements memberlist's EventDelegate.
func (e delegate) NotifyLeave(n *memberlist.Node) {
	e.r.mu.Lock()
	e.r.book.Lost(time.Now(), n.Name)
	delete(e.r.trips, n.Name)
	e.r.mu.Unlock()
	e.r.wake.Ring()
}

// NotifyUpdate has nothing to add: NotifyAlive heard the card.
func (delegate) NotifyUpdate(*memberlist.Node) {}

// NotifyConflict is called when a node of a name known to be alive comes from
// another address: it was started anew there, or there are two.
func (e delegate) NotifyConflict(known, other *memberlist.Node) {
	e.r.log.Warn("gossip: a node came back at another address, or two nodes have one name",
		slog.String("node", known.Name), slog.String("known", known.Address()), slog.String("other", other.Address()))
}

// AckPayload implements memberlist's PingDelegate.
func (delegate) AckPayload() []byte { return nil }

// NotifyPingComplete notes the round trip to a member of the ring.
func (e delegate) NotifyPingComplete(n *memberlist.Node, trip time.Duration, _ []byte) {
	e.r.mu.Lock()
	defer e.r.mu.Unlock()
	e.r.trips[n.Name] = trip
}
