// Package modelserver calls the model servers that a node is configured with.
//
// A model has a list of servers, and a turn goes to the first one that is up. A server that fails is down until it
// answers again. Probes in the background find that out, so no turn waits for a dead server while another one works.
package modelserver

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"net/url"
	"slices"
	"sync"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/secret"
	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/format/responses"
	"github.com/causeway-sync/causeway/internal/run/outbound"
	"github.com/causeway-sync/causeway/internal/service"
)

// Errors of [Pool.Respond]. They are for clients, so they name no server; the node's status has the reason.
var (
	ErrUnknownModel = errors.New("this node has no such model for the space")
	ErrUnavailable  = errors.New("no server of the model answers; the status of the node says why")
	ErrBroken       = errors.New("the model server failed in the middle of its answer")
)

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
	Pinned       bool                       // the space is pinned
	Fields       map[string]json.RawMessage // of the Responses request
	// History returns the stored history and the new input in the form of api. It is called for each server that is
	// tried. tokens is that server's limit, or 0.
	History func(api modelapi.API, tokens int, fallback bool) ([]json.RawMessage, error)
}

// Result is a model's answer.
type Result struct {
	Model                    string // the name of the model at the server that answered
	Fallback                 bool   // an earlier server is down, or does not take the input's media
	Status                   string // completed or incomplete
	Output                   []json.RawMessage
	Usage, IncompleteDetails json.RawMessage // nil if there are none
}

// Options are what a pool takes from its node. All may be zero.
type Options struct {
	Secrets    *secret.Reader
	Log        *slog.Logger
	FirstProbe time.Duration // the pause between a failure and the first probe
}

// Pool is the model servers of a node. A nil Pool has no model. Its methods may be called from any goroutine.
type Pool struct {
	servers    []*server // by model, then in the configured order
	client     *http.Client
	secrets    *secret.Reader
	log        *slog.Logger
	firstProbe time.Duration

	life   context.Context // of the probes
	stop   context.CancelFunc
	probes sync.WaitGroup
	mu     sync.Mutex // guards the state of the servers, and additions to probes
}

// New reads the keys of a valid configuration, and calls no server. It returns nil if c has no model.
// Keys in Vault are read at their first use, so that a node starts without Vault.
func New(ctx context.Context, c Config, o Options) (*Pool, error) {
	if len(c) == 0 {
		return nil, nil
	}
	transport := outbound.Transport()
	transport.MaxIdleConnsPerHost, transport.MaxResponseHeaderBytes = idleConnections, maxHeaderBytes
	p := &Pool{secrets: o.Secrets, log: cmp.Or(o.Log, slog.New(slog.DiscardHandler)), firstProbe: cmp.Or(o.FirstProbe, firstProbe)}
	p.client = &http.Client{Transport: transport,
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}
	for _, name := range c.names() {
		for i, cfg := range c[name] {
			s := &server{Server: cfg, name: name, path: pathOf(name, i), dialect: dialectOf(cfg.API)}
			base, err := url.Parse(cfg.URL)
			if err != nil {
				return nil, CheckURL(s.path+".url", cfg.URL)
			}
			s.target = base.JoinPath(s.route).String()
			s.state = service.ModelServer{Model: name, Position: i, Serves: cfg.Model, Host: base.Host}
			if !s.keyRef(s.path).InVault() {
				if err := p.loadKey(ctx, s); err != nil {
					return nil, err
				}
			}
			p.servers = append(p.servers, s)
		}
	}
	p.life, p.stop = context.WithCancel(context.WithoutCancel(ctx))
	return p, nil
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

// serving returns the servers that may get the text of a space.
func (p *Pool) serving(space string, pinned bool) []*server {
	if p == nil {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(p.servers), func(s *server) bool { return !s.serves(space, pinned) })
}

// Models returns the sorted names of the models that have a server for a space.
func (p *Pool) Models(space string, pinned bool) []string {
	var names []string
	for _, s := range p.serving(space, pinned) {
		names = append(names, s.name)
	}
	return slices.Compact(names)
}

// candidate is a server that can honour a request.
type candidate struct {
	*server
	request  *responses.Request
	fallback bool
}

// candidates returns the servers to try. Those that are down come last.
func (p *Pool) candidates(r Request) ([]candidate, error) {
	var up, down []candidate
	whyNone := ErrUnknownModel
	for _, s := range p.serving(r.Space, r.Pinned) {
		if s.name != r.Model {
			continue
		}
		request, err := s.translate(r.Fields)
		switch c := (candidate{s, request, len(up)+len(down) > 0}); {
		case err != nil:
			whyNone = err
		case p.isDown(s):
			down = append(down, c)
		default:
			up = append(up, c)
		}
	}
	if len(up)+len(down) == 0 {
		return nil, whyNone
	}
	return append(up, down...), nil
}

// Check returns [ErrUnknownModel], or a [*FieldError] if no server can honour the request. It calls nothing.
func (p *Pool) Check(r Request) error {
	_, err := p.candidates(r)
	return err
}

// Respond asks the model, and gives each event to emit. It tries the next server only while nothing has been emitted.
// Errors are those of [Pool.Check], [ErrUnavailable], [ErrBroken], a [*RefusedError], or those of ctx, emit and History.
func (p *Pool) Respond(ctx context.Context, r Request, emit func(Event) error) (Result, error) {
	list, err := p.candidates(r)
	if err != nil {
		return Result{}, err
	}
	var whyNone error
	for _, c := range list {
		history, err := r.History(c.form, c.Tokens, c.fallback)
		if err != nil {
			return Result{}, err
		}
		if history, err = c.Media.Filter(history, c.API == Chat); err != nil {
			whyNone = cmp.Or(whyNone, err)
			continue
		}
		whyNone = ErrUnavailable
		body, err := c.request.Body(c.Model, history)
		if err != nil {
			return Result{}, fmt.Errorf("encode the request to the model server: %w", err)
		}
		began := false
		a, err := p.call(ctx, c.server, body, func(e Event) error {
			began = true
			return emit(e)
		})
		result := Result{Model: c.Model, Fallback: c.fallback,
			Status: a.Status, Output: a.Output, Usage: a.Usage, IncompleteDetails: a.IncompleteDetails}
		if err == nil {
			p.answered(c)
		}
		why, failed := errors.AsType[failure](err)
		if !failed {
			return result, err
		}
		p.failed(c.server, why)
		if began {
			return result, ErrBroken
		}
	}
	return Result{}, whyNone
}
