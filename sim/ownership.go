package sim

import (
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/arbiter"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/vclock"
)

// owning is what an edge's process knows about settling who owns the space default, in which the executors claim.
type owning struct {
	attached bool
	wrote    bool // the core has been told, or will be
	settling bool // a task settles the space
	due      bool // the space is to be settled again
	reminded bool
	failures int // in a row
}

// ownsSpaces reports whether the node takes part in ownership. Only runs with executors need that.
func (n *node) ownsSpaces() bool { return n.core == nil && n.w.plan.ToolCalls > 0 }

// noticeAttachment settles the space after each attach.
func (n *node) noticeAttachment(f protocol.Fact) {
	switch f.(type) {
	case protocol.AttachGranted:
		n.owning.attached = true
		n.settleSpace()
	case protocol.AttachmentLost:
		n.owning.attached = false
	default:
	}
}

// noteWrite settles the space after the first write there.
func (n *node) noteWrite(space string) {
	if space == "default" && !n.owning.wrote {
		n.owning.wrote = true
		n.settleSpace()
	}
}

// handleReminder takes the question of another node that waits for this edge.
func (n *node) handleReminder(ask protocol.ClaimAsk) {
	if ask.Kind != protocol.AskCall {
		n.owning.reminded = true
		n.settleSpace()
		return
	}
	n.spawn(func() {
		if err := n.arbiterEdge().Consent(ask); err != nil {
			n.w.facts["consent_failed"]++
		}
	})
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
				settled, err := n.arbiterEdge().Settle("default", o.wrote, o.reminded)
				if settled && err == nil {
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

func (h ownershipHost) Keeps(space string) (keeps, named bool) { return h.n.serves(space), false }

func (h ownershipHost) Behind(space string) bool { return h.n.half.loop.Availability.Behind(space) }

func (h ownershipHost) AwaitAck(space string, version vclock.Vector) bool {
	return h.n.acks.HoldsAll(h.n.name, space, version) || h.n.awaitAck(space, version)
}

func (h ownershipHost) AskClaim(ask protocol.ClaimAsk) *protocol.ClaimTold { return h.n.askClaim(ask) }
