package arbiter

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/storeread"
	"github.com/causeway-sync/causeway/protocol"
)

// grantWithConsent runs grant if the core may decide a claim or a lock: no other node can have decided it alone, and none
// still can. Otherwise the answer names the edge that the asker has to wait for. owner is that of the space.
func (a Arbiter) grantWithConsent(ask protocol.ClaimAsk, then func(*protocol.ClaimTold, error),
	grant func(owner string, then func(*protocol.ClaimTold, error)),
) {
	a.awaitDecider(ask, then, func(owner string) {
		grant(owner, func(told *protocol.ClaimTold, err error) {
			if err != nil || told.Outcome != protocol.ClaimWon || owner != "" || ask.Author != "" || ask.CoreCall {
				then(told, err)
				return
			}
			// An edge may have got the space meanwhile. Either [Arbiter.admitOwner] finds the slot, or this finds the edge.
			a.awaitDecider(ask, then, func(string) { then(told, nil) })
		})
	})
}

func (a Arbiter) awaitDecider(ask protocol.ClaimAsk, then func(*protocol.ClaimTold, error), proceed func(owner string)) {
	noteGrant := func(s *Space) {
		if s.Owner == "" && ask.Author == "" {
			s.noteGrant(ask.Node, a.Host.Wall())
		}
	}
	a.changeSpace(ask.Space, slotTries, noteGrant, func(s Space, err error) {
		arrived := ask.Author != "" || ask.CoreCall && s.FormerUpgraded // the former owner could not decide this call
		if err == nil && !arrived {
			arrived, err = storeread.Value(a.Host.View, func(r session.Reader) (bool, error) { return hasApplied(r, ask, s.FormerHeads) })
		}
		handed := false
		if err == nil && len(s.Ended) > 0 {
			handed, err = storeread.Value(a.Host.View, func(r session.Reader) (bool, error) { return s.isHanded(r, ask) })
		}
		switch decider := s.DeciderOf(ask); {
		case err != nil:
			then(nil, err)
		case !arrived:
			then(waitFor(s.Former.Node), nil)
		case handed || decider == "" || decider == ask.Node || a.Host.Barred(decider, ask.Space):
			proceed(s.Owner)
		default:
			a.awaitConsent(decider, ask, then, func() { proceed(s.Owner) })
		}
	})
}

func (a Arbiter) awaitConsent(decider string, ask protocol.ClaimAsk, then func(*protocol.ClaimTold, error), proceed func()) {
	a.Host.Slot(consentSlot(decider, consentTo(ask)), func(consent []byte, _ uint64, err error) {
		switch {
		case err != nil:
			then(nil, err)
		case consent != nil:
			proceed()
		default:
			a.Host.Remind(decider, ask)
			then(waitFor(decider), nil)
		}
	})
}

func waitFor(edge string) *protocol.ClaimTold {
	return &protocol.ClaimTold{Outcome: protocol.ClaimRegional, Waits: edge}
}

// consentTo returns the message with which an edge consents to a claim, or to one step of a lock.
func consentTo(ask protocol.ClaimAsk) protocol.ClaimAsk {
	if ask.Kind == protocol.AskLock {
		sum := sha256.Sum256(fmt.Appendf(nil, "%s\x00%d\x00%s", ask.By, ask.Lock.Step, ask.Lock.Version))
		ask.Over, ask.Lock = hex.EncodeToString(sum[:16]), protocol.LockAsk{}
	}
	ask.Kind, ask.Remind = protocol.AskConsent, ""
	return ask
}

// storeConsent stores that the asking edge will not decide a claim alone. If that fails, the edge is reminded again.
func (a Arbiter) storeConsent(ask protocol.ClaimAsk, then func(*protocol.ClaimTold, error)) {
	a.Host.TakeSlot(consentSlot(ask.Node, ask), []byte(ask.Node), 0, func(bool) {
		then(&protocol.ClaimTold{Outcome: protocol.ClaimRegional}, nil)
	})
}

// consentSlot is the subject of the slot in the claim stream that is taken once an edge has consented to a claim.
func consentSlot(edge string, ask protocol.ClaimAsk) string {
	return claimSlotPrefix + "consent." + protocol.Token(edge) + "." + claimHash(ask)
}

// claimHash names the first claim of a call, or the takeover of one claim.
func claimHash(ask protocol.ClaimAsk) string {
	sum := sha256.Sum256([]byte(ClaimSlot(ask) + "\x00" + ask.Over))
	return hex.EncodeToString(sum[:16])
}
