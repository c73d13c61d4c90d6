package protocol

import "github.com/causeway-sync/causeway/vclock"

// Brought says that a neighbour, and not the core, gave us ops of another node's
// feed, from From on: the core may lack them. The Persisted that tells of them
// comes before.
type Brought struct {
	Feed
	From vclock.Seq
}

func (Brought) isEdgeInput() {}

// brought has a feed go up as far as the stream lacks it. Others may carry the same
// ops, so a random pause comes first, and then a look at what the stream has.
func (e *Edge) brought(at Instant, in Brought) {
	f := e.load(in.Feed)
	if f == nil || f.own || f.halted || in.From == 0 || in.From > f.head.Seq {
		return
	}
	e.touch(f)
	f.next, f.goal = min(f.next, in.From), f.head.Seq
	f.carried(at)
	if f.phase == idle {
		f.expected = false
		if f.hold <= at { // else it has a pause already, or steady work would put it off for ever
			f.hold = at.Later(e.spread())
		}
	}
}

// carried has the core stores asked for a feed of another node until one of them holds
// what we have of it. It is not enough that the stream has it: a stream may lose its last
// messages before they are read, and the author may be gone for good.
func (f *upFeed) carried(at Instant) {
	f.carry, f.moved = f.head.Seq, at
}

// rest resets where a feed of another node begins to go up, if nothing of it has to: the
// next time only what is asked for goes.
func (f *upFeed) rest() {
	if !f.own && f.carry == 0 && f.phase == idle && !f.pending() {
		f.next = f.head.Seq + 1
	}
}

// carriedPatience is how many times longer than an author a node that carries a feed waits
// for the stores before it sends again: they must not race each other.
const carriedPatience = 4

// arrived takes into account how far a core store holds a feed that we carry, or released ops that a store lacked.
func (e *Edge) arrived(at Instant, f *upFeed, seq vclock.Seq, out *EdgeOutput) {
	switch {
	case seq >= f.carry:
		f.carry, f.stall = 0, 0
	case f.waiting() && at >= f.moved.Later(carriedPatience*e.stallAfter(f)):
		f.moved, f.stall = at, f.stall+1
		e.resend(at, f, seq+1, "stalled", out)
	}
}
