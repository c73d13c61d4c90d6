package admin

import (
	"context"
	"crypto/rand"
	"log/slog"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/audit"
	"github.com/causeway-sync/causeway/internal/auth/trust"
)

// answerDismissal tells a node that is not let in whether its certificate is out for good, and whether to erase its data.
func (s *Service) answerDismissal(_ context.Context, subject string, ask []byte) any {
	id := subject[strings.LastIndexByte(subject, '.')+1:]
	s.cfg.Ledger.RecordStrangers() // the edge was refused a moment ago, perhaps without a record
	var out, erase bool
	var name, erasure string
	var removal *trust.Record
	s.cfg.Ledger.Read(func(b *trust.Ledger) {
		out, name, erasure, removal = b.Out(id), b.NameOf(id), b.Erasure(id), b.Removal(id)
		erase = b.MustErase(id)
	})
	if !out && removal == nil {
		return trust.DismissalTold{}
	}
	dismissal, err := trust.SignDismissal(rand.Reader, s.cfg.Own.Issuer, id, time.Now(), erase)
	if err != nil {
		s.cfg.Log.Warn("a revoked edge is not told so", slog.Any("error", err)) // it asks again
		return trust.DismissalTold{}
	}
	if erasure == trust.EraseOrdered && string(ask) == trust.DismissalAsk {
		s.cfg.Audit.Act(audit.Line{By: name, Via: audit.Node, Call: "erase-node", Target: &audit.Target{Name: name}, Answer: audit.Answer(nil)})
		if err := s.cfg.Ledger.Note(trust.DeliveredRecord(id), trust.Revoked{Node: name, At: time.Now()}); err != nil {
			s.cfg.Log.Warn("delivery of an order to erase not recorded", slog.String("node", name), slog.Any("error", err))
		}
	}
	return trust.DismissalTold{Dismissal: &dismissal, Removal: removal}
}
