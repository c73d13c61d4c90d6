package loop

import (
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/protocol"
)

// turn has the machine go elsewhere, or carry other spaces, if it is time to; false if
// nothing changes.
func (u *Uplink) turn() bool {
	at, before := u.host.Now(), len(u.inputs)
	if u.refill != nil {
		var move *protocol.LinkUp
		if move, u.visit = u.refill.Turn(at); move != nil {
			u.inputs = append(u.inputs, *move)
		}
		u.host.Filling(u.refill.Incomplete(at))
	}
	if u.guests != nil {
		var carry *protocol.Carry
		if carry, u.carry = u.guests.Turn(at); carry != nil {
			u.inputs = append(u.inputs, *carry)
		}
	}
	u.turnNear()
	return len(u.inputs) > before
}

// Meet says who the other core nodes are.
func (u *Uplink) Meet(peers []string) {
	if u.refill != nil {
		u.refill.Meet(u.host.Now(), peers)
		u.run()
	}
}

// CaughtUp says that the streams were read to where they ended at the start.
func (u *Uplink) CaughtUp() {
	if u.refill != nil {
		u.refill.CaughtUp(u.host.Now())
		u.run()
	}
}

// Doubt says that this node may lack what its peers hold.
func (u *Uplink) Doubt() {
	if u.refill != nil {
		u.refill.Doubt(u.host.Now())
		u.run()
	}
}

// Admits reports whether a node's attach may be granted; see [Refill.Admits].
func (u *Uplink) Admits(node string) bool { return u.refill == nil || u.refill.Admits(node) }

// Settled reports whether other core nodes were asked since the start.
func (u *Uplink) Settled() bool { return u.refill != nil && u.refill.Settled() }

// Refilled is [Refill.Refilled].
func (u *Uplink) Refilled() bool { return u.refill != nil && u.refill.Refilled() }

// tellRefill says what the machine was told and what it noticed.
func (u *Uplink) tellRefill(in protocol.EdgeInput, facts []protocol.Fact) {
	if u.refill == nil {
		return
	}
	u.refill.Told(u.host.Now(), in)
	for _, f := range facts {
		u.refill.Note(u.host.Now(), f)
	}
}

// startGuests begins with the guests that an earlier run had.
func (u *Uplink) startGuests() error {
	var kept []GuestRecord
	err := u.host.View(func(r session.Reader) (err error) {
		kept, err = GuestsKept(r)
		return err
	})
	u.guests = newGuests(u.host.Now(), u.cfg.Machine.Node, u.cfg.Settings.GuestIdle, u.cfg.Machine.Spaces, kept, u.cfg.Settings.Limits)
	return err
}

// TakesGuests reports whether spaces are carried beside those of the configuration.
func (u *Uplink) TakesGuests() bool { return u.guests != nil }

// Carries reports whether a space is carried for a guest.
func (u *Uplink) Carries(space string) bool { return u.guests != nil && u.guests.Carries(space) }

// Enter has a space carried until [Uplink.Leave], and for a while after that; see [Guests].
func (u *Uplink) Enter(space string) error {
	var before uint64
	if !u.guests.Carries(space) {
		err := u.host.ViewAround(func(r session.Reader) (damage, err error) {
			before, damage, err = GuestSeen(r, space)
			return damage, err
		})
		if err != nil {
			return err
		}
	}
	if err := u.guests.Enter(u.host.Now(), space, min(before, u.host.Wall())); err != nil {
		return err
	}
	u.run()
	return nil
}

// Leave ends what Enter began.
func (u *Uplink) Leave(space string) {
	u.guests.Leave(u.host.Now(), space)
	u.run()
}

// Standing is how far a guest has come.
func (u *Uplink) Standing(space string) Standing {
	return u.guests.Standing(u.host.Now(), u.host.Wall(), space)
}

// tellGuests says what the machine was told and what it noticed.
func (u *Uplink) tellGuests(in protocol.EdgeInput, out *protocol.EdgeOutput) {
	if u.guests == nil {
		return
	}
	at := u.host.Now()
	news := u.guests.Told(at, in)
	for _, r := range out.Released {
		u.guests.Released(r)
	}
	for _, f := range out.Facts {
		news = u.guests.Note(at, f) || news
	}
	u.stirred = u.stirred || news
}

// keepGuests writes down who is here. Losing that costs no more than a new fetch.
func (u *Uplink) keepGuests() {
	if u.guests == nil {
		return
	}
	if list := u.guests.Take(u.host.Now(), u.host.Wall()); len(list) > 0 {
		u.host.Keep("guest spaces", func(tx session.Tx) error { return KeepGuests(tx, list) })
	}
}
