package arbiter

import (
	"fmt"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/protocol"
)

// slotTries is how often an arbiter tries to take a slot that others take at the same time.
const slotTries = 4

// Host does the work of an [Arbiter]. Its methods may call then at once.
type Host interface {
	View(read func(session.Reader) error) error
	// Ready reports whether the store is up to date with the streams.
	Ready() bool
	// Wall is the time in milliseconds since 1970.
	Wall() uint64
	// Barred reports whether an edge is known to have lost the right to write a space, and the store has what it had sent.
	Barred(edge, space string) bool
	// Certified reports whether the core knows a certificate of an edge.
	Certified(edge string) bool
	// Writers returns up to two edges whose certificates let them write a space by name.
	Writers(space string) []string
	// State keeps a [Statement] where backups, other regions and a core with new streams find it.
	State(space string, turn uint64, statement []byte, then func(error))
	// Stated returns the statement with the highest turn, or nil.
	Stated(space string) ([]byte, error)
	// Remind passes a question on to an edge of this region, without a promise.
	Remind(edge string, ask protocol.ClaimAsk)
	// Slot reads the message in a slot, with its number in the stream. An empty slot has nil and zero.
	Slot(subject string, then func(held []byte, seq uint64, err error))
	// TakeSlot puts a message into a slot if the slot's last message has the number expect. took is also false if the
	// outcome is not known.
	TakeSlot(subject string, data []byte, expect uint64, then func(took bool))
	// EachSlot visits the slots that the claim stream has now.
	EachSlot(visit func(subject string, held []byte), then func(error))
}

// Arbiter decides at a core node which executor may run a tool call.
//
// A node whose client claims a call asks all core nodes (see [writes.Write]), and takes the first answer. Each core node looks
// into its store first, because slots are not kept for ever and claims made during a cut have none. Then it tries to put
// the claim into the call's slot in the claim stream, where only the first claim succeeds.
type Arbiter struct {
	Host Host
	Node string
}

// Decide decides a claim. The answer is nil if this node cannot decide:
// another core node may be able to, or the asking node goes on without the core.
func (a Arbiter) Decide(ask protocol.ClaimAsk, then func(*protocol.ClaimTold, error)) {
	if ask.Remind != "" {
		a.Host.Remind(ask.Remind, ask)
	}
	if ask.Remind != "" || !a.Host.Ready() {
		then(nil, nil)
		return
	}
	a.decide(ask, func(told *protocol.ClaimTold, err error) {
		if err != nil {
			then(nil, err)
			return
		}
		told.Core = a.Node
		then(told, nil)
	})
}

func (a Arbiter) decide(ask protocol.ClaimAsk, then func(*protocol.ClaimTold, error)) {
	switch ask.Kind {
	case protocol.AskForSpace, protocol.AskAsWriter, protocol.AskGiveUp, protocol.AskHandOver:
		a.settleSpace(ask, then)
	case protocol.AskEndVisit:
		a.noteEndOfVisit(ask, then)
	case protocol.AskConsent:
		a.storeConsent(ask, then)
	case protocol.AskLock:
		a.decideLock(ask, then)
	case protocol.AskCall:
		a.decideCall(ask, then)
	}
}

func (a Arbiter) decideCall(ask protocol.ClaimAsk, then func(*protocol.ClaimTold, error)) {
	a.lookUp(ask, then, func(over string) {
		if !ask.Strict {
			a.take(ask, over, slotTries, then)
			return
		}
		a.grantWithConsent(ask, then, func(_ string, then func(*protocol.ClaimTold, error)) { // the claims of a former owner may have arrived meanwhile
			a.lookUp(ask, then, func(over string) { a.take(ask, over, slotTries, then) })
		})
	})
}

// lookUp calls then if the store decides a claim, and else proceed; see [JudgeClaim].
func (a Arbiter) lookUp(ask protocol.ClaimAsk, then func(*protocol.ClaimTold, error), proceed func(over string)) {
	var told *protocol.ClaimTold
	over := ""
	err := a.Host.View(func(r session.Reader) (err error) {
		told, over, err = JudgeClaim(r, ask)
		return err
	})
	if told != nil || err != nil {
		then(told, err)
		return
	}
	proceed(over)
}

// take tries to take the slot of a call. over is the executor whose claim is to be taken over, if the store has that claim.
func (a Arbiter) take(ask protocol.ClaimAsk, over string, tries int, then func(*protocol.ClaimTold, error)) {
	subject := ClaimSlot(ask)
	claim, err := protocol.AppendMessage(nil, ask)
	if err == nil && tries == 0 {
		err = fmt.Errorf("slot %s is taken again and again", subject)
	}
	if err != nil {
		then(nil, err)
		return
	}
	a.Host.Slot(subject, func(data []byte, seq uint64, err error) {
		var held *protocol.ClaimAsk
		if err == nil && data != nil {
			held, err = claimIn(subject, data)
		}
		if err != nil {
			then(nil, err)
			return
		}
		if free, told := JudgeSlot(ask, held, over); !free {
			then(told, nil)
			return
		}
		a.Host.TakeSlot(subject, claim, seq, func(took bool) {
			if !took { // the slot shows who was faster, or that only the acknowledgement was lost
				a.take(ask, over, tries-1, then)
				return
			}
			then(&protocol.ClaimTold{Outcome: protocol.ClaimWon}, nil)
		})
	})
}

// claimIn decodes the message of a call's slot.
func claimIn(subject string, data []byte) (*protocol.ClaimAsk, error) {
	m, err := protocol.DecodeMessage(data)
	if err != nil {
		return nil, fmt.Errorf("slot %s: %w", subject, err)
	}
	ask, ok := m.(protocol.ClaimAsk)
	if !ok {
		return nil, fmt.Errorf("slot %s holds %T, want a claim", subject, m)
	}
	return &ask, nil
}
