package node

import (
	"context"
	"log/slog"

	"github.com/causeway-sync/causeway/internal/sync/loop"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/drive"
	"github.com/causeway-sync/causeway/session"
)

// OnUnanswered sets who is told of an op of our own whose record is damaged and
// which nobody had.
func (n *Node) OnUnanswered(tell func(protocol.OpAsk)) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.unanswered = tell
}

func (n *Node) tellUnanswered(ask protocol.OpAsk) {
	n.mu.Lock()
	tell := n.unanswered
	n.mu.Unlock()
	if tell != nil {
		tell(ask)
	}
}

// Lost tells the operator of an op that was given up, and has its record, which is sound now, tried again.
func (n *Node) Lost(ctx context.Context, g drive.GivingUp) {
	problem := g.Problem()
	n.Degrade(problem.Name, problem.Detail)
	n.cfg.Log.Error("op given up", slog.String("space", g.Space), slog.String("session", g.Session),
		slog.String("origin", string(g.StandIn.Origin)), slog.Uint64("seq", uint64(g.Seq)))
	select {
	case n.damage <- func(r *loop.Repairs) { r.Again(session.OpKey(g.Space, g.StandIn.Origin, g.Seq)) }:
	case <-ctx.Done():
	}
}
