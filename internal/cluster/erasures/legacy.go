package erasures

import (
	"context"

	"github.com/causeway-sync/causeway/internal/sync/erasure"
	"github.com/causeway-sync/causeway/protocol"
)

// Core nodes before release 0.3.0 do not answer questions about erasures. The report tells them from nodes that are down.

// runs reports whether a core node answers a cheap question that all releases know.
func (s *Service) runs(ctx context.Context, name, space string) bool {
	ctx, cancel := context.WithTimeout(ctx, answerWait(&erasure.Ask{}))
	defer cancel()
	data, err := protocol.AppendMessage(nil, protocol.DigestAsk{Node: s.cfg.Node, Space: space, Session: "causeway~none"})
	if err == nil {
		_, err = s.cfg.Bus.Request(ctx, protocol.DigestSubject(name), data)
	}
	return err == nil
}
