package arbiter

import (
	"errors"
	"fmt"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/internal/sync/storeread"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/vclock"
)

// RenewEvery is how often a core node calls [Arbiter.RenewGrants].
const RenewEvery = time.Hour

// RenewGrants writes the slots again whose claims may still be at the nodes that got them. An edge can be cut off right
// after a grant, and for longer than [SlotAge]. mayHold reports whether a node may have writes that the core lacks.
// The slot of any other node expires, because that node has never written its claim.
func (a Arbiter) RenewGrants(mayHold func(node string) bool, then func(error)) {
	var open []*protocol.ClaimAsk
	a.Host.EachSlot(func(subject string, data []byte) {
		if claim, err := claimIn(subject, data); err == nil && mayHold(claim.Node) { // locks and consents are no claims
			open = append(open, claim)
		}
	}, func(err error) { a.renewEach(open, err, then) })
}

// renewEach goes on after a failure, and hands all failures to then.
func (a Arbiter) renewEach(claims []*protocol.ClaimAsk, failed error, then func(error)) {
	for i, claim := range claims {
		arrived, err := storeread.Value(a.Host.View, func(r session.Reader) (bool, error) { return hasClaim(r, *claim) })
		if arrived && err == nil || a.Host.Barred(claim.Node, claim.Space) {
			continue
		}
		a.renew(*claim, func(err error) { a.renewEach(claims[i+1:], errors.Join(failed, err), then) })
		return
	}
	then(failed)
}

func (a Arbiter) renew(claim protocol.ClaimAsk, then func(error)) {
	subject := ClaimSlot(claim)
	a.Host.Slot(subject, func(held []byte, seq uint64, err error) {
		if held == nil || err != nil {
			then(err)
			return
		}
		a.Host.TakeSlot(subject, held, seq, func(took bool) {
			if took {
				then(nil)
				return
			}
			a.Host.Slot(subject, func(_ []byte, now uint64, err error) { // another core node may have been faster
				if err == nil && now == seq {
					err = fmt.Errorf("slot %s is not renewed", subject)
				}
				then(err)
			})
		})
	})
}

// hasClaim reports whether the store has the claim that followed a grant, or nobody can claim that call any more.
func hasClaim(r session.Reader, claim protocol.ClaimAsk) (bool, error) {
	told, _, err := JudgeClaim(r, claim)
	if told != nil || err != nil {
		return true, err
	}
	head, err := session.HeadAt(r, claim.Space, claim.Session)
	if head == nil || err != nil {
		return false, err
	}
	if head.Refusal() != nil { // JudgeClaim sees no claim in a hidden session, but an expired one may come back
		ledger, err := session.LedgerAt(r, claim.Space, claim.Session, claim.Key)
		return head.Gone() || len(ledger) > 0, err
	}
	clearing, err := views.ClaimedAfter(r, claim.Space, claim.Session, claim.Key)
	named, malformed := vclock.ParseDot(claim.After)
	return clearing != claim.After && (malformed != nil || head.Vector.Covers(named)), err // the key stands for another call now
}
