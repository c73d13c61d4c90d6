package drive

import (
	"errors"

	"github.com/causeway-sync/causeway/internal/sync/ahead"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/session"
)

// AnswerSession is [ahead.SessionOps] or [ContentsOf] for a question and an answer as they are on the wire.
func AnswerSession(r session.Reader, question []byte) ([]byte, error) {
	m, err := protocol.DecodeMessage(question)
	var told protocol.Message
	switch ask := m.(type) {
	case protocol.SessionAsk:
		told, err = ahead.SessionOps(r, ask)
	case protocol.ContentsAsk:
		told, err = ContentsOf(r, ask)
	default:
		err = errors.Join(err, protocol.ErrUnexpected)
	}
	if err != nil {
		return nil, err
	}
	return protocol.AppendMessage(nil, told)
}
