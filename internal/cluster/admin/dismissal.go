package admin

import (
	"context"
	"crypto/rand"
	"log/slog"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/trust"
)

// answerDismissal tells an edge that is not let in whether its certificate is out for good.
func (s *Service) answerDismissal(_ context.Context, subject string, _ []byte) any {
	id, out := subject[strings.LastIndexByte(subject, '.')+1:], false
	s.cfg.Ledger.RecordStrangers() // the edge was refused a moment ago, perhaps without a record
	s.cfg.Ledger.Read(func(b *trust.Ledger) { out = b.Out(id) })
	if !out {
		return trust.DismissalTold{}
	}
	dismissal, err := trust.SignDismissal(rand.Reader, s.cfg.Own.Issuer, id, time.Now())
	if err != nil {
		s.cfg.Log.Warn("a revoked edge is not told so", slog.Any("error", err)) // it asks again
		return trust.DismissalTold{}
	}
	return trust.DismissalTold{Dismissal: &dismissal}
}
