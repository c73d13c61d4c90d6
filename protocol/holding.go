package protocol

import (
	"slices"
	"strings"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/vclock"
)

// This file keeps what each node has confirmed of each space, so that a writer can ask whether a write has arrived there.
// Sent is not stored: an op counts when the node has listed it in its attach, or has credited its delivery.

// Holding is what the core half knows of one node's copy of a space.
type Holding struct {
	Node     string
	Attached bool
	Heard    Instant       // when the node spoke last
	Origin   vclock.Origin // the node has all ops of this origin, because it writes them
	// Confirmed has the ops that the node has stored, and Sent also those that were on their way.
	Confirmed, Sent vclock.Vector
	// Baseline, unless it is zero, has the feeds that both vectors lack.
	Baseline session.CheckpointID
}

// sentPart is what a node holds of a space once it has credited a delivery.
type sentPart struct {
	line    *line
	reached vclock.Vector
}

// confirmedPart is what a node is known to hold of a space while deliveries of that space are in flight.
type confirmedPart struct {
	inFlight int
	held     vclock.Vector
	baseline session.CheckpointID
}

// noteSent is called for a delivery. before is its line as it was before the read.
func (a *attachment) noteSent(l *line, before line) {
	if l.confirmed == nil {
		l.confirmed = &confirmedPart{held: before.reached, baseline: before.baseline}
	}
	l.confirmed.inFlight++
	a.sent = append(a.sent, sentPart{l, l.reached})
}

// noteStored is called after a credit.
func (a *attachment) noteStored() {
	credited := len(a.sent) - a.deliveries.InFlight()
	for _, part := range a.sent[:credited] {
		l := part.line
		*l.confirmed = confirmedPart{inFlight: l.confirmed.inFlight - 1, held: part.reached}
		if l.confirmed.inFlight == 0 {
			l.confirmed = nil
		}
	}
	a.sent = slices.Delete(a.sent, 0, credited)
}

// Holdings lists by name the nodes whose present or last attachment has taken a space. It changes nothing.
func (c *Core) Holdings(space string) (list []Holding) {
	add := func(a *attachment, attached bool) {
		l := a.lines[space]
		if l == nil {
			return
		}
		h := Holding{Node: a.node, Attached: attached, Heard: a.lastHeard, Origin: a.origin, Confirmed: l.reached, Sent: l.reached, Baseline: l.baseline}
		if l.confirmed != nil {
			h.Confirmed, h.Baseline = l.confirmed.held, l.confirmed.baseline
		}
		list = append(list, h)
	}
	for _, a := range c.takers(space) {
		add(a, true)
	}
	for _, a := range c.departed { // in any order: the list is sorted below
		add(a, false)
	}
	slices.SortFunc(list, func(a, b Holding) int { return strings.Compare(a.Node, b.Node) })
	return list
}
