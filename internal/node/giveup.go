package node

import (
	"context"
	"log/slog"

	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/sync/origins"
	"github.com/causeway-sync/causeway/internal/sync/repair"
	"github.com/causeway-sync/causeway/protocol"
)

// Lost tells the operator of ops that were given up, and has those who stopped at their records go on.
func (n *Node) Lost(ctx context.Context, l origins.Loss) {
	problem := l.Problem()
	n.Degrade(problem.Name, problem.Detail)
	for _, op := range l.Ops {
		n.cfg.Log.Error("op given up", slog.String("space", op.Space), slog.String("session", op.Session),
			slog.String("origin", string(op.Origin)), slog.Uint64("seq", uint64(op.Seq)))
	}
	for _, h := range l.Heads {
		n.feeds.Touch(h)
	}
	n.hub.NotifyAll(l.Space)
	select {
	case n.damage <- func(r *repair.Repairer) { r.RetryGivenUp(l) }:
	case <-ctx.Done():
	}
}

// seekLoop runs [repair.Seeker]. It has a goroutine of its own, because most of its questions run into their timeout, and
// clients wait for the loop that repairs.
func (n *Node) seekLoop(ctx context.Context) error {
	seeker := repair.Seeker{Host: repairHost{n, ctx}, Node: n.cfg.Name, Core: isCore(n.role)}
	return lifecycle.Every(ctx, repair.SeekEvery, seeker.Tick)
}

// Recovered implements [repair.SeekHost].
func (h repairHost) Recovered(op protocol.FeedSeq, err error) {
	log := h.cfg.Log.With(slog.String("space", op.Space), slog.String("origin", string(op.Origin)), slog.Uint64("seq", uint64(op.Seq)))
	switch {
	case err == nil:
		h.repairs.Add(1)
		log.Warn("lost op recovered")
	case h.ctx.Err() == nil:
		log.Error("lost op not recovered", slog.Any("error", err))
	}
}
