package access

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"strings"

	"github.com/causeway-sync/causeway/internal/api/httpapi/parse"
	"github.com/causeway-sync/causeway/internal/auth/accounts"
	"github.com/causeway-sync/causeway/internal/auth/token"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/service/intake"
	"github.com/causeway-sync/causeway/internal/session"
)

// Entry says who may call without a token in a cluster that has tokens. Calls for administrators
// always need one.
type Entry uint8

// The entries.
const (
	Machine Entry = iota // admitted accounts, unless they pass a request on as a proxy: the node listens on loopback
	Anybody
	Holders // nobody
)

// Scope says what a route asks of a token.
type Scope uint8

// The scopes. ToRead, ToWrite and ToErase apply to the session in the path, or the whole space.
const (
	ToAll    Scope = iota + 1 // no token is needed
	ToEnter                   // any token; the answer has what it allows
	ToStatus                  //
	ToRead                    //
	ToOpen                    // to write somewhere in the space: the body names the session
	ToWrite                   //
	ToErase                   //
	ToAdmin                   //
	ToJudge                   // to read a rollout, with the right to the node's own state
	ToSteer                   // to write one, likewise
	ToSearch                  // to read somewhere in the space
	ToScrape                  // like ToStatus, but every account of the machine is admitted
)

// String is what the description of the API says.
func (s Scope) String() string {
	return [...]string{"", "none", "any", "status", "read", "write", "write", "erase", "admin", "read", "write", "read", "status"}[s]
}

// Reads reports whether the answers of a route show sessions.
func (s Scope) Reads() bool { return s == ToRead || s == ToSearch }

// protocol is what WebSockets speak. A browser cannot send headers with them, and offers its
// token as the name of another protocol, as with Kubernetes.
const (
	protocolName  = "causeway"
	protocolToken = protocolName + ".token."
)

const headerProtocol = "Sec-Websocket-Protocol"

// offers returns the first WebSocket protocol that the client offers and that the function accepts.
func offers(r *http.Request, protocol func(string) bool) (name string, ok bool) {
	for part := range strings.SplitSeq(strings.Join(r.Header.Values(headerProtocol), ","), ",") {
		name = strings.TrimSpace(part)
		if protocol(name) {
			return name, true
		}
	}
	return "", false
}

// Bearer returns the token that came with a request.
func Bearer(r *http.Request) (text string, ok bool) {
	scheme, text, _ := strings.Cut(r.Header.Get("Authorization"), " ")
	if strings.EqualFold(scheme, "Bearer") {
		return strings.TrimSpace(text), true
	}
	text, ok = offers(r, func(name string) bool { return strings.HasPrefix(name, protocolToken) })
	return strings.TrimPrefix(text, protocolToken), ok
}

// proxyHeaders tell that a request came through a proxy. They stop a proxy that runs as an admitted account, such as root.
var proxyHeaders = []string{"Forwarded", "X-Forwarded-For", "Via"}

// Authenticator finds out who the client of a request is, and keeps checking its token while the request runs.
type Authenticator struct {
	Tokens   service.Tokens // nil: every admitted account may do everything
	Entry    Entry
	Accounts *accounts.Rule // of clients without a token; nil: all are admitted
	Log      *slog.Logger
	// Writes reports whether the answer to a request is the outcome of a write, which is sent even if the token has ended.
	Writes func(*http.Request) bool
}

// Identify returns the claims of a request's client. nil claims may do everything.
func (a *Authenticator) Identify(r *http.Request) (*token.Claims, error) {
	if a.Tokens == nil {
		return nil, a.checkAccount(r)
	}
	if text, ok := Bearer(r); ok {
		return a.Tokens.Check(text)
	}
	if a.Entry == Holders {
		return nil, fmt.Errorf("the header Authorization: Bearer is missing; with an API beyond loopback or tokens.require: always, "+
			"programs on the node's own machine need it too: %w", token.ErrNeeded)
	}
	for _, name := range proxyHeaders {
		if a.Entry == Machine && r.Header.Get(name) != "" {
			return nil, fmt.Errorf("%s tells that the request came through a proxy: %w", name, token.ErrNeeded)
		}
	}
	if err := a.checkAccount(r); err != nil {
		return nil, err
	}
	return token.Anybody(), nil
}

// callerKey is the key under which the context of a connection has its [*accounts.Caller].
type callerKey struct{}

// WithCaller returns the context for the requests of a new connection, which says whose connection it is.
func (a *Authenticator) WithCaller(ctx context.Context, conn net.Conn) context.Context {
	if a.Accounts == nil {
		return ctx
	}
	return context.WithValue(ctx, callerKey{}, a.Accounts.Identify(conn))
}

// WithCallerOf returns the context for a call that is made in the name of a request's client.
func WithCallerOf(ctx context.Context, r *http.Request) context.Context {
	return context.WithValue(ctx, callerKey{}, r.Context().Value(callerKey{}))
}

// checkAccount refuses a request whose connection does not belong to an admitted account.
func (a *Authenticator) checkAccount(r *http.Request) error {
	if a.Accounts == nil {
		return nil
	}
	caller, ok := r.Context().Value(callerKey{}).(*accounts.Caller)
	if !ok {
		return fmt.Errorf("the request came by no connection: %w", token.ErrNeeded)
	}
	return caller.Check()
}

// Scraper returns the claims of a client that may read only the metrics. It may read no session, so the metrics name none.
func Scraper() *token.Claims { return &token.Claims{Scope: token.Scope{Status: true}} }

// ClaimsOf returns the claims of a request's client; nil if the cluster has no tokens, or the client is not known yet.
func ClaimsOf(r *http.Request) *token.Claims {
	who, _ := service.ClientOf(r.Context()) // the guard refuses a request that has no client
	return who
}

// Authorize notes the claims of the client, and refuses what it may not do.
func (a *Authenticator) Authorize(r *http.Request, want Scope) (*http.Request, error) {
	if want == ToAll {
		return r, nil
	}
	who, err := a.Identify(r)
	if _, refused := errors.AsType[*accounts.RefusedError](err); refused && want == ToScrape {
		who, err = Scraper(), nil
	}
	if err != nil {
		return r, err
	}
	NoteGranted(r.Context(), who)
	r = r.WithContext(service.WithClient(r.Context(), who))
	if want == ToErase && r.PathValue("space") == "" && r.URL.Query().Get("permitted") == "true" {
		return r, service.Permit(who, service.EraseSomeSpace{}) // [service.EraserGuard] checks each space
	}
	name, _ := session.NameOf(r.PathValue("session"))
	return r, Check(who, want, r.PathValue("space"), name)
}

// Check refuses a client that lacks what a route asks for in a session, or in the whole space for name "".
func Check(who *token.Claims, want Scope, space, name string) error {
	var action service.Action
	switch want {
	case ToAll, ToEnter:
		return nil
	case ToStatus, ToScrape:
		action = service.ReadStatus{}
	case ToAdmin:
		action = service.Administer{}
	case ToOpen:
		action = service.Enter{Right: token.Write, Space: space}
	case ToSearch:
		action = service.Enter{Right: token.Read, Space: space}
	case ToRead:
		action = service.Read{Space: space, Session: name}
	case ToWrite:
		action = service.Reach{Right: token.Write, Space: space, Session: name}
	case ToErase:
		action = service.Reach{Right: token.Erase, Space: space, Session: name}
	case ToJudge:
		action = service.JudgeRollout{Space: space, Session: name}
	case ToSteer:
		action = service.SteerRollout{Space: space, Session: name}
	}
	return service.Permit(who, action)
}

// ActorOf returns the author of a write: the subject of the token, or the name in the header if the token allows it.
func ActorOf(r *http.Request) (string, error) {
	name, err := parse.Actor(r)
	if err != nil {
		return name, err
	}
	return service.ActorOf(ClaimsOf(r), name, parse.HeaderActor)
}

// AgreedProtocol returns the header line for the handshake of a WebSocket whose client offered our protocol, or "".
func AgreedProtocol(r *http.Request) string {
	if _, ok := offers(r, func(name string) bool { return name == protocolName }); !ok {
		return ""
	}
	return headerProtocol + ": " + protocolName + "\r\n"
}

// ClientOf names the client: by the subject of the token, or the actor, or the address without one.
func ClientOf(r *http.Request) string {
	return intake.ClientOf(cmp.Or(SubjectOf(r), r.Header.Get(parse.HeaderActor)), r.RemoteAddr)
}

// SubjectOf returns the subject of the request's token, or "" without one.
func SubjectOf(r *http.Request) string {
	if who := ClaimsOf(r); who != nil {
		return who.Subject
	}
	return ""
}

// SameClient returns an empty request with the address and the credentials of r. It is the template for the calls
// that a client makes over a WebSocket or by MCP.
func SameClient(r *http.Request) *http.Request {
	t := &http.Request{
		Proto: r.Proto, ProtoMajor: r.ProtoMajor, ProtoMinor: r.ProtoMinor,
		Host: r.Host, RemoteAddr: r.RemoteAddr, TLS: r.TLS, Header: http.Header{},
	}
	for _, name := range append([]string{"Authorization", headerProtocol, parse.HeaderActor}, proxyHeaders...) {
		if values, ok := r.Header[name]; ok {
			t.Header[name] = values
		}
	}
	return t
}
