package httpapi

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"github.com/causeway-sync/causeway/internal/api/httpapi/access"
	"github.com/causeway-sync/causeway/internal/api/httpapi/admin"
	"github.com/causeway-sync/causeway/internal/api/httpapi/exchange"
	"github.com/causeway-sync/causeway/internal/api/httpapi/metrics"
	"github.com/causeway-sync/causeway/internal/api/httpapi/problem"
	"github.com/causeway-sync/causeway/internal/api/httpapi/push"
	"github.com/causeway-sync/causeway/internal/api/httpapi/route"
	"github.com/causeway-sync/causeway/internal/api/httpapi/stream"
	"github.com/causeway-sync/causeway/internal/api/openaiapi"
	"github.com/causeway-sync/causeway/internal/auth/accounts"
	"github.com/causeway-sync/causeway/internal/auth/audit"
	"github.com/causeway-sync/causeway/internal/auth/token"
	"github.com/causeway-sync/causeway/internal/modelserver"
	"github.com/causeway-sync/causeway/internal/run/process"
	"github.com/causeway-sync/causeway/internal/run/telemetry"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/service/intake"
	"github.com/causeway-sync/causeway/internal/service/limits"
	"github.com/causeway-sync/causeway/protocol/live"
)

// Limits of a request's head, and of idle connections.
const (
	MaxHeaderBytes  = 32 << 10 // of all fields of a request's header
	MaxAddressBytes = 80 << 10 // of the address before them: with a version of as many nodes as a space may have
	idleTimeout     = 2 * time.Minute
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
	// Tokens says who clients are; nil: every admitted account may do everything.
	Tokens service.Tokens
	// Accounts says which accounts are admitted without a token; nil: all. It must be nil if the server speaks TLS.
	Accounts *accounts.Rule
	// Identity is shown to everybody.
	Identity admin.Identity
	// Administer answers for the nodes of the cluster; nil: this node does not.
	Administer admin.Administer
	// Examine asks an edge for its status and log; nil: this is no core node.
	Examine service.Examine
	// Adopt adds an id to those of the cluster; nil: this is no core node.
	Adopt service.Adopt
	// Entry says who needs none to get in.
	Entry access.Entry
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
	// ConfirmBackup records the last whole backup; nil: the node does not.
	ConfirmBackup service.ConfirmBackup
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
	// ModelQuota bounds the use of Models by customers; nil: no bound.
	ModelQuota service.ModelQuota
	// MaxModelCalls may be in progress at once; 0: only Budget bounds them.
	MaxModelCalls int
	// Records keeps the questions that slow models are answering; it may be nil.
	Records openaiapi.Records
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
	log := cmp.Or(o.Log, slog.New(slog.DiscardHandler))
	o.Log = log
	a := newAPI(svc, o)
	clients := cmp.Or(o.MaxClients, service.MaxConns)
	s := &Server{Clients: a.hub, api: a, HTTP: &http.Server{
		Handler:           tellKeepAlive(a.shared(newHTTP2Streams(log, 2*clients, a.guarded()))),
		ReadHeaderTimeout: exchange.HeaderTimeout,
		ReadTimeout:       exchange.BodyTimeout,
		WriteTimeout:      exchange.AnswerTimeout,
		IdleTimeout:       idleTimeout,
		MaxHeaderBytes:    MaxHeaderBytes + MaxAddressBytes,
		ErrorLog:          process.ServerLog(log),
		ConnState:         newIdleConns(clients / 2).note,
		ConnContext: func(ctx context.Context, conn net.Conn) context.Context {
			return a.auth.WithCaller(countStreams(ctx, conn), conn)
		},
		HTTP2: http2Config(),
	}}
	s.HTTP.RegisterOnShutdown(a.openai.Close)
	return s
}

// Handler returns the API of svc. Nobody looks after its clients that stay
// connected: they get no heartbeats. See [NewServer].
func Handler(svc service.Service, log *slog.Logger) http.Handler {
	return newAPI(svc, Options{Log: cmp.Or(log, slog.New(slog.DiscardHandler))}).guarded()
}

// newAPI keeps svc only behind its guard and in the hub, which checks each subscriber itself.
func newAPI(svc service.Service, o Options) *api {
	a := &api{
		svc: service.NewGuard(svc), erasures: service.GuardErasures(o.Erasures), eraser: service.GuardEraser(o.Eraser),
		auth:  &access.Authenticator{Tokens: o.Tokens, Entry: o.Entry, Accounts: o.Accounts, Log: o.Log, Writes: isWrite},
		audit: access.Auditor{Log: cmp.Or(o.Audit, audit.New(audit.Options{}))},
		log:   o.Log, traces: o.Traces, metrics: metrics.NewRegistry(o.Log), budget: o.Budget, serves: o.Serving,
		mux: http.NewServeMux(), hosts: o.Hosts, digesting: make(chan struct{}, 1),
	}
	a.allowOrigins(o.AllowOrigins)
	a.admin = admin.New(a.svc, admin.Options{
		Auth: a.auth, Log: o.Log, Identity: o.Identity, Administer: o.Administer, Examine: o.Examine, Adopt: o.Adopt,
		Backup: o.Backup, Increment: o.Increment, Confirm: o.ConfirmBackup, Verify: o.Verify, Compact: o.Compact,
	})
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
	a.routed = exchange.Answering(a.log, a.tus(a.mux))
	a.sockets = &stream.Sockets{Backend: socketBackend{a}, Hub: a.hub, Auth: a.auth, Budget: a.budget, Log: a.log}
	a.mount()
	a.mountOpenAI(svc, &o)
	a.mux.HandleFunc("GET "+consolePath, a.serveConsole)
	if o.Agents != nil {
		a.mux.Handle(agentsPath, a.agents(o.Agents))
	}
	return a
}

// isWrite reports whether a request is a write. Calls of MCP are posted too, but may read.
func isWrite(r *http.Request) bool { return !exchange.OnlyReads(r) && r.URL.Path != agentsPath }

// guarded refuses what pages of other sites ask for, and everything without a token that
// came under a foreign name.
func (a *api) guarded() http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		r = a.withOpenAIKey(r)
		if err := a.rightHost(r); err != nil {
			a.refuse(w, r, err)
			return
		}
		if headerBytes(r) > MaxHeaderBytes {
			w.Header().Set("Connection", "close")
			p := problem.New("headers_too_large", "all together may be %d bytes", MaxHeaderBytes)
			exchange.Refuse(w, r, a.log, p.WithLimit(MaxHeaderBytes))
			return
		}
		if err := a.crossOrigin(r); err != nil {
			a.refuse(w, r, err)
			return
		}
		a.auth.ServeWhileValid(w, r, a.routed)
	})
}

// rightHost refuses clients that came under a foreign name and would be let in without a token.
// Clients with a token may use any name: before they show the token they ask, by the same name,
// whose node this is.
func (a *api) rightHost(r *http.Request) error {
	if a.auth.Tokens != nil {
		if _, known := access.Bearer(r); known || a.auth.Entry == access.Holders || r.URL.Path == route.IdentityPath {
			return nil
		}
	}
	return a.ownHost(r)
}

// ownHost refuses a request for which [ForeignHost] holds.
func (a *api) ownHost(r *http.Request) error {
	if !ForeignHost(r, a.origins.Load().hosts) {
		return nil
	}
	return problem.New("wrong_host", "%.80q does not name this machine", r.Host).At("Host")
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
	who, err := s.api.auth.Identify(r)
	if err != nil {
		return err
	}
	return access.Check(who, access.ToRead, "*", "")
}

// refuse answers what comes to no route.
func (a *api) refuse(w http.ResponseWriter, r *http.Request, err error) {
	a.audit.Note(r, fmt.Sprintf("%.10s %.200s", r.Method, r.URL.Path), access.ToAll, "", "", err)
	exchange.Refuse(w, r, a.log, err)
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

// api serves one Service.
type api struct {
	svc      *service.Guard
	log      *slog.Logger
	mux      *http.ServeMux
	routed   http.Handler     // mux within [exchange.Answering]; all requests go through it
	budget   *limits.Budget   // nil: memory is not counted
	gate     service.Admitter // nil: every write is admitted
	host     service.Host     // nil: all spaces are here
	guard    http.CrossOriginProtection
	origins  atomic.Pointer[origins]
	hosts    []string // see [Options]
	auth     *access.Authenticator
	admin    *admin.Handlers
	sockets  *stream.Sockets
	erasures service.Erasures
	eraser   service.Eraser
	serves   func() error
	files    service.FileStore
	rollouts service.Rollouts
	openai   *openaiapi.Endpoint
	audit    access.Auditor
	metrics  *metrics.Registry
	traces   *telemetry.Tracer        // may be nil
	describe func() route.Description // made when first asked for
	hub      *push.Hub                // of clients that stay connected

	digesting chan struct{} // has a value while the digest of a space is made: one at a time

	refusing sync.Mutex // guards refusals
	refusals intake.Refusals
}

// Client returns the claims of a token, for APIs other than HTTP; nil may do everything.
// Without a token they are those of a
// client that the node trusts, or an error if needed is set.
func (s *Server) Client(text string, needed bool) (*token.Claims, error) {
	switch {
	case s.api.auth.Tokens == nil:
		return nil, nil
	case text != "":
		return s.api.auth.Tokens.Check(text)
	case needed:
		return nil, fmt.Errorf("no token was shown: %w", token.ErrNeeded)
	}
	return token.Anybody(), nil
}
