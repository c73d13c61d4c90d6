package regionlink

import (
	"fmt"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/repair"
	"github.com/causeway-sync/causeway/protocol"
)

// FetchOp asks the other regions that hold a space for an op that is damaged or lost here. It calls then with the first
// answer, or with nil if no region has one. The caller checks the answer against the feed's chain.
//
// The regions are asked one after the other, in random order, so that a region with a bad copy cannot block every try.
func (n *Node) FetchOp(ask protocol.OpAsk, then func(answer []byte)) {
	n.Wake()
	encoded, err := protocol.AppendMessage(nil, ask)
	if err != nil {
		n.host.Failed("ask other regions for an op", err)
		then(nil)
		return
	}
	others := slices.DeleteFunc(n.placed.Rule(ask.Space).Holders(), func(name string) bool { return name == n.cfg.Region })
	n.rng.Shuffle(len(others), func(i, j int) { others[i], others[j] = others[j], others[i] })
	n.askForOp(others, question{Space: ask.Space, Op: encoded}, then)
}

func (n *Node) askForOp(regions []string, q question, then func(answer []byte)) {
	if len(regions) == 0 {
		then(nil)
		return
	}
	n.ask(regions[0], q, repair.FetchTimeout, func(a answer) {
		if a.Op == nil {
			n.askForOp(regions[1:], q, then)
			return
		}
		then(a.Op)
	})
}

// answerOp returns the op that another region asks for, or nil. The caller has checked that the region holds q.Space.
func (n *Node) answerOp(q *question) (answer []byte) {
	n.view("read an op for another region", func(v session.Reader) error {
		m, err := protocol.DecodeMessage(q.Op)
		if err != nil {
			return err
		}
		ask, ok := m.(protocol.OpAsk)
		if !ok || ask.Space != q.Space {
			return fmt.Errorf("the question is not for an op of space %.40q: %w", q.Space, protocol.ErrUnexpected)
		}
		answer, err = repair.AnswerOp(v, ask)
		return err
	})
	return answer
}
