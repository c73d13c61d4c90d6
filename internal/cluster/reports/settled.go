package reports

import (
	"maps"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/health"
	"github.com/causeway-sync/causeway/internal/sync/sweep"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/vclock"
)

// settledAnswersKept is for how long the answers about a feed are kept after the last call of [Reports.Settled] for that feed.
const settledAnswersKept = time.Hour

// settledAnswers has the answers of the edges about one feed.
type settledAnswers struct {
	used    time.Time
	lacking map[string]vclock.Seq // by edge: the first op for which an answer is needed
	settled map[string]vclock.Seq // by edge
}

// Settled reports whether each edge of a space has said that an op is settled there; see [sweep.Settling]. It asks the
// edges that have not said so.
// Edges without a report are left to [Reports.HeardSince].
func (r *Reports) Settled(space string, op vclock.Dot) bool {
	excluded := r.cfg.Excluded(space)
	all, asks := r.checkSettled(protocol.FeedSeq{Space: space, Origin: op.Origin, Seq: op.Seq}, excluded, time.Now())
	for _, ask := range asks {
		r.ask(ask)
	}
	return all
}

// checkSettled reports whether all edges have settled an op, and returns the questions to send now.
func (r *Reports) checkSettled(op protocol.FeedSeq, excluded map[string]bool, now time.Time) (all bool, asks []protocol.NodeReport) {
	r.mu.Lock()
	defer r.mu.Unlock()
	q := r.questions[op.Feed]
	if q == nil {
		q = &settledAnswers{lacking: map[string]vclock.Seq{}, settled: map[string]vclock.Seq{}}
		r.questions[op.Feed] = q
	}
	q.used = now
	var lagging []string
	var pause time.Duration
	for name, h := range r.heard {
		if !sweep.EdgeWritesTo(h, op.Space) || excluded[name] {
			continue
		}
		pause += askEach
		if q.settled[name] < op.Seq {
			lagging = append(lagging, name)
		}
	}
	for _, name := range lagging {
		if first, lacks := q.lacking[name]; !lacks || op.Seq < first {
			q.lacking[name] = op.Seq
		}
		if r.heard[name].Core != "" && now.Sub(r.questioned[name]) > min(pause, health.ReportAnyway) {
			session.Assign(&r.questioned, name, now)
			asks = append(asks, protocol.NodeReport{Node: name, Core: r.cfg.Node, Settled: r.questionsFor(name)})
		}
	}
	return len(lagging) == 0, asks
}

// questionsFor lists what an edge has yet to answer; r.mu is held. The order of a map varies, so each feed gets its turn.
func (r *Reports) questionsFor(edge string) (list []protocol.FeedSeq) {
	for feed, q := range r.questions {
		if seq, lacks := q.lacking[edge]; lacks && len(list) < protocol.MaxSettled {
			list = append(list, protocol.FeedSeq{Feed: feed, Seq: seq})
		}
	}
	return list
}

// noteSettled takes the answers of a report; r.mu is held.
func (r *Reports) noteSettled(report *protocol.NodeReport) {
	for _, answer := range report.Settled {
		if q := r.questions[answer.Feed]; q != nil {
			q.settled[report.Node] = max(q.settled[report.Node], answer.Seq)
			delete(q.lacking, report.Node)
		}
	}
}

// dropOldQuestions forgets the feeds that nobody waits for; r.mu is held.
func (r *Reports) dropOldQuestions() {
	maps.DeleteFunc(r.questions, func(_ protocol.Feed, q *settledAnswers) bool { return time.Since(q.used) > settledAnswersKept })
	maps.DeleteFunc(r.questioned, func(_ string, at time.Time) bool { return time.Since(at) > settledAnswersKept })
}
