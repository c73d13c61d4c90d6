package admin

import (
	"context"
	"crypto/rand"
	"crypto/x509"
	"errors"
	"fmt"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/trust"
)

// grant gives a node more spaces, by another certificate for its key.
func (s *Service) grant(ctx context.Context, g trust.Granting) (trust.AdminTold, error) {
	for range joinTries {
		var who trust.Identity
		var record string
		var have *x509.Certificate
		var turn int
		var err error
		s.cfg.Ledger.Read(func(b *trust.Ledger) { who, record, have, err = b.Grant(g); turn = b.Turn(g.Node) })
		if err == nil {
			err = s.checkSpaces(who)
		}
		if err != nil {
			return trust.AdminTold{}, err
		}
		var records []string
		if record != "" {
			now := time.Now()
			made, err := trust.NewNode(rand.Reader, have.NotBefore, s.cfg.Own.Issuer, who, have.PublicKey)
			if err != nil {
				return trust.AdminTold{}, err
			}
			first, err := s.cfg.Ledger.Write(ctx, record, trust.Joined{Node: made.Raw, Turn: turn, At: now})
			if err != nil {
				return trust.AdminTold{}, fmt.Errorf("write down the certificate of %s: %w", g.Node, err)
			}
			if !first { // another core node was asked at the same time
				continue
			}
			records = append(records, record)
		}
		known, err := s.known(ctx, records)
		return trust.AdminTold{Known: known, Nodes: []trust.AdminNode{adminNode(trust.Node{Identity: who, Certificate: have})}}, err
	}
	return trust.AdminTold{}, errors.New("too many change the rights of the node at once")
}
