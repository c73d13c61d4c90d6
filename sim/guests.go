package sim

import (
	"errors"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/internal/refusal"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/guests"
	"github.com/causeway-sync/causeway/internal/sync/uplink"
	"github.com/causeway-sync/causeway/protocol/limits"
	"github.com/causeway-sync/causeway/sim/plan"
)

// visit has a request served when its space or session is here, or cannot be had.
func (n *node) visit(c *plan.Call, serve func(stale bool, err error)) {
	u := n.half.loop
	id, begun := session.SessionOf(session.NameOf(c.Session)), n.w.now
	guest, whole := !n.configured(c.Space) && u.Guests != nil, false
	if guest && !u.Guests.Carries(c.Space) {
		n.w.facts["guest_taken"]++
		whole = n.w.shownByAll(c.Space, c.Session)
	}
	if c.Kind == plan.CallChanges {
		id = ""
	}
	if !guest && u.Availability.Complete() {
		serve(false, nil)
		return
	}
	var leave func()
	served := false
	leave = u.Availability.Await(uplink.Request{Space: c.Space, Session: id, Guest: guest, Serve: func(seen uint64, err error) {
		switch {
		case errors.Is(err, guests.ErrManyGuests):
			n.checkNoRoom(err)
		case errors.Is(err, refusal.ErrSpaceAway):
			n.w.facts["guest_turned_away"]++
		case seen != 0:
			n.w.facts["guest_served_offline"]++
		case whole && err == nil && u.Guests.Standing(c.Space).Current:
			n.checkWhole(c, begun)
		}
		serve(seen != 0, err)
		served = true
		if leave != nil {
			leave()
		}
	}})
	if served {
		leave()
	}
}

// checkNoRoom is an oracle: a guest is refused for lack of room only by an edge that carries as many as it may.
func (n *node) checkNoRoom(refused error) {
	n.w.judged["there is room for guests"]++
	carried := 0
	for _, space := range n.w.spaces() {
		if n.half.loop.Guests.Carries(space) {
			carried++
		}
	}
	if carried < n.w.limits.Of(limits.Guests, guests.MaxGuests) {
		n.w.problem("there is room for guests", n.lane, "%d are carried: %v", carried, refused)
	}
}

// checkWhole is an oracle: a space that was fetched just now has what all core nodes
// showed before.
func (n *node) checkWhole(c *plan.Call, begun time.Duration) {
	at := topic{c.Space, c.Session}
	harmed := func(o *node) bool { return o.exceptHarmed("what is fetched is whole", at) }
	n.look(func(r session.Reader) error {
		n.w.judged["what is fetched is whole"]++
		v, err := session.Vector(n.half.ahead.Over(r), c.Space, c.Session)
		if err == nil && v.IsEmpty() && !harmed(n) && !slices.ContainsFunc(n.w.cores, harmed) {
			n.w.problem("what is fetched is whole", n.lane, "%s of %s is not there, and every core node showed it at %v",
				c.Session, c.Space, begun)
		}
		return err
	})
}

// shownByAll reports whether every core node shows a session.
func (w *world) shownByAll(space, id string) bool {
	return !slices.ContainsFunc(w.cores, func(c *node) bool { return !c.hasSession(space, id) })
}
