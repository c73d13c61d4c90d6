package arbiter

import (
	"crypto/sha256"
	"encoding/binary"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/storeread"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// An edge may decide calls in a space that it has only for a visit. Before it deletes its copy, it hands those calls to the core,
// or they would wait while the edge is switched off. Both sides then compare the time of a call's op with the same bound, so no
// clock can make them disagree.
//
// The core keeps the bound only in the slot of the space, because a trust record for each visit would use those up. If the slot
// is lost, the core asks the edge for its consent again, as for any other call.

const (
	// handedPrefix, followed by a hash of a space, is the key of the edge's bound. It outlasts the copy, whose calls come back with
	// the next visit.
	handedPrefix = "n/handed/"
	// maxEndedVisits bounds [Space].Ended. The oldest entry goes first.
	maxEndedVisits = 16
)

// EndedVisit says that an edge no longer decides the calls that it wrote before At.
type EndedVisit struct {
	NodeEvent
	Heads string `json:"heads,omitempty"` // the edge's ops by then, which have the claims that it has decided
}

func handedKey(space string) []byte {
	sum := sha256.Sum256([]byte(space))
	return append([]byte(handedPrefix), sum[:16]...)
}

// handedBefore returns the edge's bound for a space, or 0. A damaged record hands all calls over.
func handedBefore(r session.Reader, space string) (uint64, error) {
	record, damaged, err := storeread.Optional(r, handedKey(space))
	switch {
	case damaged:
		return 1<<64 - 1, err
	case len(record) != 8:
		return 0, err
	}
	return binary.BigEndian.Uint64(record), err
}

// EndVisit hands the calls that the edge decides in a space to the core. It reports whether the core has taken them over.
func (e Edge) EndVisit(space string) (handed bool, _ error) {
	bound, err := storeread.Value(e.Host.View, func(r session.Reader) (uint64, error) { return e.boundOfOwnCalls(r, space) })
	if bound == 0 || err != nil {
		return err == nil, err
	}
	err = e.Host.Update(func(tx session.Tx) error {
		if before, err := handedBefore(tx, space); before >= bound || err != nil {
			return err
		}
		return tx.Put(handedKey(space), binary.BigEndian.AppendUint64(nil, bound))
	})
	if err != nil {
		return false, err
	}
	heads, sent, err := e.awaitOwnOps(space)
	if !sent {
		return false, err
	}
	told := e.Host.AskClaim(protocol.ClaimAsk{Kind: protocol.AskEndVisit, Space: space, Session: "space", Key: "space", By: e.Node,
		Strict: true, Written: bound, Heads: heads})
	return told != nil && told.Space == protocol.SpaceNotYours, nil
}

// boundOfOwnCalls returns a time behind all calls that the edge has written as their decider, or 0 if there are none.
func (e Edge) boundOfOwnCalls(r session.Reader, space string) (bound uint64, _ error) {
	heads, err := replica.Vector(r, space)
	if err != nil {
		return 0, err
	}
	for origin, last := range heads.All() {
		for seq := last; origin.Node() == e.Node && seq > 0; seq-- {
			rec, held, err := session.RecordAt(r, space, vclock.Dot{Origin: origin, Seq: seq})
			if err != nil {
				return 0, err
			}
			if rec.Fold != nil {
				seq = rec.Fold.First
			}
			if !held || rec.Fold != nil || rec.InGap() {
				continue
			}
			op, err := session.DecodeStoredOp(rec.Known())
			if err != nil {
				return 0, err
			}
			if op.AuthorDecides {
				bound = max(bound, uint64(op.Stamp.Time().UnixMilli())+1)
			}
		}
	}
	return bound, nil
}

// noteEndOfVisit answers a [protocol.AskEndVisit].
func (a Arbiter) noteEndOfVisit(ask protocol.ClaimAsk, then func(*protocol.ClaimTold, error)) {
	a.changeSpace(ask.Space, slotTries, func(s *Space) {
		if s.endedVisit(ask.Node).At >= ask.Written { // each core node gets the question
			return
		}
		others := slices.DeleteFunc(slices.Clone(s.Ended), func(v EndedVisit) bool { return v.Node == ask.Node })
		s.Ended = append(others[max(len(others)+1-maxEndedVisits, 0):], EndedVisit{NodeEvent{ask.Node, ask.Written}, ask.Heads})
	}, func(_ Space, err error) {
		if err != nil {
			then(nil, err)
			return
		}
		then(&protocol.ClaimTold{Outcome: protocol.ClaimRegional, Space: protocol.SpaceNotYours}, nil)
	})
}

// endedVisit returns the entry of an edge, or the zero value.
func (s *Space) endedVisit(edge string) EndedVisit {
	if i := slices.IndexFunc(s.Ended, func(v EndedVisit) bool { return v.Node == edge }); i >= 0 {
		return s.Ended[i]
	}
	return EndedVisit{}
}

// isHanded reports whether the author of a claim's call has handed it to the core, and the store has all that the author decided.
func (s *Space) isHanded(r session.Reader, ask protocol.ClaimAsk) (bool, error) {
	ended := s.endedVisit(ask.Author)
	if ask.Written >= ended.At {
		return false, nil
	}
	return hasApplied(r, ask, ended.Heads)
}
