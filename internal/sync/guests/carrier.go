package guests

import (
	"maps"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/storeread"
	"github.com/causeway-sync/causeway/internal/sync/syncconfig"
	"github.com/causeway-sync/causeway/protocol"
)

// Host is what a [Carrier] needs of its node.
type Host interface {
	Now() protocol.Instant
	Wall() uint64
	View(read func(session.Reader) error) error
	ViewAround(read func(session.Reader) (damage, err error)) error
	Keep(what string, do func(session.Tx) error)
}

// Carrier connects [Guests] to the clock, the store and the uplink of an edge.
//
// A nil Carrier stands for a node that takes no guests. Only Turn, Carries, Observe, Tick and Spaces may be called on it.
type Carrier struct {
	host   Host
	guests *Guests
	run    func()
}

// NewCarrier loads the guests of the last run. run steps the uplink, which then calls [Carrier.Turn].
func NewCarrier(host Host, m *protocol.EdgeConfig, s syncconfig.Settings, run func()) (*Carrier, error) {
	kept, err := storeread.Value(host.View, GuestsKept)
	return &Carrier{host: host, run: run, guests: NewGuests(host.Now(), host.Wall(), m.Node, s.GuestIdle, m.Spaces, kept, s.Limits)}, err
}

// Turn is [Guests.Turn].
func (c *Carrier) Turn(at protocol.Instant) (*protocol.Carry, protocol.Instant) {
	if c == nil {
		return nil, 0
	}
	return c.guests.Turn(at)
}

// Carries reports whether a space is carried for a guest.
func (c *Carrier) Carries(space string) bool { return c != nil && c.guests.Carries(space) }

// Enter has a space carried until [Carrier.Leave], and for a while after that; see [Guests].
func (c *Carrier) Enter(space string) error {
	var before uint64
	begins := !c.guests.Carries(space)
	if begins {
		err := c.host.ViewAround(func(r session.Reader) (damage, err error) {
			before, damage, err = GuestSeen(r, space)
			return damage, err
		})
		if err != nil {
			return err
		}
	}
	if err := c.guests.Enter(c.host.Now(), space, min(before, c.host.Wall())); err != nil {
		return err
	}
	if begins { // a copy without a record would be taken for that of an earlier configuration, and would stay
		c.Tick()
	}
	c.run()
	return nil
}

// Join is [Guests.Join].
func (c *Carrier) Join(space string) bool { return c.guests.Join(space) }

// Part is [Guests.Part].
func (c *Carrier) Part(space string) {
	c.guests.Part(space)
	c.run()
}

// End is [Guests.End]. It returns the records that the caller stores with [KeepGuests], so that the end outlasts a power cut.
func (c *Carrier) End(space string) []GuestRecord {
	c.guests.End(space)
	c.run()
	return c.guests.Take(c.host.Now(), c.host.Wall())
}

// EndUnlessCarried has a stored copy count as that of an ended visit, unless a visit is going on.
func (c *Carrier) EndUnlessCarried(space string) {
	if c.guests.list[space] == nil && c.guests.left[space] == nil {
		c.guests.End(space)
	}
}

// InUse is [Guests.InUse].
func (c *Carrier) InUse(space string) bool { return c.guests.InUse(space) }

// Leave ends what Enter began.
func (c *Carrier) Leave(space string) {
	c.guests.Leave(c.host.Now(), space)
	c.run()
}

// Standing says how current the copy of a guest space is.
func (c *Carrier) Standing(space string) Standing {
	return c.guests.Standing(c.host.Now(), c.host.Wall(), space)
}

// Observe is called after each step of the sync machine. It reports whether a guest has become current or stale.
func (c *Carrier) Observe(in protocol.EdgeInput, out *protocol.EdgeOutput) bool {
	if c == nil {
		return false
	}
	at := c.host.Now()
	news := c.guests.Told(at, in)
	for _, r := range out.Released {
		c.guests.Released(r)
	}
	for _, f := range out.Facts {
		news = c.guests.Note(at, f) || news
	}
	if news { // after a power cut, a copy whose record says that it was never current is not served offline
		c.Tick()
	}
	return news
}

// Tick stores which spaces are guests.
func (c *Carrier) Tick() {
	if c == nil {
		return
	}
	if list := c.guests.Take(c.host.Now(), c.host.Wall()); len(list) > 0 {
		c.host.Keep("guest spaces", func(tx session.Tx) error { return KeepGuests(tx, list) })
	}
}

// Refresh has an edge carry spaces that it has released until its copies are current, so that erasures reach them. It
// returns the spaces for which there is no room yet. An edge that is not attached takes none.
func (c *Carrier) Refresh(released []GuestRecord) (left []GuestRecord) {
	left = c.guests.refresh(c.host.Now(), released)
	c.run()
	return left
}

// Spaces lists the spaces that are carried for guests, by name.
func (c *Carrier) Spaces() []string {
	if c == nil {
		return nil
	}
	return slices.Sorted(maps.Keys(c.guests.list))
}
