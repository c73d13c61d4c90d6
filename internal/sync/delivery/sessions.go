package delivery

import (
	"errors"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/ahead"
	"github.com/causeway-sync/causeway/internal/sync/repair"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/limits"
)

// AnswerSession is [ahead.SessionOps] or [repair.ContentsOf] for a question and an answer as they are on the wire.
func AnswerSession(r session.Reader, question []byte) ([]byte, error) {
	return AnswerSessionWithin(r, question, nil)
}

// AnswerSessionWithin is [AnswerSession] with the limits of a simulated cluster.
func AnswerSessionWithin(r session.Reader, question []byte, l *limits.Set) ([]byte, error) {
	m, err := protocol.DecodeMessage(question)
	var told protocol.Message
	switch ask := m.(type) {
	case protocol.SessionAsk:
		told, err = ahead.SessionOpsWithin(r, ask, l)
	case protocol.ContentsAsk:
		told, err = repair.ContentsOf(r, ask)
	default:
		err = errors.Join(err, protocol.ErrUnexpected)
	}
	if err != nil {
		return nil, err
	}
	return protocol.AppendMessage(nil, told)
}
