package node

import (
	"cmp"
	"context"
	"log/slog"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store/migrate"
	"github.com/causeway-sync/causeway/internal/sync/health"
)

// runMigrations runs the migrations that are due in the background, while the node serves its clients.
func (n *Node) runMigrations(ctx context.Context) error {
	err := migrate.InBackground(migrate.Host{
		View:            func(do func(session.Reader) error) error { return cmp.Or(n.read(ctx, do), ctx.Err()) },
		Update:          func(do func(session.Tx) error) error { return cmp.Or(n.Update(ctx, do), ctx.Err()) },
		RenewTombstones: func() error { return n.store.RenewTombstones(ctx) },
		RecordUploads:   func() error { return n.files.RecordEarlierUploads(ctx) },
		Report:          func(p health.Problem) { n.modes.Note(p.Name, true, "%s", p.Detail) },
	})
	if err != nil && ctx.Err() == nil {
		n.cfg.Log.Warn("migration put off until the next start", slog.Any("error", err))
	}
	<-ctx.Done()
	return ctx.Err()
}
