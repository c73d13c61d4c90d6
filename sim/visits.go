package sim

import (
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/guests"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/vclock"
)

// startEndingVisits starts the task that deletes the copies of ended visits, and returns the function that wakes the task.
func (n *node) startEndingVisits() (wake func()) {
	if n.plan.Guests == 0 {
		return func() {}
	}
	var waiting func() // nil while the task works
	n.spawn(func() {
		for departure := (guests.Departure{Host: departureHost{n}}); ; {
			awaitDone(n.w, func(done func()) { waiting = done })
			waiting = nil
			if space, err := departure.Next(); err != nil {
				n.w.facts["visit_ends_later"]++
			} else if space != "" {
				n.w.facts["visit_ended"]++
			}
		}
	})
	return func() {
		if waiting != nil && n.half.loop != nil && n.half.loop.Guests != nil {
			waiting()
		}
	}
}

// departureHost implements [guests.DepartureHost]. Its blocking methods may be called only in a [task].
type departureHost struct{ n *node }

func (h departureHost) View(read func(session.Reader) error) error { return h.n.view(read) }

func (h departureHost) WithCarrier(space string, do func(*guests.Carrier, bool)) {
	u := h.n.half.loop
	do(u.Guests, space != "" && !h.n.configured(space) && h.n.serves(space) && u.Settled(space))
}

func (h departureHost) Stored(space string, op vclock.Dot) bool {
	return h.n.outOfBacklog(protocol.Feed{Space: space, Origin: op.Origin}) >= op.Seq
}

func (h departureHost) HandOverCalls(space string) (bool, error) {
	return h.n.arbiterEdge().EndVisit(space)
}

func (h departureHost) FilesSent(space string) (bool, error) {
	return !slices.ContainsFunc(h.n.files.disk, func(s *storedFile) bool { return s.Space == space && s.waits }), nil
}

func (h departureHost) Delete(space string, check func(session.Reader) error) error {
	n := h.n
	n.files.disk = slices.DeleteFunc(n.files.disk, func(s *storedFile) bool { return s.Space == space })
	return await(n.w, func(done func(error)) { n.half.loop.DeleteSpace(space, check, done) })
}
