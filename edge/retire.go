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
func (id *identity) recordsMoved() {
	id.access.RecordsMoved()
	id.applyDismissal()
	id.followCores()
	id.node.RecheckSpaces()
	retired := false
	id.news.records.Read(func(b *trust.Ledger) { retired = b.Retired(id.own.Certificate()) })
	if retired && id.node.Retire() {
		id.log.Warn("the node was retired: it takes no more writes, and sends what it has")
		close(id.retired)
	}
}

// runRetired tells the core when a retired edge has sent everything, until ctx ends.
func (id *identity) runRetired(ctx context.Context) error {
	select {
	case <-ctx.Done():
	case <-id.retired:
	}
	return lifecycle.Every(ctx, retireEvery, func() {
		if id.link.attachedTo() == "" {
			return
		}
		sent, err := id.node.AllSent(ctx)
		if err == nil && sent {
			err = id.news.tellSent(ctx)
		}
		if err != nil && ctx.Err() == nil {
			id.log.Debug("the core is not told that everything was sent", slog.Any("error", err)) // tried again
		}
	})
}
