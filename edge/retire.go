package edge

import (
	"context"
	"log/slog"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
)

// retireEvery is the pause between looks whether the core has all that a retired edge wrote.
const retireEvery = 2 * time.Second

// recordsMoved acts on what the edge has learned of the cluster's nodes.
func (e *Edge) recordsMoved() {
	e.access.RecordsMoved()
	e.applyDismissal()
	e.followCores()
	retired := false
	e.news.records.Read(func(b *trust.Ledger) { retired = b.Retired(e.own.Certificate()) })
	if retired && e.node.Retire() {
		e.log.Warn("the node was retired: it takes no more writes, and sends what it has")
		close(e.retired)
	}
}

// runRetired tells the core when a retired edge has sent everything, until ctx ends.
func (e *Edge) runRetired(ctx context.Context) error {
	select {
	case <-ctx.Done():
	case <-e.retired:
	}
	return lifecycle.Every(ctx, retireEvery, func() {
		if e.attachedTo() == "" {
			return
		}
		sent, err := e.node.AllSent(ctx)
		if err == nil && sent {
			err = e.news.tellSent(ctx)
		}
		if err != nil && ctx.Err() == nil {
			e.log.Debug("the core is not told that everything was sent", slog.Any("error", err)) // tried again
		}
	})
}
