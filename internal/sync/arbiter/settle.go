package arbiter

import (
	"encoding/json"
	"errors"
	"strings"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/storeread"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// settleSpace answers the question of an edge or an operator about a space, once the statement is safe.
func (a Arbiter) settleSpace(ask protocol.ClaimAsk, then func(*protocol.ClaimTold, error)) {
	var told *protocol.ClaimTold
	a.changeSpace(ask.Space, slotTries, func(s *Space) { told = a.answer(s, ask) }, func(s Space, err error) {
		if err != nil {
			then(nil, err)
			return
		}
		a.state(ask.Space, s.Statement, func(err error) {
			switch {
			case err != nil:
				then(nil, err)
			case told.Space == protocol.SpaceYours && ask.Standing == protocol.StandingLacks:
				a.admitOwner(ask, s, told, then)
			default:
				if told.Waits != "" {
					a.Host.Remind(told.Waits, ask)
				}
				then(told, nil)
			}
		})
	})
}

// answer changes the record of a space for a question, and returns the answer.
func (a Arbiter) answer(s *Space, ask protocol.ClaimAsk) *protocol.ClaimTold {
	now := a.Host.Wall()
	if ask.Kind == protocol.AskGiveUp {
		return s.giveUp(ask, s.entitled(a.Host.Writers(ask.Space)), now)
	}
	if ask.Kind == protocol.AskHandOver {
		s.handOver(ask, now)
		told := &protocol.ClaimTold{Outcome: protocol.ClaimRegional, Space: protocol.SpaceNotYours}
		if entitled := s.entitled(a.Host.Writers(ask.Space)); s.Owner == "" {
			told.Waits = entitled
		} else if s.Owner != entitled {
			told.Waits = s.Owner
		}
		return told
	}
	if ask.Kind == protocol.AskAsWriter && !a.Host.Certified(ask.Node) {
		s.noteWriter(ask.Node, now)
	}
	return s.answerEdge(ask, s.entitled(a.Host.Writers(ask.Space)), now)
}

// state has the host keep a statement, unless it has that one or a later one.
func (a Arbiter) state(space string, s Statement, then func(error)) {
	stated, err := a.stated(space)
	if err != nil || stated.Turn >= s.Turn {
		then(err)
		return
	}
	data, err := json.Marshal(s)
	if err != nil {
		then(err)
		return
	}
	a.Host.State(space, s.Turn, data, then)
}

// admitOwner answers a new owner. The edge must not grant again what the core has granted, so it is told to wait until
// this node's store has all of that, and then gets the store's heads.
func (a Arbiter) admitOwner(ask protocol.ClaimAsk, s Space, told *protocol.ClaimTold, then func(*protocol.ClaimTold, error)) {
	var grants [][]byte
	finish := func(err error) {
		if err != nil {
			then(nil, err)
			return
		}
		err = a.Host.View(func(r session.Reader) error {
			arrived, err := hasHeads(r, ask.Space, s.FormerHeads)
			for i := 0; i < len(grants) && arrived && err == nil; i++ {
				arrived, err = hasGrant(r, ask, grants[i], a.Host.Wall())
			}
			if !arrived || err != nil {
				told.Space = protocol.SpaceReserved
				return err
			}
			heads, err := replica.Vector(r, ask.Space)
			told.Heads = formatHeads(heads)
			return err
		})
		then(told, err)
	}
	if !s.grantedBeside(ask.Node) {
		finish(nil)
		return
	}
	a.Host.EachSlot(func(subject string, data []byte) {
		if spaceOfSlot(subject, data) == ask.Space {
			grants = append(grants, data)
		}
	}, finish)
}

// spaceOfSlot returns the space of the call or the lock that a slot of the claim stream holds, or "".
func spaceOfSlot(subject string, data []byte) string {
	var lock lockSlot
	if strings.HasSuffix(subject, lockSlotSuffix) && json.Unmarshal(data, &lock) == nil {
		return lock.Space
	}
	if claim, err := claimIn(subject, data); err == nil {
		return claim.Space
	}
	return "" // a consent
}

// hasGrant reports whether the store has the write that followed the grant in a slot, or the new owner does not need it.
func hasGrant(r session.Reader, owner protocol.ClaimAsk, slot []byte, now uint64) (bool, error) {
	var lock lockSlot
	if json.Unmarshal(slot, &lock) == nil {
		if lock.State != lockHeld || now >= lock.Until {
			return true, nil
		}
		head, err := replica.HeadOf(r, protocol.Feed{Space: owner.Space, Origin: lock.Origin})
		return head.Seq >= lock.Seq, err
	}
	claim, err := claimIn(owner.Space, slot)
	if err != nil || claim.Node == owner.Node || !claim.Strict || claim.CoreCall || claim.Author != "" {
		return true, err
	}
	return hasClaim(r, *claim)
}

// formatHeads returns the text of a [protocol.ClaimAsk].Heads.
func formatHeads(heads vclock.Vector) string {
	var texts []string
	for origin, seq := range heads.All() {
		texts = append(texts, vclock.Dot{Origin: origin, Seq: seq}.String())
	}
	return strings.Join(texts, ",")
}

// hasHeads reports whether the store has the ops of a [protocol.ClaimAsk].Heads.
func hasHeads(r session.Reader, space, heads string) (bool, error) {
	if heads == "" {
		return true, nil
	}
	for text := range strings.SplitSeq(heads, ",") {
		dot, malformed := vclock.ParseDot(text)
		head, err := replica.HeadOf(r, protocol.Feed{Space: space, Origin: dot.Origin})
		if malformed != nil || err != nil || head.Seq < dot.Seq {
			return false, errors.Join(malformed, err)
		}
	}
	return true, nil
}

// hasApplied reports whether the store has the ops of a [protocol.ClaimAsk].Heads, and has applied those of the claim's session.
func hasApplied(r session.Reader, ask protocol.ClaimAsk, heads string) (bool, error) {
	if has, err := hasHeads(r, ask.Space, heads); !has || err != nil || heads == "" {
		return has, err
	}
	waiting, err := storeread.OneEntry(r, session.WaitPrefix(ask.Space, ask.Session), nil, false)
	return waiting.Key == nil, err
}
