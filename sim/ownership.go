package sim

import (
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/arbiter"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/vclock"
)

// owning is what an edge's process knows about settling who owns the space default, in which the executors claim.
type owning struct {
	attached bool
	settled  arbiter.Settled // the last outcome that tells anything
	settling bool            // a task settles the space
	due      bool            // the space is to be settled again
	reminded bool
	failures int // in a row
}

// ownsSpaces reports whether the node takes part in ownership. Only runs with executors need that.
func (n *node) ownsSpaces() bool { return n.core == nil && n.w.plan.ToolCalls > 0 }

// decidesCalls is [replica.Now].DecidesCalls.
func (n *node) decidesCalls(space string) bool {
	switch {
	case !n.ownsSpaces():
		return false
	case !n.owning.attached || n.waiting.breaker.Open():
		return true
	case n.owning.settled == arbiter.Unanswered:
		_, named := ownershipHost{n}.Keeps(space)
		return named && space == "default"
	}
	return n.owning.settled.Own() && space == "default"
}

// noticeAttachment settles the space after each attach.
func (n *node) noticeAttachment(f protocol.Fact) {
	switch f.(type) {
	case protocol.AttachGranted:
		n.owning.attached = true
		n.hearOfGrants()
	case protocol.AttachmentLost:
		n.owning.attached = false
	default:
	}
}

// handleReminder takes the question of another node that waits for this edge.
func (n *node) handleReminder(ask protocol.ClaimAsk) {
	if ask.Kind != protocol.AskCall || ask.Author == "" && !n.owning.settled.Own() {
		n.owning.reminded = true
		n.settleSpace()
	}
	if ask.Kind == protocol.AskCall {
		n.spawn(func() {
			if err := n.arbiterEdge().Consent(ask); err != nil {
				n.w.facts["consent_failed"]++
			}
		})
	}
}

// settleSpace has a task settle the space, and try again until that has worked.
func (n *node) settleSpace() {
	o := &n.owning
	o.due = true
	if !n.ownsSpaces() || o.settling {
		return
	}
	o.settling = true
	n.later(0, func() {
		n.spawn(func() {
			for o.due && o.attached {
				o.due = false
				settled, _ := n.arbiterEdge().Settle("default", o.reminded || o.settled == arbiter.Leaving) // an error leaves a step to do
				if settled == arbiter.Owned && o.settled != arbiter.Owned {
					n.w.facts["space_owned"]++
				}
				if settled != arbiter.Unanswered {
					o.settled = settled
				}
				if settled.Done() {
					o.failures = 0
					continue
				}
				if n.w.now < n.w.plan.Length {
					n.later(arbiter.RetryAfter(o.failures), n.settleSpace)
				}
				o.failures++
			}
			o.settling = false
		})
	})
}

func (n *node) arbiterEdge() arbiter.Edge { return arbiter.Edge{Host: ownershipHost{n}, Node: n.name} }

// ownershipHost implements [arbiter.EdgeHost].
type ownershipHost struct{ n *node }

func (h ownershipHost) View(read func(session.Reader) error) error { return h.n.view(read) }

func (h ownershipHost) Update(do func(session.Tx) error) error {
	return await(h.n.w, func(done func(error)) { h.n.author(intake, do, done) })
}

func (h ownershipHost) Wall() uint64 { return h.n.now().Wall }

func (h ownershipHost) Keeps(space string) (keeps, named bool) {
	right := h.n.w.grants.rights[h.n.name]
	keeps = h.n.serves(space) && right < closed
	return keeps, keeps && right != anySpace
}

func (h ownershipHost) Behind(space string) bool { return h.n.half.loop.Availability.Behind(space) }

func (h ownershipHost) AwaitAck(space string, version vclock.Vector) bool {
	return h.n.acks.HoldsAll(h.n.name, space, version) || h.n.awaitAck(space, version)
}

func (h ownershipHost) AskClaim(ask protocol.ClaimAsk) *protocol.ClaimTold { return h.n.askClaim(ask) }

func (h ownershipHost) Pause(d time.Duration) { writeHost{node: h.n}.Pause(d) }
