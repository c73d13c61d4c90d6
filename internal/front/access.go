package front

import (
	"bytes"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"sync"

	"github.com/causeway-sync/causeway/internal/api/httpapi"
	"github.com/causeway-sync/causeway/internal/api/httpapi/access"
	"github.com/causeway-sync/causeway/internal/api/httpapi/admin"
	"github.com/causeway-sync/causeway/internal/api/mcpserver"
	"github.com/causeway-sync/causeway/internal/auth/accounts"
	"github.com/causeway-sync/causeway/internal/auth/audit"
	"github.com/causeway-sync/causeway/internal/auth/authn"
	"github.com/causeway-sync/causeway/internal/auth/credentials"
	"github.com/causeway-sync/causeway/internal/auth/secret"
	"github.com/causeway-sync/causeway/internal/auth/token"
	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/modelserver"
	"github.com/causeway-sync/causeway/internal/node"
	"github.com/causeway-sync/causeway/internal/run/config"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/service"
)

// AccessConfig says how clients get in.
type AccessConfig struct {
	API          string // address as it was configured
	Listener     net.Listener
	Monitor      *Monitor         // nil: there is none
	Data         string           // directory of the node
	Own          *credentials.Set // nil: the cluster was not founded
	Insecure     bool             // everybody is let in, also beyond loopback, without TLS
	Accounts     []string         // that are admitted besides root, the node's account and the group causeway
	TLS          TLSConfig
	Secrets      *secret.Reader // nil: reads files only
	Tokens       authn.Config
	Audit        string           // file; empty: none
	Administer   admin.Administer // nil: the node does not answer for the cluster's nodes
	Examine      service.Examine  // nil at an edge
	Adopt        service.Adopt    // nil at an edge
	AllowOrigins []string
	Hosts        []string
	Models       modelserver.Config

	tokens *authn.Tokens // set by OpenAccess, for the date of the web certificate
}

// Access is how clients get to a node's API.
type Access struct {
	cfg      AccessConfig
	node     *node.Node
	own      *credentials.Set // nil: the cluster was not founded
	tokens   *authn.Tokens    // nil likewise
	web      *webCertificate  // nil: the API speaks HTTP
	api      *httpapi.Server  // made by server
	accounts *accounts.Rule
	audit    *audit.Log
	models   *modelserver.Pool

	modelsFrom modelSources

	redisConns int // file descriptors that the API leaves to clients of Redis

	apiOnce sync.Once // sets api
}

// OpenAccess reads what there is about tokens and certificates.
//
//	listener  founded  speaks  who is let in
//	loopback  no       HTTP    the accounts that [accounts.Rule] admits; with Insecure all
//	loopback  yes      HTTP    the same; acts of administrators and proxies need a token
//	beyond    no       HTTP    everybody; only with Insecure
//	beyond    yes      HTTPS   who has a token; with Insecure as above
func OpenAccess(ctx context.Context, n *node.Node, c AccessConfig) (*Access, error) {
	a := &Access{cfg: c, node: n, own: c.Own, modelsFrom: modelSources{configured: c.Models}}
	a.accounts = accounts.NewRule(c.Accounts, c.Insecure)
	warnOfAccounts(a.accounts, n.Log())
	a.audit = audit.New(audit.Options{File: c.Audit, Node: n.Name(), Now: n.Wall, Written: a.audited})
	var err error
	if a.models, err = modelserver.New(ctx, c.Models, modelserver.Options{Secrets: c.Secrets, Log: n.Log(), Traces: n.Traces()}); err != nil {
		return nil, err
	}
	if a.own == nil {
		if len(c.Tokens.Files) > 0 {
			n.Log().Warn(noTokenFiles)
		}
		return a, nil
	}
	if a.tokens, err = authn.Open(a.own, c.Data, c.Tokens.Issuers, n.Clock(), n.Log()); err != nil {
		return nil, err
	}
	if records := a.tokens.Holding(); records != nil {
		n.HoldTrust(trust.RootID(a.own.Root), records)
	}
	a.openTokenFiles()
	if c.https() {
		c.tokens = a.tokens
		if a.web, err = newWebCertificate(ctx, n, c); err != nil {
			return nil, err
		}
	}
	if err := credentials.TellAddress(c.Data, a.URL()); err != nil {
		n.Log().Warn("commands do not find the API by the data directory", slog.Any("error", err))
	}
	return a, nil
}

func (c *AccessConfig) beyond() bool { return config.CheckListen("api", c.API, false) != nil }

// https reports whether the API is to speak HTTPS.
func (c *AccessConfig) https() bool { return c.Own != nil && c.beyond() && !c.Insecure }

// ShareRevocations has share tell the cluster of revoked tokens; it is called before Serve.
func (a *Access) ShareRevocations(share func(context.Context, token.Revocation) error) {
	a.tokens.ShareRevocations(share)
}

// ExchangeTrust names what exchanges trust records with other nodes; it is called before Serve.
func (a *Access) ExchangeTrust(with authn.TrustExchange) { a.tokens.ExchangeTrust(with) }

// PassRevocations has ask put a [trust.RevokeAsk] to the core; it is called before Serve.
func (a *Access) PassRevocations(ask func(context.Context, []byte) ([]byte, error)) {
	a.tokens.PassRevocations(ask)
}

// Revocation gives the revocation that an administrator asked for at an edge, and who that is. It
// returns [token.ErrMore] if who asks is no administrator here.
func (a *Access) Revocation(ask trust.RevokeAsk) (r token.Revocation, by *token.Claims, err error) {
	who, err := a.tokens.Check(ask.Token)
	switch {
	case err != nil:
		return r, nil, err
	case !who.Scope.Admin || ask.ID == "" && ask.Subject == "":
		return r, who, fmt.Errorf("revoke %q%q: %w", ask.ID, ask.Subject, token.ErrMore)
	}
	return a.tokens.Dated(token.Revocation{ID: ask.ID, Subject: ask.Subject, Order: ask.Order}), who, nil
}

// LinkChanged says that the link to the core has come or gone. Model servers are often behind the same line.
func (a *Access) LinkChanged() { a.models.Recheck() }

// RecordsMoved says that the cluster's records tell something new.
func (a *Access) RecordsMoved() { a.tokens.Reread() }

// WantsWeb reports whether the core is to be asked for a web certificate.
func (a *Access) WantsWeb() bool { return a.web != nil && a.web.wanted() }

// AskWeb gives the question, and what takes the answer.
func (a *Access) AskWeb() (trust.WebAsk, func(trust.WebTold) error, error) { return a.web.ask() }

// ToNeighbours is for connections to the APIs of other edges; nil if there is nothing to show.
func (a *Access) ToNeighbours() *tls.Config {
	if a.own == nil {
		return nil
	}
	return a.own.ToNeighbour()
}

// FromNeighbour says which edge made a request, and refuses a request that no edge made.
// Without HTTPS nobody can show a certificate: then whoever may read everything is let in,
// and the identity is nil.
func (a *Access) FromNeighbour(r *http.Request) (*trust.Identity, error) {
	if a.web == nil {
		return nil, a.api.ReadsAll(r)
	}
	who, err := a.own.Neighbour(r.TLS)
	return &who, err
}

// ByNeighbour refuses an answer of another edge with ops of a space that the edge may not write.
func (a *Access) ByNeighbour(state *tls.ConnectionState, answer []byte) error {
	if state == nil { // it is on this machine, or there are no certificates
		return nil
	}
	who, err := a.own.Neighbour(state)
	if err == nil {
		_, err = who.PassNear(answer)
	}
	return err
}

// NeighbourReads returns an error unless the edge at the other end of a connection may read a space.
func (a *Access) NeighbourReads(state *tls.ConnectionState, space string) error {
	who, err := a.own.Neighbour(state)
	if err == nil && !who.Reads(space) {
		err = trust.ErrSpace
	}
	return err
}

// Report adds to the node's status its model servers, whether it can check accounts, and who it is in its cluster.
func (a *Access) Report(st *service.Status) {
	a.models.Report(st)
	if err := a.accounts.Unsupported(); err != nil {
		st.AccountsUnchecked = err.Error()
	}
	if a.own == nil {
		return
	}
	c := a.own.Certificate()
	st.Trust = &service.TrustStatus{Root: trust.RootID(a.own.Root), Key: trust.KeyID(c), KeySince: c.NotBefore,
		Spaces: trust.FormatGrants(a.own.Rights().Spaces), Revocations: a.own.Revocations(), Impostors: a.own.Impostors()}
	if a.web != nil {
		if have := a.web.now.Load(); have != nil {
			st.Trust.WebCertificate = &service.WebValidity{From: have.Leaf.NotBefore, Until: have.Leaf.NotAfter}
		}
	}
}

// Serve answers clients until ctx ends; see [ServeAPI]. Around, unless nil, is asked first.
func (a *Access) Serve(ctx context.Context, around func(http.Handler) http.Handler) (err error) {
	defer a.audit.Flush()
	defer a.models.Close()
	srv := a.server()
	a.cfg.Monitor.show(srv.Monitoring())
	defer func() { err = errors.Join(err, a.cfg.Monitor.Close()) }()
	if around != nil {
		srv.HTTP.Handler = around(srv.HTTP.Handler)
	}
	l := forClients(a.cfg.Listener, a.redisConns)
	if a.web != nil { // outermost: the server looks there for the certificates that clients show
		l = tls.NewListener(l, a.web.config())
	}
	return lifecycle.Run(ctx,
		lifecycle.Part{Name: "clients", Run: func(ctx context.Context) error { return ServeAPI(ctx, srv, l) }},
		lifecycle.Part{Name: "access", Run: a.run}, lifecycle.Part{Name: "interrupted questions", Run: a.recoverQuestions})
}

// URL is where clients of this machine reach the API.
func (a *Access) URL() string {
	scheme, at := "http://", a.cfg.Listener.Addr().String()
	if a.web != nil {
		scheme = "https://"
	}
	if host, port, err := net.SplitHostPort(at); err == nil && net.ParseIP(host).IsUnspecified() {
		at = net.JoinHostPort("127.0.0.1", port)
	}
	return scheme + at
}

// server is shared by the API and the Redis endpoint. A second server would take the signals of other nodes away from
// the first.
func (a *Access) server() *httpapi.Server {
	a.apiOnce.Do(func() { a.api = a.newServer() })
	return a.api
}

func (a *Access) newServer() *httpapi.Server {
	o := httpapi.Options{Log: a.node.Log(), AllowOrigins: a.cfg.AllowOrigins, Hosts: a.cfg.Hosts, MaxClients: a.node.Admission().Clients(), Budget: a.node.Admission().Budget(), Agents: mcpserver.Handler, Files: a.node.Files(), Rollouts: a.node.Rollouts(), Traces: a.node.Traces(),
		Backup: a.node.Backup, Increment: a.node.Increment, ConfirmBackup: a.node.ConfirmBackup,
		Verify: a.node.Inventory().Verify, Serving: a.node.Serving, Erasures: a.node.Erasures, Eraser: a.node, Compact: a.node.Compact,
		Identity: admin.Identity{Cluster: a.node.Cluster(), Node: a.node.Name()}}
	o.Audit, o.Models, o.ModelQuota = a.audit, a.models, a.node.Admission()
	o.MaxModelCalls, o.Records = a.node.Admission().ModelCalls(), a.node
	o.Examine, o.Adopt = a.cfg.Examine, a.cfg.Adopt
	if own := a.own; own != nil {
		o.Tokens, o.Administer = a.tokens, a.cfg.Administer
		o.Pinned = func(space string) bool {
			m := own.Map()
			return m != nil && m.Rule(space).Pinned
		}
		o.Identity = admin.Identity{Cluster: own.Who.Cluster, Node: own.Who.Name, Root: trust.RootID(own.Root), Key: trust.KeyID(own.Chain[0])}
		switch {
		case a.cfg.Tokens.Require == authn.RequireAlways, a.web != nil:
			o.Entry = access.Holders
		case a.cfg.beyond():
			o.Entry = access.Anybody
		}
	}
	if o.Entry != access.Holders {
		o.Accounts = a.accounts
	}
	return httpapi.NewServer(a.node, o)
}

// recoverQuestions stores the questions that models were answering when the node last ended, and then waits until ctx ends.
func (a *Access) recoverQuestions(ctx context.Context) error {
	a.server().RecoverQuestions(ctx)
	<-ctx.Done()
	return ctx.Err()
}

// run keeps what access needs up to date until ctx ends.
func (a *Access) run(ctx context.Context) error {
	if a.tokens == nil {
		<-ctx.Done()
		return ctx.Err()
	}
	parts := []lifecycle.Part{{Name: "tokens", Run: a.tokens.Run}, {Name: "identity providers", Run: a.tokens.RunProviders},
		{Name: "token files", Run: a.watchTokens}}
	if a.web != nil {
		parts = append(parts, lifecycle.Part{Name: "web certificate", Run: a.web.Run})
	}
	return lifecycle.Run(ctx, parts...)
}

// Audit returns the node's audit log.
func (a *Access) Audit() *audit.Log { return a.audit }

// audited reports whether the audit file takes lines. A line that it does not take goes to the node's log.
func (a *Access) audited(line []byte, err error) {
	a.node.SetDegraded("audit", err != nil, "nobody is told of refusals and acts of administrators: %v", err)
	if err != nil {
		a.node.Log().Error("audit line not written", slog.String("line", string(bytes.TrimSpace(line))), slog.Any("error", err))
	}
}
