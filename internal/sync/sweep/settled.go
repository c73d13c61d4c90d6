package sweep

import (
	"maps"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/backlog"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// Settling works out an edge's answers for [protocol.NodeReport.Settled]. An op is settled once the edge has applied it, and the
// core holds all that the edge had written by then. No write without knowledge of that op can come from the edge any more.
type Settling struct {
	Node string
	// Carries reports whether the edge fetches a space even if it stores nothing of it.
	Carries func(space string) bool
	// CoreHolds reports whether the core holds an op of the edge.
	CoreHolds func(space string, d vclock.Dot) bool

	applied map[protocol.Feed]appliedFeed // the feeds for which the edge's own writes are still on their way
}

// appliedFeed says how far a feed was applied at one moment, and what the edge had written to the space by then.
type appliedFeed struct {
	through vclock.Seq
	written vclock.Vector
}

// Answer takes new questions, and returns the answers that are ready. It drops a question about an op that is not applied yet,
// because the core asks again.
func (s *Settling) Answer(r session.Reader, asked []protocol.FeedSeq) (settled []protocol.FeedSeq, _ error) {
	if s.applied == nil {
		s.applied = map[protocol.Feed]appliedFeed{}
	}
	for _, q := range asked {
		if _, waits := s.applied[q.Feed]; waits || len(s.applied) >= protocol.MaxSettled {
			continue
		}
		now, err := s.readAppliedFeed(r, q)
		if err != nil {
			return nil, err
		}
		if now.through >= q.Seq {
			s.applied[q.Feed] = now
		}
	}
	for _, f := range slices.SortedFunc(maps.Keys(s.applied), protocol.Feed.Compare) {
		if backlog.HoldsAll(f.Space, s.applied[f].written, s.CoreHolds) {
			settled = append(settled, protocol.FeedSeq{Feed: f, Seq: s.applied[f].through})
			delete(s.applied, f)
		}
	}
	return settled, nil
}

func (s *Settling) readAppliedFeed(r session.Reader, q protocol.FeedSeq) (now appliedFeed, _ error) {
	heads, err := replica.Heads(r, q.Space)
	if err != nil {
		return now, err
	}
	if len(heads) == 0 && !s.Carries(q.Space) { // the edge has no thread of the space to continue
		return appliedFeed{through: q.Seq}, nil
	}
	var own []vclock.Dot
	for _, h := range heads {
		if h.Origin.Node() == s.Node && h.Seq > 0 {
			own = append(own, vclock.Dot{Origin: h.Origin, Seq: h.Seq})
		}
	}
	now.written = vclock.Of(own...)
	now.through, err = replica.AppliedThrough(r, q.Feed)
	return now, err
}
