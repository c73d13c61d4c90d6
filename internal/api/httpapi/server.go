package httpapi

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"sync"
	"time"

	"github.com/causeway-sync/causeway/internal/api/httpapi/metrics"
	"github.com/causeway-sync/causeway/internal/api/httpapi/push"
	"github.com/causeway-sync/causeway/internal/auth/audit"
	"github.com/causeway-sync/causeway/internal/run/modelserver"
	"github.com/causeway-sync/causeway/internal/run/telemetry"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/service/limits"
	"github.com/causeway-sync/causeway/protocol/live"
)

// Limits of the HTTP side. Those of sessions and messages are in package session.
const (
	MaxBodyBytes   = 2 << 20  // of one request, unless it may carry large values; see [api.bodyLimit]
	MaxHeaderBytes = 32 << 10 // of all fields of a request's header
	DefaultPage    = 100
	MaxWait        = 5 * time.Minute // of a long poll; more is treated as this long

	MaxAddressBytes = 80 << 10 // of the address before them: with a version of as many nodes as a space may have

	HeaderTimeout = 5 * time.Second  // a client that dribbles its headers is cut off
	BodyTimeout   = 30 * time.Second // whole request
	AnswerTimeout = 60 * time.Second // from the end of the headers to the end of the answer
	idleTimeout   = 2 * time.Minute
)

// Options shape a server.
type Options struct {
	Log   *slog.Logger // nil discards
	Times live.Times   // of clients that stay connected; zero: [live.DefaultTimes]
	// AllowOrigins are other sites whose pages may use the API, checked by
	// [config.CheckOrigins].
	AllowOrigins []string
	// Hosts are names under which a proxy on this machine hands requests on; see
	// [ForeignHost].
	Hosts []string
	// Tokens says who clients are; nil: everybody may do everything.
	Tokens service.Tokens
	// Identity is shown to everybody.
	Identity Identity
	// Administer answers for the nodes of the cluster; nil: this node does not.
	Administer Administer
	// Entry says who needs none to get in.
	Entry Entry
	// Audit records who did what; nil: refusals are only counted.
	Audit *audit.Log
	// MaxClients may stay connected: by WebSockets, event streams and long polls
	// together. 0: [service.MaxConns]. Half as many connections may be idle, and twice
	// as many requests of HTTP/2 may be under way beyond the [OwnStreams] of each connection.
	MaxClients int
	// Budget is the memory for the requests and answers of clients; nil: they are not counted.
	Budget *limits.Budget
	// Agents serves agents at /mcp; nil: nothing is there.
	Agents Agents
	// Files keeps the files of sessions; nil: there are none.
	Files service.FileStore
	// Rollouts decides which versions applications use; nil: there are none.
	Rollouts service.Rollouts
	// Traces tells of calls, and of what reaches readers; nil: nobody asked for it.
	Traces *telemetry.Tracer
	// Backup writes a copy of the whole node, as of one commit.
	Backup service.Backup
	// Increment writes what an earlier backup lacks.
	Increment service.Increment
	// Verify checks a part of the node's stored data; nil: the node does not.
	Verify func(context.Context, service.CheckAsk) (service.Checked, error)
	// Erasures reports which nodes have finished erasures; nil: the node does not.
	Erasures service.Erasures
	// Eraser previews erasures, and makes those for all spaces; nil: the node does not.
	Eraser service.Eraser
	// Compact removes erased bytes from the node's disk; nil: the node does not.
	Compact func(context.Context, string) (service.Compacted, error)
	// Serving returns an error if the node is a core node that has no quorum, or is incomplete. It may be nil.
	Serving func() error
	// Pinned reports whether a space is pinned to its regions; nil: none is.
	Pinned func(space string) bool
	// Models answer the requests for responses; nil: the node calls no model.
	Models *modelserver.Pool
}

// Server serves the API. Both of its parts run together: HTTP serves, and
// Clients looks after those who stay connected.
type Server struct {
	HTTP    *http.Server
	Clients *push.Hub
	api     *api
}

// NewServer returns a server for svc with limits against slow and oversized
// requests. It has no address: call Serve of its HTTP part with a listener.
func NewServer(svc service.Service, o Options) *Server {
	log := o.Log
	if log == nil {
		log = slog.New(slog.DiscardHandler)
	}
	o.Log = log
	a := newAPI(svc, o)
	clients := cmp.Or(o.MaxClients, service.MaxConns)
	s := &Server{Clients: a.hub, api: a, HTTP: &http.Server{
		Handler:           tellKeepAlive(shared(o.AllowOrigins, newHTTP2Streams(log, 2*clients, a.guarded()))),
		ReadHeaderTimeout: HeaderTimeout,
		ReadTimeout:       BodyTimeout,
		WriteTimeout:      AnswerTimeout,
		IdleTimeout:       idleTimeout,
		MaxHeaderBytes:    MaxHeaderBytes + MaxAddressBytes,
		ErrorLog:          slog.NewLogLogger(log.Handler(), slog.LevelDebug),
		ConnState:         newIdleConns(clients / 2).note,
		ConnContext:       countStreams,
		HTTP2:             http2Config(),
	}}
	s.HTTP.RegisterOnShutdown(a.openai.Close)
	return s
}

// Handler returns the API of svc. Nobody looks after its clients that stay
// connected: they get no heartbeats. See [NewServer].
func Handler(svc service.Service, log *slog.Logger) http.Handler {
	if log == nil {
		log = slog.New(slog.DiscardHandler)
	}
	return newAPI(svc, Options{Log: log}).guarded()
}

// newAPI keeps svc only behind its guard and in the hub, which checks each subscriber itself.
func newAPI(svc service.Service, o Options) *api {
	a := &api{
		svc: service.NewGuard(svc), log: o.Log, mux: http.NewServeMux(), origins: o.AllowOrigins, hosts: hostsOf(&o), tokens: o.Tokens, entry: o.Entry, audit: auditor{cmp.Or(o.Audit, audit.New(audit.Options{}))}, identity: o.Identity,
		administer: service.ForAdministrators(o.Administer), traces: o.Traces, copies: service.GuardBackup(o.Backup), budget: o.Budget,
		increments: service.GuardIncrement(o.Increment),
		verifies:   service.ForAdministrators(o.Verify), serves: o.Serving, metrics: metrics.NewRegistry(o.Log),
		digesting: make(chan struct{}, 1), erasures: service.GuardErasures(o.Erasures), compacts: service.ForAdministrators(o.Compact),
		eraser: service.GuardEraser(o.Eraser),
	}
	a.hub = push.NewHub(shortSource{svc, a}, push.Options{Times: o.Times, MaxConns: o.MaxClients, Log: o.Log, Traces: o.Traces})
	if o.Files == nil {
		o.Files = noFiles{}
	}
	if o.Rollouts == nil {
		o.Rollouts = noRollouts{}
	}
	a.files, a.rollouts = a.svc.Files(o.Files), a.svc.Rollouts(o.Rollouts)
	a.gate, _ = svc.(service.Admitter)
	a.host = a.svc.Host()
	a.upgrader = sync.OnceValue(a.sockets)
	a.routed = Answering(a.log, a.tus(a.mux))
	a.mount()
	a.mountOpenAI(svc, &o)
	a.mux.HandleFunc("GET "+consolePath, a.serveConsole)
	if o.Agents != nil {
		a.mux.Handle(agentsPath, a.agents(o.Agents))
	}
	return a
}

// guarded refuses what pages of other sites ask for, and everything without a token that
// came under a foreign name.
func (a *api) guarded() http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if err := a.rightHost(r); err != nil {
			a.refuse(w, r, err)
			return
		}
		if headerBytes(r) > MaxHeaderBytes {
			w.Header().Set("Connection", "close")
			p := problem("headers_too_large", "all together may be %d bytes", MaxHeaderBytes)
			writeProblem(w, r, a.log, p.limit(MaxHeaderBytes))
			return
		}
		if err := a.crossOrigin(r); err != nil {
			a.refuse(w, r, err)
			return
		}
		a.serveHeld(w, r)
	})
}

// rightHost refuses clients that came under a foreign name and would be let in without a token.
// Clients with a token may use any name: before they show the token they ask, by the same name,
// whose node this is.
func (a *api) rightHost(r *http.Request) error {
	if a.tokens != nil {
		if _, known := bearer(r); known || a.entry == Holders || r.URL.Path == identityPath {
			return nil
		}
	}
	return a.ownHost(r)
}

// ownHost refuses a request for which [ForeignHost] holds.
func (a *api) ownHost(r *http.Request) error {
	if !ForeignHost(r, a.hosts) {
		return nil
	}
	return problem("wrong_host", "%.80q does not name this machine", r.Host).at("Host")
}

// ReadsAll refuses clients that may not read all spaces, and pages of other sites. What
// is served beside the API asks it about those who show no certificate.
func (s *Server) ReadsAll(r *http.Request) error {
	if err := s.api.rightHost(r); err != nil {
		return err
	}
	if err := s.api.crossOrigin(r); err != nil {
		return err
	}
	who, err := s.api.identify(r)
	if err != nil {
		return err
	}
	return may(who, toRead, "*", "")
}

// refuse answers what comes to no route.
func (a *api) refuse(w http.ResponseWriter, r *http.Request, err error) {
	a.audit.note(r, fmt.Sprintf("%.10s %.200s", r.Method, r.URL.Path), toAll, "", "", err)
	writeProblem(w, r, a.log, err)
}

// headerBytes counts a request's header as it is sent, but for a version, which may be as
// long here as in the address.
func headerBytes(r *http.Request) (n int) {
	for name, values := range r.Header {
		if name == "Last-Event-Id" {
			continue
		}
		for _, v := range values {
			n += len(name) + len(": \r\n") + len(v)
		}
	}
	return n
}

// extendDeadlines lets a long poll outlive the server's timeouts. A test
// recorder has no deadlines to extend.
func extendDeadlines(w http.ResponseWriter, wait time.Duration) error {
	rc := http.NewResponseController(w)
	until := time.Now().Add(wait + AnswerTimeout)
	for _, set := range []func(time.Time) error{rc.SetReadDeadline, rc.SetWriteDeadline} {
		if err := set(until); err != nil && !errors.Is(err, http.ErrNotSupported) {
			return err
		}
	}
	return nil
}
