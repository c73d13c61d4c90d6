package uplink

import (
	"slices"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/completeness"
	"github.com/causeway-sync/causeway/internal/sync/guests"
	"github.com/causeway-sync/causeway/internal/sync/refill"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/vclock"
)

// availabilityHost is what [Availability] needs of its node.
type availabilityHost interface {
	keeper
	Now() protocol.Instant
	Wall() uint64
	After(d time.Duration, then func())
	View(read func(session.Reader) error) error
	Origin() vclock.Origin
}

// availabilityLoop is what [Availability] needs of the [Uplink].
type availabilityLoop interface {
	is(state) bool
	run()
	renew(why string)
}

// Availability knows which spaces and sessions are still on their way to the node. It holds a client's request until the
// data is here, and fetches the session of that request ahead of the rest of its space.
type Availability struct {
	host   availabilityHost
	loop   availabilityLoop
	cfg    *Config
	held   func(protocol.Feed) vclock.Seq // [protocol.Edge.Held]
	guests *guests.Carrier
	peers  *refill.Runner

	lack    lack
	fetcher *sessionFetcher // nil if no session is fetched ahead of its space
	waiting []*waitingRequest
	changed bool // something has happened that may end the wait of a request
}

// open prepares the fetching of sessions, if the node does that.
func (a *Availability) open() error {
	if a.cfg.Ahead == nil {
		return nil
	}
	a.fetcher = newSessionFetcher(a, a.cfg.Ahead)
	return a.host.View(func(r session.Reader) error { return a.lack.start(a.host.Now(), r) })
}

// start is called with the feeds that the store holds at the start.
func (a *Availability) start(held []protocol.FeedSeq) {
	if a.fetcher != nil {
		a.fetcher.start(held)
	}
	a.changed = true
}

func (a *Availability) tick() {
	if a.fetcher != nil {
		a.fetcher.tick()
		a.lack.keep(a.host)
	}
}

// feedsWillBeCut drops the sessions that were fetched ahead, because they may contain the ops that are removed.
func (a *Availability) feedsWillBeCut() {
	if a.fetcher != nil {
		a.fetcher.dropAll()
	}
}

// Behind reports whether a part of a space is still on its way from the core.
func (a *Availability) Behind(space string) bool {
	if a.fetcher == nil {
		return false
	}
	l, at := &a.lack, a.host.Now()
	return l.starts(at) || l.awaits(at) || l.of(space) || l.filling || !l.heard && l.part != 0
}

// BehindAnywhere reports whether [Availability.Behind] is true for any space, also for one of which no op has arrived yet.
func (a *Availability) BehindAnywhere() bool { return a.Behind("") || a.lack.anything() }

// StoreLacksOps reports whether ops are on their way to the store, which keeps an edge from being in sync. That can outlast
// [Availability.Behind], because a session that came ahead of its space also gets later ops early. Nothing fetches their files
// until they are stored.
func (a *Availability) StoreLacksOps() bool {
	return a.BehindAnywhere() || a.fetcher != nil && a.fetcher.set != nil
}

// MayHide reports whether a session of a space may be away; see [ahead.Set.Away].
func (a *Availability) MayHide(space string) bool { return a.fetcher != nil && a.fetcher.hides(space) }

// Complete reports that nothing is on its way. Until the next call of the loop, [Availability.Behind] and [Availability.MayHide] are
// false, and [Availability.Await] has nothing to do, for the spaces that the node always carries.
func (a *Availability) Complete() bool {
	if a.fetcher == nil {
		return true
	}
	for space := range a.fetcher.owed { // in any order: each for itself
		if a.takes(space) {
			return false
		}
	}
	return !a.loop.is(stateNew) && !a.BehindAnywhere() && a.fetcher.set == nil && len(a.fetcher.asking) == 0
}

// Wrote is called after a write to a space of which sessions are shown ahead, or were during the write. Then the
// client is answered.
func (a *Availability) Wrote(space string) {
	if f := a.fetcher; f != nil {
		f.owed[space] = true // the session may have been dropped while the write was under way
		f.moved(space)
	}
}

// observe is called after each step of the machine. guestsChanged says that a guest space has become current or stale.
func (a *Availability) observe(in protocol.EdgeInput, facts []protocol.Fact, guestsChanged bool) {
	if _, stored := in.(protocol.Persisted); stored || guestsChanged {
		a.changed = true
	}
	f := a.fetcher
	if f == nil {
		return
	}
	switch in := in.(type) {
	case protocol.Persisted:
		a.lack.persisted(a.host.Now(), in)
		f.moved(in.Space)
	case protocol.LinkUp:
		a.lack.linked, a.lack.asked = true, max(a.host.Now(), 1)
	case protocol.LinkDown:
		a.lack.core, a.lack.linked, a.lack.asked = "", false, 0
		f.forget()
	}
	for _, fact := range facts {
		switch fact := fact.(type) {
		case protocol.AttachGranted:
			if fact.Core != a.lack.core {
				f.forget()
				f.pause = 0
			}
			clear(f.later)
			clear(f.level)
			a.lack.granted(a.host.Now(), fact, a.held, a.lacksMuch)
			a.changed = true
		case protocol.PartAnswered:
			a.lack.answered(fact.Behind, fact.Unanswered, a.held, a.lacksMuch)
			a.changed = true
		case protocol.AttachFailed:
			if fact.Code != 0 {
				a.lack.asked = 0
			}
			a.lack.core = ""
			f.forget()
		case protocol.AttachmentLost:
			a.lack.core = ""
			f.forget()
		}
	}
}

// MayLack reports whether a session may be among what the node still has to fetch.
//
//   - A core node: while it is [refill.Runner.Refilling].
//   - An attached edge: while its region is being refilled. Also while the core has more of the space, unless the core has
//     just told what it has of the session.
//   - An edge that has nothing from the core yet: while it waits for the first answer to its attach.
//   - An edge that is cut off: only if the link broke while the edge was being refilled. Any such edge may lack a few
//     writes, and clients must be able to begin conversations there.
func (a *Availability) MayLack(space, id string) bool {
	f, l := a.fetcher, &a.lack
	switch {
	case f == nil:
		return a.peers.Refilling()
	case f.set.Of(space, id) != nil:
		return false
	case l.core == "":
		return l.refilled && (l.of(space) || l.filling || !l.heard) || l.bare && l.awaits(a.host.Now())
	}
	return l.filling || l.of(space) && !f.level[topic{space, id}]
}

// turnWithin is how long after the last progress in any space the other spaces count as waiting for their turn.
const turnWithin = time.Second

// CatchUp says how far an edge is from having what a core node has shown of a space.
func (a *Availability) CatchUp(space string) completeness.CatchUp {
	l := &a.lack
	c := completeness.CatchUp{Reached: l.linked}
	if l.core == "" || !a.takes(space) {
		return c
	}
	c.Busy = l.unanswered.From != "" || l.moved != 0 && a.host.Now() < l.moved.Later(turnWithin)
	for origin, goal := range l.spaces[space] { // in any order: a sum
		c.Lacks += uint64(goal - min(goal, a.held(protocol.Feed{Space: space, Origin: origin})))
	}
	if a.guests.Carries(space) {
		c.Level = a.guests.Standing(space).Current
	} else {
		_, unasked := slices.BinarySearch(l.unasked, space)
		c.Level = !l.of(space) && !unasked
	}
	return c
}
