// Package modelserver calls the model servers that a node is configured with.
//
// A model has a list of servers, and a turn goes to the first one that is up. A server that fails is down until it
// answers again. Checks in the background find out both, so that no turn waits for a dead server while another one works.
//
// # Checks
//
// Unless silence is configured, a turn that another server could answer has its server checked. After 0.8 s without a
// packet, the node opens an empty connection every 0.2 s. The link is dead after 2.6 s without a packet, or after 0.8 s
// and two round trips if that is longer. After 2 s without a byte the server gets a ping, and has 7 s and four round
// trips to answer it.
//
// These servers get a probe:
//
//   - One that is down: after 1 s, and when the node's link changes. The pauses double up to 15 s, or 4 s for an
//     unreachable server. Retry-After is honoured up to a minute.
//   - A fallback without a key: at the start, and when a server before it goes down.
//   - A fallback with a key: once after the start, if the answer to a ping does not list its model.
//   - One that may hang: once after 20 s without output for any turn, or after two turns in a row were given up before
//     their first output. The server is down if the probe takes over 10 s. This needs another server that could answer,
//     and no configured silence.
//   - One that raises a doubt: once for a ping with a status such as 401, and at most once a minute after a refusal
//     that names neither a field, a content filter nor an overflow.
//   - One that fails a turn in a way that the request may have caused, as with status 500 or an error in the stream.
//     The server is down only if the probe fails too. The turn waits up to 2 s for that, and then goes to the next server.
//
// A turn that meets a busy server skips the servers that are down. A turn that has no output, and whose fallback has
// been quiet for 2 s, moves once to an earlier server that is back.
//
// # Refusals
//
// After a refusal the same server is asked again, and the request gives up one more thing each time:
//
//  1. the hint that the refusal's param names;
//  2. the reasoning and signatures in the history, which another account may have made;
//  3. the form of earlier tool calls and results, which become text;
//  4. hints that the refusal mentions, then those on reasoning, then all;
//  5. half of a fitted history, again and again, because the refusal may be an overflow in unknown words.
//
// A server of Responses that refuses a chat request is asked in Responses, except after a rate limit, a timeout, a
// lost connection, a content filter or an overflow. Requests with custom tools always go there. The pool remembers for
// up to ten minutes which hints and routes a server has refused.
package modelserver

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"net/url"
	"reflect"
	"slices"
	"sync"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/secret"
	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/format/responses"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/run/process"
	"github.com/causeway-sync/causeway/internal/run/telemetry"
	"github.com/causeway-sync/causeway/internal/service"
)

// Errors of [Pool.Respond]. They are for clients, so they name no server; the node's status has the reason.
var (
	ErrUnknownModel = errors.New("this node has no such model for the space")
	ErrBroken       = errors.New("the model server failed in the middle of its answer")
)

// UnavailableError says that no server has answered.
type UnavailableError struct {
	Status     int           // 429 if a server said that, else the last status of a server, or 0
	RetryAfter time.Duration // as that server asked; 0: not told
	Unfit      *FieldError   // why a further server was not asked; may be nil
}

func (e *UnavailableError) Error() string {
	text := "no model server has answered"
	if e.Status != 0 {
		text += fmt.Sprintf("; one gave the status %d %s", e.Status, http.StatusText(e.Status))
	}
	if e.Unfit != nil {
		text += "; another cannot take this request: " + e.Unfit.Error()
	}
	return text
}

func (e *UnavailableError) add(why failure) {
	if why.status != 0 && e.Status != http.StatusTooManyRequests {
		e.Status, e.RetryAfter = why.status, why.retryAfter
	}
}

type (
	// Event is a streaming event about an output item.
	Event = responses.Event
	// FieldError names a field of a request that no server can honour.
	FieldError = responses.FieldError
	// RefusedError says that a server found fault with a request.
	RefusedError = responses.RefusedError
)

// Request asks a model for one turn.
type Request struct {
	Model, Space string
	Session      string                     // for traces; may be empty
	Pinned       bool                       // the space is pinned
	Fields       map[string]json.RawMessage // of the Responses request
	Chat         bool                       // the client speaks Chat Completions
	Shorten      bool                       // the first server may get a shortened history too, not only a fallback
	// History returns the stored history and the new input in the form of api. It is called for each attempt. With tokens
	// above 0 it is to leave out the earliest turns that do not fit.
	History func(api modelapi.API, tokens int) ([]json.RawMessage, error)
	// Needed returns the tokens of the last history that must not be left out or cut. It may be nil.
	Needed func() int
	// Added is nil if the whole history is the client's own input.
	Added *Added
	// Began is told before the first event which model answers, and which hints it did not get. It may be nil.
	Began func(model string, ignored []string)
	// Anew is asked whether the next server may answer after a server broke off behind emitted events. visible is the next
	// server's answer_anew. After true, Began is told again and the events start again at the first item. It may be nil.
	Anew func(visible bool) bool
	// MayAnew reports what Anew would answer, and changes nothing. It is called from another goroutine. It may be nil.
	MayAnew func(visible bool) bool
	// Reserve is told how much more memory the buffers of a call take. Its error ends the call. It may be nil.
	Reserve func(bytes int) error
}

// Result is a model's answer.
type Result struct {
	responses.Answer
	Model    string // the name of the model at the server that answered
	Fallback bool   // an earlier server is down, or does not take the input's media

	History []json.RawMessage // as that server has got it
}

// Options are what a pool takes from its node. All may be zero.
type Options struct {
	Secrets      *secret.Reader
	Log          *slog.Logger
	Traces       *telemetry.Tracer
	FirstProbe   time.Duration // the pause before a check: after the start, a failure or [Pool.Recheck]
	PingPatience time.Duration // how long a server may take to list its models
	HangLimit    time.Duration // how long a turn waits for a server that answers no probe either
}

// Pool is the model servers of a node. A nil Pool has no model. Its methods may be called from any goroutine.
type Pool struct {
	servers                  []*server // by model, then in the configured order
	client                   *http.Client
	dial                     func(ctx context.Context, network, address string) (net.Conn, error) // for link checks
	secrets                  *secret.Reader
	log                      *slog.Logger
	traces                   *telemetry.Tracer // may be nil
	firstProbe, pingPatience time.Duration
	hangLimit                time.Duration
	queues                   sync.Map // see [Pool.queueOf]

	life   context.Context // of the probes
	stop   context.CancelFunc
	probes sync.WaitGroup
	mu     sync.Mutex // guards servers, their state, and additions to probes
}

// New reads the keys of a valid configuration, and starts to check its servers.
// Keys in Vault are read at their first use, so that a node starts without Vault.
func New(ctx context.Context, c Config, o Options) (*Pool, error) {
	transport := process.OutboundTransport()
	transport.MaxIdleConnsPerHost, transport.MaxResponseHeaderBytes = idleConnections, maxHeaderBytes
	p := &Pool{secrets: o.Secrets, log: cmp.Or(o.Log, slog.New(slog.DiscardHandler)), firstProbe: cmp.Or(o.FirstProbe, firstProbe),
		pingPatience: cmp.Or(o.PingPatience, pingPatience), hangLimit: cmp.Or(o.HangLimit, hangLimit), traces: o.Traces}
	p.dial = transport.DialContext
	p.client = &http.Client{Transport: transport,
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}
	use, err := p.Prepare(ctx, c)
	if err != nil {
		return nil, err
	}
	p.life, p.stop = context.WithCancel(context.WithoutCancel(ctx))
	use()
	return p, nil
}

// Prepare reads the keys of a valid configuration, and returns the function that puts it in force.
func (p *Pool) Prepare(ctx context.Context, c Config) (use func(), _ error) {
	servers, err := p.build(ctx, c)
	if err != nil {
		return nil, err
	}
	return func() { p.replace(servers) }, nil
}

// build returns the servers of a valid configuration, with their keys.
func (p *Pool) build(ctx context.Context, c Config) ([]*server, error) {
	var servers []*server
	for _, name := range c.names() {
		for i, cfg := range c[name] {
			s := &server{Server: cfg, name: name, path: pathOf(name, i), position: i, created: time.Now(), recheck: lifecycle.NewBell()}
			s.probeDue.Store(s.freeFallback())
			base, err := url.Parse(cfg.URL)
			if err != nil {
				return nil, CheckURL(s.path+".url", cfg.URL)
			}
			s.base = base
			s.line.proxy, err = http.ProxyFromEnvironment(&http.Request{URL: base})
			if err != nil {
				return nil, fmt.Errorf("find the proxy for %s: %w", s.path, err)
			}
			if s.fixed, err = cfg.fixedFields(s.path); err != nil {
				return nil, err
			}
			s.state = service.ModelServer{Model: name, Position: i, Serves: cfg.Model, Host: base.Host}
			if !s.keyRef(s.path).InVault() {
				if err := p.loadKey(ctx, s); err != nil {
					return nil, err
				}
			}
			servers = append(servers, s)
		}
	}
	return servers, nil
}

// replace changes the servers. One with unchanged settings keeps its state, and only gets its new key. Turns in progress finish.
func (p *Pool) replace(servers []*server) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.life.Err() != nil {
		return
	}
	for _, old := range p.servers {
		i := slices.IndexFunc(servers, func(s *server) bool { return s.path == old.path && reflect.DeepEqual(s.Server, old.Server) })
		if i < 0 {
			old.unwatch()
			continue
		}
		old.key.Store(cmp.Or(servers[i].key.Load(), old.key.Load()))
		old.recheck.Ring()
		servers[i] = old
	}
	for _, s := range servers {
		if s.unwatch == nil {
			var ctx context.Context
			ctx, s.unwatch = context.WithCancel(p.life)
			p.probes.Go(func() { p.watch(ctx, s) })
		}
	}
	p.servers = servers
}

// Close ends the probes and the idle connections.
func (p *Pool) Close() {
	if p == nil {
		return
	}
	p.mu.Lock()
	p.stop()
	p.mu.Unlock()
	p.probes.Wait()
	p.client.CloseIdleConnections()
}

func (p *Pool) all() []*server {
	if p == nil {
		return nil
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	return slices.Clone(p.servers)
}

// serving returns the servers that may get the text of a space.
func (p *Pool) serving(space string, pinned bool) []*server {
	return slices.DeleteFunc(p.all(), func(s *server) bool { return !s.serves(space, pinned) })
}

// Models returns the sorted names of the models that have a server for a space.
func (p *Pool) Models(space string, pinned bool) []string {
	var names []string
	for _, s := range p.serving(space, pinned) {
		names = append(names, s.name)
	}
	return slices.Compact(names)
}
