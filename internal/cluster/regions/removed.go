package regions

import (
	"context"
	"log/slog"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/cluster/link"
)

// askRefusers asks the core nodes of another region that refuse this node whether it is out for good. The node may have been off
// while it was revoked, or while its region was removed.
func (p *peer) askRefusers(ctx context.Context) {
	select {
	case <-ctx.Done():
	case addr := <-p.link.Refusals():
		if err := p.s.askDismissal(ctx, addr); err != nil && ctx.Err() == nil {
			p.s.cfg.Log.Debug("not heard whether this node was revoked", slog.Any("error", err))
		}
	}
}

// askAgain is the pause between two such questions.
const askAgain = 2 * time.Second

func (s *Service) askDismissal(ctx context.Context, addr string) error {
	own := s.cfg.Own
	told, err := link.AskDismissal(ctx, addr, own, nil, "")
	if err != nil || told.Dismissal == nil {
		return err
	}
	s.cfg.Ledger.Read(func(b *trust.Ledger) { err = b.CheckDismissal(*told.Dismissal, own.Certificate()) })
	if err != nil {
		return err
	}
	if told.Removal != nil {
		err = s.cfg.Ledger.TakeAbroad([]trust.Record{*told.Removal})
	}
	s.dismissed.Store(true)
	s.cfg.Dismissed()
	return err
}

// Out reports whether this node knows that it was revoked, or that its region was removed.
func (s *Service) Out() bool { return s.dismissed.Load() || s.cfg.Own.Map().Removed(s.region) }
