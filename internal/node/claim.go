package node

import (
	"context"
	"log/slog"

	"github.com/causeway-sync/causeway/internal/node/largevalue"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/protocol"
)

// Tool implements [service.Service].
func (n *Node) Tool(ctx context.Context, space, id string, do session.ClaimTool) (t views.Tool, err error) {
	if err := n.readable(space, id); err != nil {
		return t, err
	}
	err = largevalue.Read(ctx, n.files, space, func(x *largevalue.Reader) error {
		err := n.look(func(r session.Reader) error {
			if r, err = n.expiredKeys.hideList(r, space, id); err != nil {
				return err
			}
			t, err = views.ToolOf(r, space, id, do)
			return err
		})
		if err != nil {
			return err
		}
		return x.Tool(id, &t)
	})
	return t, err
}

// askClaim asks the core nodes. It returns nil if none answers in time.
func (n *Node) askClaim(ctx context.Context, ask protocol.ClaimAsk) *protocol.ClaimTold {
	ask.Node, ask.At = n.cfg.Name, n.clock.Now().Wall
	ctx, cancel := context.WithTimeout(ctx, n.cfg.CoreTimeout)
	defer cancel()
	answer, err := n.askCore(ctx, protocol.ClaimSubject(n.cfg.Name), ask)
	if err != nil {
		n.cfg.Log.Debug("claim not decided by the core", slog.Any("error", err))
		return nil
	}
	m, err := protocol.DecodeMessage(answer)
	told, ok := m.(protocol.ClaimTold)
	if err != nil || !ok {
		n.MessageDropped()
		n.cfg.Log.Warn("answer to a claim dropped", slog.Any("error", err))
		return nil
	}
	return &told
}
