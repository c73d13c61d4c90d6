package httpapi

import (
	"fmt"
	"net/http"
	"strings"

	"github.com/causeway-sync/causeway/internal/auth/token"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
)

// Entry says who is let in without a token, where there are tokens. Acts of administrators
// always need one.
type Entry uint8

// The entries.
const (
	Machine Entry = iota // whoever does not come through a proxy: the node listens on loopback
	Anybody
	Holders // nobody
)

// scope says what a route asks of a token.
type scope uint8

// The scopes. Those of places are about the session in the path, or the whole space.
const (
	toAll    scope = iota + 1 // no token is needed
	toEnter                   // any token; the answer has what it allows
	toStatus                  //
	toRead                    //
	toOpen                    // to write somewhere in the space: the body names the session
	toWrite                   //
	toErase                   //
	toAdmin                   //
	toJudge                   // to read a rollout, with the right to the node's own state
	toSteer                   // to write one, likewise
	toSearch                  // to read somewhere in the space
)

// String is what the description of the API says.
func (s scope) String() string {
	return [...]string{"", "none", "any", "status", "read", "write", "write", "erase", "admin", "read", "write", "read"}[s]
}

// reads reports whether the answers of a route show sessions.
func (s scope) reads() bool { return s == toRead || s == toSearch }

// protocol is what WebSockets speak. A browser cannot send headers with them, and offers its
// token as the name of another protocol, as with Kubernetes.
const (
	protocolName  = "causeway"
	protocolToken = protocolName + ".token."
)

const headerProtocol = "Sec-Websocket-Protocol"

// offers gives the first protocol that a client offers to speak and that protocol takes.
func offers(r *http.Request, protocol func(string) bool) (name string, ok bool) {
	for part := range strings.SplitSeq(strings.Join(r.Header.Values(headerProtocol), ","), ",") {
		if name = strings.TrimSpace(part); protocol(name) {
			return name, true
		}
	}
	return "", false
}

// bearer gives the token that came with a request.
func bearer(r *http.Request) (text string, ok bool) {
	scheme, text, _ := strings.Cut(r.Header.Get("Authorization"), " ")
	if strings.EqualFold(scheme, "Bearer") {
		return strings.TrimSpace(text), true
	}
	text, ok = offers(r, func(name string) bool { return strings.HasPrefix(name, protocolToken) })
	return strings.TrimPrefix(text, protocolToken), ok
}

// proxyHeaders tell that a request came through a proxy.
var proxyHeaders = []string{"Forwarded", "X-Forwarded-For", "Via"}

// identify says who asks. nil may do everything.
func (a *api) identify(r *http.Request) (*token.Claims, error) {
	if a.tokens == nil {
		return nil, nil
	}
	if text, ok := bearer(r); ok {
		return a.tokens.Check(text)
	}
	if a.entry == Holders {
		return nil, fmt.Errorf("the header Authorization: Bearer is missing: %w", token.ErrNeeded)
	}
	for _, name := range proxyHeaders {
		if a.entry == Machine && r.Header.Get(name) != "" {
			return nil, fmt.Errorf("%s tells that the request came through a proxy: %w", name, token.ErrNeeded)
		}
	}
	return token.Anybody(), nil
}

// whoOf gives the claims of a request's client; nil if the cluster has no tokens, or the client is not known yet.
func whoOf(r *http.Request) *token.Claims {
	who, _ := service.ClientOf(r.Context()) // the guard refuses a request that has no client
	return who
}

// authorized notes the claims of the client, and refuses what it may not do.
func (a *api) authorized(r *http.Request, want scope) (*http.Request, error) {
	if want == toAll {
		return r, nil
	}
	who, err := a.identify(r)
	if err != nil {
		return r, err
	}
	noteGranted(r.Context(), who)
	r = r.WithContext(service.WithClient(r.Context(), who))
	name, _ := session.NameOf(r.PathValue("session"))
	return r, may(who, want, r.PathValue("space"), name)
}

// may refuses a client that lacks what a route asks for in a session, or in the whole space for name "".
func may(who *token.Claims, want scope, space, name string) error {
	var action service.Action
	switch want {
	case toAll, toEnter:
		return nil
	case toStatus:
		action = service.ReadStatus{}
	case toAdmin:
		action = service.Administer{}
	case toOpen:
		action = service.Enter{Right: token.Write, Space: space}
	case toSearch:
		action = service.Enter{Right: token.Read, Space: space}
	case toRead:
		action = service.Read{Space: space, Session: name}
	case toWrite:
		action = service.Reach{Right: token.Write, Space: space, Session: name}
	case toErase:
		action = service.Reach{Right: token.Erase, Space: space, Session: name}
	case toJudge:
		action = service.JudgeRollout{Space: space, Session: name}
	case toSteer:
		action = service.SteerRollout{Space: space, Session: name}
	}
	return service.Permit(who, action)
}

// actorOf returns the author of a write: the subject of the token, or the name in the header if the token allows it.
func actorOf(r *http.Request) (string, error) {
	name, err := actor(r)
	if err != nil {
		return name, err
	}
	return service.ActorOf(whoOf(r), name, headerActor)
}

// challenge tells clients what is wrong with their token.
func challenge(code string) string {
	if code == "token_needed" {
		return `Bearer realm="causeway"`
	}
	return `Bearer realm="causeway", error="invalid_token", error_description="` + code + `"`
}
