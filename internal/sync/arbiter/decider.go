package arbiter

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"strings"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/storeread"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// awaitDecider calls proceed if the core may decide a claim: no other node can have decided the claim alone, and none
// still can. Otherwise it calls then, with an answer that names the edge that the asker has to wait for.
func (a Arbiter) awaitDecider(ask protocol.ClaimAsk, then func(*protocol.ClaimTold, error), proceed func()) {
	if ask.Author != "" && !a.Host.Barred(ask.Author, ask.Space) {
		a.awaitConsent(ask.Author, ask, then, proceed)
		return
	}
	noteGrant := func(s *Space) {
		if s.Owner == "" {
			s.noteGrant(ask.Node, a.Host.Wall())
		}
	}
	a.changeSpace(ask.Space, slotTries, noteGrant, func(s Space, err error) {
		arrived := false
		if err == nil {
			arrived, err = storeread.Value(a.Host.View, func(r session.Reader) (bool, error) { return hasHeads(r, ask, s.FormerHeads) })
		}
		switch {
		case err != nil:
			then(nil, err)
		case !arrived:
			then(waitFor(s.Former.Node), nil)
		case s.Owner == "":
			proceed()
		default:
			a.awaitConsent(s.Owner, ask, then, proceed)
		}
	})
}

func (a Arbiter) awaitConsent(decider string, ask protocol.ClaimAsk, then func(*protocol.ClaimTold, error), proceed func()) {
	if decider == ask.Node {
		proceed()
		return
	}
	a.Host.Slot(consentSlot(decider, ask), func(consent []byte, _ uint64, err error) {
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

// settleSpace answers an edge's question about a space.
func (a Arbiter) settleSpace(ask protocol.ClaimAsk, then func(*protocol.ClaimTold, error)) {
	var told *protocol.ClaimTold
	a.changeSpace(ask.Space, slotTries, func(s *Space) { told = s.answerEdge(ask, a.Host.Wall()) }, func(_ Space, err error) {
		if err != nil {
			then(nil, err)
			return
		}
		if told.Waits != "" {
			a.Host.Remind(told.Waits, ask)
		}
		then(told, nil)
	})
}

// changeSpace reads the record of a space, has change edit it, and stores it if it differs. change may run more than once.
func (a Arbiter) changeSpace(space string, tries int, change func(*Space), then func(Space, error)) {
	subject := SpaceSlot(space)
	if tries == 0 {
		then(Space{}, fmt.Errorf("slot %s is taken again and again", subject))
		return
	}
	a.Host.Slot(subject, func(stored []byte, seq uint64, err error) {
		var s Space
		if err == nil && stored != nil {
			err = json.Unmarshal(stored, &s)
		}
		if err != nil {
			then(s, fmt.Errorf("owner of space %s: %w", space, err))
			return
		}
		s.prune(a.Host.Wall(), func(edge string) bool { return a.Host.Barred(edge, space) })
		change(&s)
		next, err := json.Marshal(s)
		if err != nil || bytes.Equal(next, stored) {
			then(s, err)
			return
		}
		a.Host.TakeSlot(subject, next, seq, func(took bool) {
			if !took {
				a.changeSpace(space, tries-1, change, then)
				return
			}
			then(s, nil)
		})
	})
}

// hasHeads reports whether the store has the ops of a [protocol.ClaimAsk].Heads, and has applied those of the claim's session.
func hasHeads(r session.Reader, ask protocol.ClaimAsk, heads string) (bool, error) {
	if heads == "" {
		return true, nil
	}
	for text := range strings.SplitSeq(heads, ",") {
		dot, err := vclock.ParseDot(text)
		if err != nil {
			return false, fmt.Errorf("heads of the former owner of %s: %w", ask.Space, err)
		}
		head, err := replica.HeadOf(r, protocol.Feed{Space: ask.Space, Origin: dot.Origin})
		if err != nil || head.Seq < dot.Seq {
			return false, err
		}
	}
	waiting, err := storeread.OneEntry(r, session.WaitPrefix(ask.Space, ask.Session), nil, false)
	return waiting.Key == nil, err
}
