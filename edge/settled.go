package edge

import (
	"slices"
	"sync"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/sweep"
	"github.com/causeway-sync/causeway/protocol"
)

// settledQuestions has what core nodes have asked by [protocol.NodeReport.Settled] since the last report.
type settledQuestions struct {
	mu    sync.Mutex // guards asked
	asked []protocol.FeedSeq
}

// add queues questions for the next report. It drops those that do not fit, because the core asks again.
func (q *settledQuestions) add(asked []protocol.FeedSeq) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.asked = append(q.asked, asked[:min(len(asked), protocol.MaxSettled-len(q.asked))]...)
}

func (q *settledQuestions) take() (asked []protocol.FeedSeq) {
	q.mu.Lock()
	defer q.mu.Unlock()
	asked, q.asked = q.asked, nil
	return asked
}

func (l *coreLink) newSettling() *sweep.Settling {
	carries := func(space string) bool {
		names, everything := l.carried()
		return everything || slices.Contains(names, space)
	}
	return &sweep.Settling{Node: l.cfg.Node, Carries: carries, CoreHolds: l.node.CoreHolds}
}

// settledAnswers returns the answers for the next report.
func (l *coreLink) settledAnswers(s *sweep.Settling) (answers []protocol.FeedSeq, _ error) {
	err := l.node.View(func(r session.Reader) (err error) {
		answers, err = s.Answer(r, l.questions.take())
		return err
	})
	return slices.DeleteFunc(answers, func(a protocol.FeedSeq) bool { return !l.reaches(a.Space) }), err
}
