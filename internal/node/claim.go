package node

import (
	"context"
	"errors"
	"fmt"
	"log/slog"

	"github.com/causeway-sync/causeway/internal/node/largevalue"
	"github.com/causeway-sync/causeway/internal/service/refusal"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/session"
)

// Tool implements [service.Service].
func (n *Node) Tool(ctx context.Context, space, id string, do session.ClaimTool) (t session.Tool, err error) {
	if err := n.carried(space); err != nil {
		return t, err
	}
	err = largevalue.Read(ctx, n.files, space, func(x *largevalue.Reader) error {
		err := n.look(func(r session.Reader) error {
			t, err = session.ToolOf(r, space, id, do)
			return err
		})
		if err != nil {
			return err
		}
		return x.Tool(id, &t)
	})
	return t, err
}

// askClaim asks the core nodes; nil, with the reason, if none answers in time.
func (n *Node) askClaim(ctx context.Context, ask protocol.ClaimAsk) (told *protocol.ClaimTold, why string) {
	ask.Node, ask.At = n.cfg.Name, n.clock.Now().Wall
	why = n.breaker.Do(ctx, func(ctx context.Context, request Requester) (err error) {
		told, err = n.requestClaim(ctx, request, ask)
		return err
	})
	return told, why
}

func (n *Node) requestClaim(ctx context.Context, request Requester, ask protocol.ClaimAsk) (
	*protocol.ClaimTold, error,
) {
	data, err := protocol.AppendMessage(nil, ask)
	if err != nil {
		return nil, fmt.Errorf("ask for a claim: %w", err)
	}
	ctx, cancel := context.WithTimeout(ctx, n.cfg.CoreTimeout)
	defer cancel()
	answer, err := request(ctx, protocol.ClaimSubject(n.cfg.Name), data)
	if err != nil {
		n.cfg.Log.Debug("claim not decided by the core", slog.Any("error", err))
		return nil, err
	}
	m, err := protocol.DecodeMessage(answer)
	told, ok := m.(protocol.ClaimTold)
	if err != nil || !ok {
		n.MessageDropped()
		n.cfg.Log.Warn("answer to a claim dropped", slog.Any("error", err))
		return nil, errors.Join(refusal.ErrUnavailable, err)
	}
	return &told, nil
}
