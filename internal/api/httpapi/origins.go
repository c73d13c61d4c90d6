package httpapi

import (
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/causeway-sync/causeway/internal/api/httpapi/parse"
	"github.com/causeway-sync/causeway/internal/api/httpapi/problem"
	"github.com/causeway-sync/causeway/internal/run/config"
)

// What pages of allowed origins may use beyond what browsers give every page.
const (
	sharedMethods = "GET, HEAD, POST, PUT, PATCH, DELETE"
	takenHeaders  = "Authorization, Content-Type, If-None-Match, Last-Event-ID, Traceparent, Tracestate, " +
		parse.HeaderIfMatch + ", " + parse.HeaderKey + ", " + parse.HeaderDurability + ", " + headerPriority + ", " + headerVisit + ", " +
		parse.HeaderActor + ", " + parse.HeaderVersion + ", " +
		parse.HeaderAfter + ", " + parse.HeaderAge + ", " + tusTakenHeaders + ", Repr-Digest, Content-Digest, Range, " + openaiHeaders + ", " +
		agentsHeaders
	shownHeaders = "ETag, Location, Retry-After, X-Should-Retry, " + parse.HeaderVersion + ", " + parse.HeaderReplayed + ", " + parse.HeaderSeen + ", " + headerBehind + ", " +
		parse.HeaderAfter + ", " + headerLimit + ", " + headerPolicy + ", " + parse.HeaderIgnored + ", " + parse.HeaderAway + ", " + headerNotCovered + ", " + tusShownHeaders
)

// preflightSeconds is how long a browser may remember that it may ask.
const preflightSeconds = "7200"

// origins are sites whose pages may use the API; see [config.CheckOrigins].
type origins struct {
	allowed []string
	hosts   []string // theirs, and those of [Options]
}

// AllowOrigins replaces [Options].AllowOrigins. Streams that are open stay open.
func (s *Server) AllowOrigins(allowed []string) { s.api.allowOrigins(allowed) }

func (a *api) allowOrigins(allowed []string) {
	o := &origins{allowed: allowed, hosts: slices.Clone(a.hosts)}
	for _, origin := range allowed {
		if u, err := url.Parse(strings.TrimSuffix(origin, config.AnyPort)); err == nil {
			o.hosts = append(o.hosts, u.Hostname())
		}
	}
	a.origins.Store(o)
}

func (o *origins) has(origin string) bool {
	return slices.ContainsFunc(o.allowed, func(allowed string) bool {
		host, any := strings.CutSuffix(allowed, config.AnyPort)
		port, same := strings.CutPrefix(origin, host)
		return allowed == origin || any && same && (port == "" || port[0] == ':')
	})
}

// crossOrigin refuses calls that pages of other sites ask for: writes, WebSockets, and also
// reads under /v1/, whose answers such a page never sees, but which cost much or have
// spaces fetched.
func (a *api) crossOrigin(r *http.Request) error {
	origin, checked := r.Header.Get("Origin"), r
	reads := r.Method == http.MethodGet || r.Method == http.MethodHead
	if reads && strings.HasPrefix(r.URL.Path, "/v1/") && r.Header.Get("Sec-Fetch-Site") != "same-site" {
		checked = asWrite(r)
	}
	if a.guard.Check(checked) == nil || a.origins.Load().has(origin) {
		return nil
	}
	return problem.New("cross_origin", "the request comes from a page of %.80q", origin)
}

// asWrite is the request as if it would write: then pages of other sites are refused.
func asWrite(r *http.Request) *http.Request {
	w := *r
	w.Method = http.MethodPost
	return &w
}

// shared lets browsers show the answers of next to pages of the allowed
// origins, and to no others (the CORS protocol of https://fetch.spec.whatwg.org).
func (a *api) shared(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		h, origin, sites := w.Header(), r.Header.Get("Origin"), a.origins.Load()
		if len(sites.allowed) > 0 {
			h.Add("Vary", "Origin")
		}
		if !sites.has(origin) {
			next.ServeHTTP(w, r)
			return
		}
		h.Set("Access-Control-Allow-Origin", origin)
		if r.Method == http.MethodOptions && r.Header.Get("Access-Control-Request-Method") != "" {
			h.Set("Access-Control-Allow-Methods", sharedMethods)
			h.Set("Access-Control-Allow-Headers", takenHeaders)
			h.Set("Access-Control-Max-Age", preflightSeconds)
			w.WriteHeader(http.StatusNoContent)
			return
		}
		h.Set("Access-Control-Expose-Headers", shownHeaders)
		next.ServeHTTP(w, r)
	})
}
