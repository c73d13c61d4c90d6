package relay

import (
	"crypto/ecdsa"
	"crypto/rand"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/causeway-sync/causeway/internal/auth/audit"
	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/cluster/gate"
)

// tellRevoked has the whole cluster know of a token that was revoked at an edge, if who did
// it may do that here too. The other core nodes hear of it a moment later.
func (r *Relay) tellRevoked(edge trust.Identity, m trust.Message) error {
	var ask trust.RevokeAsk
	if err := json.Unmarshal(m.Data, &ask); err != nil {
		return fmt.Errorf("question for a revocation: %w", err)
	}
	var told trust.RevokeTold
	revocation, by, err := r.Revocation(ask)
	if err == nil {
		err = r.Ledger.NoteRevocation(revocation)
	}
	r.auditRevocation(audit.Line{Token: &audit.Token{ID: ask.ID, Subject: ask.Subject}}.Of(by, edge.Name), err)
	if err != nil {
		told.Error = err.Error()
	}
	data, err := json.Marshal(told)
	if err != nil {
		return fmt.Errorf("answer to a revocation: %w", err)
	}
	return r.Bus.Publish(m.Reply, data)
}

// auditRevocation records a revocation that an edge passed on.
func (r *Relay) auditRevocation(line audit.Line, err error) {
	line.Via, line.Call, line.Answer = audit.Node, "revoke-token", audit.Answer(err)
	if line.Token.ID == "" {
		line.Call = "revoke-tokens"
	}
	if audit.LacksRight(line.Answer) {
		r.Audit.Refusal(line, line.Answer)
		return
	}
	r.Audit.Act(line)
}

// tellWeb makes a web certificate for an edge.
func (r *Relay) tellWeb(who trust.Identity, m trust.Message) error {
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
	web, err := trust.NewWeb(rand.Reader, r.WebDate(), r.Own.Issuer, who.Name, ask.Addresses, key)
	if err != nil {
		return err
	}
	data, err := json.Marshal(trust.WebTold{Certificate: web.Raw, Issuer: r.Own.Issuer.Certificate.Raw})
	if err != nil {
		return fmt.Errorf("answer with a web certificate: %w", err)
	}
	return r.Bus.Publish(m.Reply, data)
}

// endWithdrawal revokes the earlier certificates of an edge that has given up spaces.
func (r *Relay) endWithdrawal(edge gate.Visitor) (err error) {
	name := edge.Who.Name
	var records []string
	r.Ledger.Read(func(b *trust.Ledger) { records = b.GivenUp(name, edge.Certificate) })
	if len(records) == 0 {
		return nil
	}
	for _, record := range records {
		err = errors.Join(err, r.Ledger.Note(record, trust.Revoked{Node: name, At: time.Now()}))
	}
	r.Audit.Act(audit.Line{By: name, Via: audit.Node, Call: "withdraw-spaces", Target: &audit.Target{Name: name}, Answer: audit.Answer(err)})
	return err
}

// tellNews answers an edge that asks for what it should know of other nodes.
func (r *Relay) tellNews(to gate.Visitor, m *nats.Msg) error {
	var ask trust.NewsAsk
	if err := json.Unmarshal(m.Data, &ask); err != nil {
		return fmt.Errorf("question for news: %w", err)
	}
	if len(ask.Records) > 0 {
		if added, err := r.Ledger.TakeBack(to.Who.Name, ask.Records); added > 0 {
			r.Audit.Act(audit.Line{By: to.Who.Name, Via: audit.Node, Call: "return-records", Answer: audit.Answer(err)})
		}
		return r.Bus.Publish(m.Reply, []byte("{}"))
	}
	if err := r.endWithdrawal(to); err != nil {
		return err // the edge asks again
	}
	told := r.Ledger.News(ask)
	r.Ledger.Read(func(b *trust.Ledger) {
		if told.Certificate, told.Issuer = b.Newest(to.Who, to.Certificate); told.Certificate == nil {
			told.Narrower, told.Issuer = b.Narrower(to.Who, to.Certificate)
		}
		ask.Sent = ask.Sent && b.Retired(to.Certificate)
	})
	if ask.Sent {
		r.Retired(to.Who.Name)
	}
	answer, err := json.Marshal(told)
	if err != nil {
		return err
	}
	return r.Bus.Publish(m.Reply, answer)
}
