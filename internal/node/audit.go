package node

import (
	"cmp"
	"context"
	"log/slog"

	"github.com/causeway-sync/causeway/protocol/drive"
	"github.com/causeway-sync/causeway/session"
)

// runAudit runs a [drive.Audit] if one is due, while the node serves its clients.
func (n *Node) runAudit(ctx context.Context) error {
	if err := n.audit(ctx); err != nil && ctx.Err() == nil {
		n.cfg.Log.Warn("search for faults of an earlier version put off until the next start", slog.Any("error", err))
	}
	<-ctx.Done()
	return ctx.Err()
}

func (n *Node) audit(ctx context.Context) error {
	var a *drive.Audit
	err := n.View(func(r session.Reader) (err error) {
		a, err = drive.BeginAudit(r)
		return err
	})
	if a == nil || err != nil {
		return err
	}
	for !a.Done() {
		if err := cmp.Or(n.read(ctx, a.Step), ctx.Err()); err != nil {
			return err
		}
	}
	for _, p := range a.Problems() {
		n.named(p.Name, true, "%s", p.Detail)
	}
	return n.Update(ctx, a.End)
}
