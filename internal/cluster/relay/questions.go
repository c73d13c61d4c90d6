package relay

import (
	"context"
	"crypto/ecdsa"
	"crypto/rand"
	"crypto/sha256"
	"crypto/x509"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/audit"
	"github.com/causeway-sync/causeway/internal/auth/token"
	"github.com/causeway-sync/causeway/internal/auth/trust"
)

// shareRevocation has the whole cluster know of a token that was revoked here.
func (c *Core) shareRevocation(ctx context.Context, r token.Revocation) error {
	name, body, err := recordOf(r)
	if err != nil {
		return err
	}
	return c.ledger.announce(ctx, name, body)
}

func recordOf(r token.Revocation) (name string, body json.RawMessage, err error) {
	if body, err = json.Marshal(r); err != nil {
		return "", nil, fmt.Errorf("share revoked token: %w", err)
	}
	sum := sha256.Sum256(body)
	return trust.TokenRecord(hex.EncodeToString(sum[:16])), body, nil
}

// tellRevoked has the whole cluster know of a token that was revoked at an edge, if who did
// it may do that here too. The other core nodes hear of it a moment later.
func (c *Core) tellRevoked(edge trust.Identity, m trust.Message) error {
	var ask trust.RevokeAsk
	if err := json.Unmarshal(m.Data, &ask); err != nil {
		return fmt.Errorf("question for a revocation: %w", err)
	}
	var told trust.RevokeTold
	r, by, err := c.access.Revocation(ask)
	if err == nil {
		var name string
		var body json.RawMessage
		if name, body, err = recordOf(r); err == nil {
			_, err = c.ledger.note(name, body)
		}
	}
	c.auditRevocation(audit.Line{Token: &audit.Token{ID: ask.ID, Subject: ask.Subject}}.Of(by, edge.Name), err)
	if err != nil {
		told.Error = err.Error()
	}
	data, err := json.Marshal(told)
	if err != nil {
		return fmt.Errorf("answer to a revocation: %w", err)
	}
	return c.bus.Publish(m.Reply, data)
}

// auditRevocation records a revocation that an edge passed on.
func (c *Core) auditRevocation(line audit.Line, err error) {
	line.Via, line.Call, line.Answer = audit.Node, "revoke-token", audit.Answer(err)
	if line.Token.ID == "" {
		line.Call = "revoke-tokens"
	}
	if audit.LacksRight(line.Answer) {
		c.access.Audit().Refusal(line, line.Answer)
		return
	}
	c.access.Audit().Act(line)
}

// tellWeb makes a web certificate for an edge.
func (c *Core) tellWeb(who trust.Identity, m trust.Message) error {
	var ask trust.WebAsk
	if err := json.Unmarshal(m.Data, &ask); err != nil {
		return fmt.Errorf("question for a web certificate: %w", err)
	}
	key, err := x509.ParsePKIXPublicKey(ask.Key)
	if _, ok := key.(*ecdsa.PublicKey); err == nil && !ok {
		err = errors.New("it is no ECDSA key")
	}
	if err != nil {
		return fmt.Errorf("key for a web certificate: %w", err)
	}
	web, err := trust.NewWeb(rand.Reader, time.Now(), c.own.Issuer, who.Name, ask.Addresses, key)
	if err != nil {
		return err
	}
	data, err := json.Marshal(trust.WebTold{Certificate: web.Raw, Issuer: c.own.Issuer.Certificate.Raw})
	if err != nil {
		return fmt.Errorf("answer with a web certificate: %w", err)
	}
	return c.bus.Publish(m.Reply, data)
}
