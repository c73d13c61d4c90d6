package admin

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/trust"
)

// grant gives a node more spaces, by another certificate for its key.
func (s *Service) grant(ctx context.Context, g trust.Granting) (trust.AdminTold, error) {
	return s.renew(ctx, g.Node, func(b *trust.Ledger) (r trust.Renewal, err error) {
		r.Who, r.Record, r.Have, err = b.Grant(g)
		return r, err
	})
}

// withdraw has an edge give up spaces.
func (s *Service) withdraw(ctx context.Context, w trust.Withdrawing) (trust.AdminTold, error) {
	return s.renew(ctx, w.Node, func(b *trust.Ledger) (trust.Renewal, error) { return b.Withdraw(w) })
}

// renew makes and records the certificate that decide asks for.
func (s *Service) renew(ctx context.Context, name string, decide func(*trust.Ledger) (trust.Renewal, error)) (trust.AdminTold, error) {
	for range joinTries {
		var r trust.Renewal
		var turn int
		var err error
		s.cfg.Ledger.Read(func(b *trust.Ledger) { r, err = decide(b); turn = b.Turn(name) })
		if err == nil {
			err = s.checkSpaces(r.Who)
		}
		if err != nil {
			return trust.AdminTold{}, err
		}
		var records []string
		if r.Record != "" {
			now := time.Now()
			made, err := trust.NewNode(rand.Reader, r.Have.NotBefore, s.cfg.Own.Issuer, r.Who, r.Have.PublicKey)
			if err != nil {
				return trust.AdminTold{}, err
			}
			first, err := s.cfg.Ledger.Write(ctx, r.Record, trust.Joined{Node: made.Raw, Turn: turn, At: now, Supersedes: r.Supersedes})
			if err != nil {
				return trust.AdminTold{}, fmt.Errorf("write down the certificate of %s: %w", name, err)
			}
			if !first { // another core node was asked at the same time
				continue
			}
			records = append(records, r.Record)
		}
		known, err := s.known(ctx, records)
		told := trust.AdminTold{Known: known}
		s.cfg.Ledger.Read(func(b *trust.Ledger) {
			for _, n := range b.Nodes() {
				if n.Name == name {
					told.Nodes = append(told.Nodes, adminNode(n))
				}
			}
		})
		return told, err
	}
	return trust.AdminTold{}, errors.New("too many change the rights of the node at once")
}
