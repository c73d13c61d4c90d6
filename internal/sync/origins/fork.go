package origins

import (
	"errors"
	"fmt"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/health"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// Reaction is what a node does about a fact of its edge half. The zero Reaction
// is nothing.
type Reaction struct {
	// Reissue makes ops of a feed of our own behind Seq again: see [Reissue].
	Reissue *protocol.FeedSeq
	// GiveWay takes what a feed of others has behind Seq out: see [GiveWay].
	GiveWay *protocol.FeedSeq
	// Renew takes a new origin: see [Renew]. Beside Reissue only if that fails.
	Renew   bool
	Why     string // of the new origin, for people
	Problem *health.Problem
}

// OnFact decides what a fact asks of a node that writes as ours; uploadOnly is
// that of its machine. For a feed of our own where the core holds other ops,
// ours are made again under a new origin, so that nothing that was acknowledged
// here is lost. As long as the place is only bounded it waits: what is written
// meanwhile under the old origin depends on ops that move, and has to move with
// them. Without an attachment nobody finds the place.
func OnFact(f protocol.Fact, ours vclock.Origin, uploadOnly bool) Reaction {
	switch f := f.(type) {
	case protocol.Regressed:
		if f.Origin != ours {
			return Reaction{}
		}
		// What is written until the new origin is kept has a number that the core's
		// op has, and what is written after that must not depend on it.
		return Reaction{Renew: true, Reissue: &protocol.FeedSeq{Feed: f.Feed, Seq: f.Ours}, Why: fmt.Sprintf(
			"the core holds op %d of %s, this node only %d: its storage was restored", f.Theirs, f.Origin, f.Ours)}
	case protocol.Fenced:
		return Reaction{Renew: f.Origin == ours, Why: fmt.Sprintf("the core refuses origin %s", f.Origin)}
	case protocol.Forked:
		return onFork(f, ours, uploadOnly)
	default:
		return Reaction{}
	}
}

func onFork(f protocol.Forked, ours vclock.Origin, uploadOnly bool) Reaction {
	found := f.At <= f.After+1
	if !f.Own {
		r := Reaction{Problem: &health.Problem{Name: "feed_forked",
			Detail: fmt.Sprintf("%s of %s differs from the core's at op %d", f.Origin, f.Space, f.At)}}
		if found {
			r.GiveWay = &protocol.FeedSeq{Feed: f.Feed, Seq: f.After}
		}
		return r
	}
	r := Reaction{Why: fmt.Sprintf("the core holds other content of %s from op %d on", f.Origin, f.At)}
	if found {
		r.Reissue = &protocol.FeedSeq{Feed: f.Feed, Seq: f.After}
	}
	r.Renew = f.Origin == ours && (found || uploadOnly)
	return r
}

// KeepEvidence keeps a frame that forked and fences its origin.
func KeepEvidence(tx session.Tx, f *protocol.Frame) error {
	data, err := protocol.AppendMessage(nil, protocol.Upload{Frame: *f})
	if err != nil {
		return fmt.Errorf("keep evidence: %w", err)
	}
	return replica.KeepEvidence(tx, f.Feed, f.From, data)
}

// GiveWay takes what a store holds behind number after in a feed of another node
// out, because most core stores hold other content there, and keeps it as
// evidence; see [replica.GiveWay]. After the commit: [feedheads.Changes.Reset] the feed to
// what is returned, then tell the machine that it was [protocol.Replaced].
func GiveWay(tx session.Tx, f protocol.Feed, after vclock.Seq) (protocol.FeedHead, error) {
	head, err := replica.HeadOf(tx, f)
	for next := after + 1; err == nil && next <= head.Seq; {
		var frame *protocol.Frame
		budget := replica.Budget{Ops: protocol.MaxFrameOps, Bytes: protocol.FrameBytesBudget}
		if frame, err = replica.FrameAt(tx, f, next, budget); err == nil {
			next, err = frame.To()+1, KeepEvidence(tx, frame)
		} else if errors.Is(err, session.ErrHistoryAway) { // its author has it
			next, err = next+1, nil
		}
	}
	if err != nil {
		return protocol.FeedHead{}, fmt.Errorf("give way in %s of %s: %w", f.Origin, f.Space, err)
	}
	return replica.GiveWay(tx, f, after)
}
