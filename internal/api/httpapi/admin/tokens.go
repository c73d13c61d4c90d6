package admin

import (
	"bytes"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/causeway-sync/causeway/internal/api/httpapi/access"
	"github.com/causeway-sync/causeway/internal/api/httpapi/exchange"
	"github.com/causeway-sync/causeway/internal/api/httpapi/parse"
	"github.com/causeway-sync/causeway/internal/api/httpapi/problem"
	"github.com/causeway-sync/causeway/internal/auth/audit"
	"github.com/causeway-sync/causeway/internal/auth/token"
)

// Identity says which node this is, and of which cluster.
type Identity struct {
	Cluster string `json:"cluster"`
	Root    string `json:"root,omitempty" doc:"fingerprint of the cluster's root certificate; absent if it was not founded"`
	Node    string `json:"node"`
	Key     string `json:"key,omitempty" doc:"fingerprint of the node's key; absent likewise"`
}

// tokenLife is how long a token lives that was asked for without an end.
const tokenLife = 12 * time.Hour

// The bodies of answers.
type (
	identityAnswer struct {
		Identity
		Time    time.Time  `json:"time" doc:"by the node's clock"`
		Subject string     `json:"subject,omitempty" doc:"whose the token is that came with the request"`
		Scope   string     `json:"scope,omitempty" doc:"what it allows"`
		Say     []string   `json:"say,omitempty" doc:"roles of messages that it allows; absent: all"`
		Actors  []string   `json:"actors,omitempty" doc:"other names that it allows"`
		Expires *time.Time `json:"expires_at,omitempty"`
	}
	tokenAnswer struct {
		Token   string    `json:"token"`
		ID      string    `json:"id" doc:"by which it can be revoked"`
		Expires time.Time `json:"expires_at"`
		Node    string    `json:"node,omitempty" doc:"it holds at this node only; absent: in the whole cluster"`
	}
	revokedAnswer struct {
		ID      string `json:"id,omitempty"`
		Subject string `json:"subject,omitempty"`
		Node    string `json:"node,omitempty" doc:"only this node refuses them; absent: the whole cluster"`
	}
)

// tokenSchema only describes the body.
type tokenSchema struct {
	Subject string   `json:"subject" doc:"who it is for: the actor of what is written with it"`
	Scope   string   `json:"scope" doc:"like write:store-42 status; see docs/secure/tokens.md"`
	Say     []string `json:"say,omitempty" doc:"roles that its messages may have; absent: those of your own token"`
	Actors  []string `json:"actors,omitempty" doc:"other names under which may be written, like agent-*"`
	For     string   `json:"for,omitempty" doc:"how long, like 30m; at most 2160h; absent: 12h, and no longer than yours"`
}

// exchangeSchema only describes the body.
type exchangeSchema struct {
	For string `json:"for,omitempty" doc:"how long, like 720h; absent: 12h; shortened to the provider's max_exchange, which is at most 720h"`
}

func (a *Handlers) showIdentity(w http.ResponseWriter, r *http.Request) error {
	answer := identityAnswer{Identity: a.identity, Time: time.Now().UTC()}
	if a.auth.Tokens != nil {
		answer.Time = a.auth.Tokens.Now().UTC()
	}
	if _, known := access.Bearer(r); known && a.auth.Tokens != nil {
		who, err := a.auth.Identify(r)
		if err != nil {
			return err
		}
		answer.Subject, answer.Scope, answer.Say, answer.Actors = who.Subject, who.Scope.String(), who.Say, who.Actors
		answer.Expires = &who.Expires
	}
	return exchange.Reply(w, http.StatusOK, &answer)
}

// tokenOwner returns the claims of a client that makes or revokes tokens, for which it needs a token itself.
func (a *Handlers) tokenOwner(r *http.Request) (*token.Claims, error) {
	who := access.ClaimsOf(r)
	switch {
	case a.auth.Tokens == nil:
		return nil, problem.New("not_found", "this cluster has no tokens: it was not founded")
	case who == nil || who.Subject == "":
		return nil, fmt.Errorf("to make one, show yours: %w", token.ErrNeeded)
	}
	return who, nil
}

func (a *Handlers) makeToken(w http.ResponseWriter, r *http.Request) error {
	who, err := a.tokenOwner(r)
	if err != nil {
		return err
	}
	body, err := exchange.ReadBody(w, r)
	if err != nil {
		return err
	}
	want, life, err := readToken(body)
	if err != nil {
		return err
	}
	want.Issued = a.auth.Tokens.Now().Truncate(time.Second)
	switch {
	case life != 0:
		want.Expires = want.Issued.Add(life)
	case who.Scope.Admin || who.Expires.After(want.Issued.Add(tokenLife)):
		want.Expires = want.Issued.Add(tokenLife)
	default:
		want.Expires = who.Expires
	}
	want.Lineage = who.ChildLineage()
	if want.Say == nil {
		want.Say = who.Say
	}
	if err := who.Narrower(&want); err != nil {
		return err
	}
	return a.replyToken(w, r, want)
}

// exchangeToken returns a token of the cluster for one of an identity provider: that one ends
// within the hour, and other nodes may not know the provider.
func (a *Handlers) exchangeToken(w http.ResponseWriter, r *http.Request) error {
	who, err := a.tokenOwner(r)
	if err != nil {
		return err
	}
	body, err := exchange.ReadBody(w, r)
	if err != nil {
		return err
	}
	life := tokenLife
	if len(bytes.TrimSpace(body)) > 0 {
		if err = parse.Object(body, func(rd parse.Reader, name string, v []byte) (err error) {
			if name != "for" {
				return parse.UnknownField(name)
			}
			life, err = readLife(rd, v, name)
			return err
		}); err != nil {
			return err
		}
	}
	own, err := who.Exchanged(a.auth.Tokens.Now(), life)
	if err != nil {
		return err
	}
	return a.replyToken(w, r, own)
}

func (a *Handlers) replyToken(w http.ResponseWriter, r *http.Request, c token.Claims) error {
	made, err := a.auth.Tokens.Make(r.Context(), c)
	if errors.Is(err, token.ErrInvalid) {
		return problem.New("invalid_body", "%v", err)
	}
	if err != nil {
		return err
	}
	access.DetailsOf(r.Context()).Token = audit.Made(made.ID, &c, made.Here)
	answer := tokenAnswer{Token: made.Text, ID: made.ID, Expires: c.Expires}
	if made.Here {
		answer.Node = a.identity.Node
	}
	w.Header().Set("Cache-Control", "no-store")
	return exchange.Reply(w, http.StatusCreated, &answer)
}

func readToken(b []byte) (c token.Claims, life time.Duration, err error) {
	text := ""
	err = parse.Object(b, func(rd parse.Reader, name string, v []byte) (err error) {
		switch name {
		case "subject":
			c.Subject, err = rd.String(v, name)
		case "scope":
			text, err = rd.String(v, name)
		case "say":
			c.Say, err = rd.Strings(v, name)
		case "actors":
			c.Actors, err = rd.Strings(v, name)
		case "for":
			life, err = readLife(rd, v, name)
		default:
			err = parse.UnknownField(name)
		}
		return err
	})
	if err != nil {
		return c, 0, err
	}
	if c.Subject == "" {
		return c, 0, problem.New("invalid_body", "subject is missing").At("subject")
	}
	if c.Scope, err = token.ParseScope(text); err != nil {
		return c, 0, problem.New("invalid_body", "scope: %v", err).At("scope")
	}
	if c.Scope.IsEmpty() {
		return c, 0, problem.New("invalid_body", "scope is missing or empty").At("scope")
	}
	return c, life, nil
}

func readLife(rd parse.Reader, v []byte, at string) (time.Duration, error) {
	s, err := rd.String(v, at)
	if err != nil {
		return 0, err
	}
	d, err := time.ParseDuration(s)
	if err != nil || d < time.Second || d > token.MaxLife {
		return 0, problem.New("invalid_body", `%s is %.40q, want a duration like "30m", from 1s to %v`, at, s, token.MaxLife).At(at)
	}
	return d, nil
}

func (a *Handlers) revokeToken(w http.ResponseWriter, r *http.Request) error {
	if _, err := a.tokenOwner(r); err != nil {
		return err
	}
	id := r.PathValue("id")
	if err := parse.CheckName(id, "id"); err != nil {
		return err
	}
	return a.revoke(w, r, token.Revocation{ID: id})
}

func (a *Handlers) revokeTokens(w http.ResponseWriter, r *http.Request) error {
	if _, err := a.tokenOwner(r); err != nil {
		return err
	}
	q := parse.NewQuery(r)
	subject := q.String("subject")
	if subject == "" {
		q.Fail("subject", "the subject of tokens")
	}
	if q.Err != nil {
		return q.Err
	}
	return a.revoke(w, r, token.Revocation{Subject: subject})
}

func (a *Handlers) revoke(w http.ResponseWriter, r *http.Request, what token.Revocation) error {
	by, _ := access.Bearer(r) // tokenOwner has seen that there is one
	here, err := a.auth.Tokens.Revoke(r.Context(), what, by)
	access.DetailsOf(r.Context()).Token = &audit.Token{ID: what.ID, Subject: what.Subject, Local: here}
	if err != nil {
		return err
	}
	answer := revokedAnswer{ID: what.ID, Subject: what.Subject}
	if here {
		answer.Node = a.identity.Node
	}
	return exchange.Reply(w, http.StatusOK, &answer)
}
