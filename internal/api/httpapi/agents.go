package httpapi

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"time"

	"github.com/causeway-sync/causeway/internal/api/httpapi/access"
	"github.com/causeway-sync/causeway/internal/api/httpapi/exchange"
	"github.com/causeway-sync/causeway/internal/api/httpapi/parse"
	"github.com/causeway-sync/causeway/internal/api/httpapi/problem"
	"github.com/causeway-sync/causeway/internal/auth/audit"
	"github.com/causeway-sync/causeway/internal/refusal"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/service/limits"
)

// agentsPath is where agents find the conversations as tools.
const agentsPath = "/mcp"

// agentsHeaders are the headers that clients of the Model Context Protocol add to their requests.
const agentsHeaders = "Mcp-Protocol-Version, Mcp-Method, Mcp-Name"

// Agents serves agents that speak the Model Context Protocol, with bodies of at most maxBody
// bytes. Its tools are calls of this API, with the rights of the client.
type Agents func(maxBody int64, as func(r *http.Request) Caller) http.Handler

// Caller makes a call of the API. key is its idempotency key, or empty.
type Caller func(ctx context.Context, method, path, key string, body []byte) (Reply, error)

// Reply is the answer to a call of a [Caller].
type Reply struct {
	Status   int
	Body     []byte
	Replayed bool // the answer has the header Causeway-Replayed
}

// agents lets those in who may use the API at all.
func (a *api) agents(serve Agents) http.Handler {
	tools := serve(int64(a.largeBody()), a.as)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		known, err := a.auth.Authorize(r, access.ToEnter)
		if err != nil {
			a.refuse(w, r, err)
			return
		}
		hold := a.budget.Hold(access.ClientOf(known))
		defer hold.Release()
		body, err := exchange.Receive(w, r, a.largeBody(), hold)
		if err != nil {
			exchange.Refuse(w, r, a.log, err)
			return
		}
		// The tools' calls end with the request. The protocol's handler goes on for a moment,
		// to deliver their results: a write may have been made.
		ctx, end := lifecycle.Outlast(r.Context(), resultPatience, refusal.ErrStopping)
		defer end()
		defer context.AfterFunc(r.Context(), func() {
			if !problem.Stopping(r.Context()) {
				end()
			}
		})()
		inner := r.WithContext(context.WithValue(context.WithValue(ctx, holdKey{}, hold), requestKey{}, r.Context()))
		inner.Body = io.NopCloser(bytes.NewReader(body))
		tools.ServeHTTP(w, inner)
	})
}

// resultPatience is how long a node that stops waits for the results of tools that it has interrupted.
const resultPatience = 2 * time.Second

// requestKey is where the context of the protocol's handler has the context of the request.
type requestKey struct{}

// holdKey is where that context has the memory that the request holds.
type holdKey struct{}

// as makes calls in the name of the client of a request, whose connection is used for something else.
func (a *api) as(client *http.Request) Caller {
	t := access.SameClient(client)
	return func(ctx context.Context, method, path, key string, body []byte) (Reply, error) {
		at, err := url.Parse(path)
		if err != nil {
			return Reply{}, fmt.Errorf("path %.80q: %w", path, err)
		}
		ctx, end := lifecycle.Both(ctx, client.Context().Value(requestKey{}).(context.Context))
		defer end()
		r := t.WithContext(access.WithVia(access.WithCallerOf(ctx, client), audit.MCP))
		r.Method, r.URL, r.RequestURI = method, at, path
		r.Header = t.Header.Clone()
		r.Body, r.ContentLength = io.NopCloser(bytes.NewReader(body)), int64(len(body))
		if key != "" {
			r.Header.Set(parse.HeaderKey, key)
		}
		w := exchange.NewRecorder()
		w.Hold, _ = client.Context().Value(holdKey{}).(*limits.Hold)
		if method != http.MethodGet {
			w.Hold = nil // the answer to a change cannot be refused
		}
		defer func() {
			if client.Context().Err() != nil { // the call has outlived the request, which releases the hold
				w.Hold.Release()
			}
		}()
		a.routed.ServeHTTP(w, r)
		return Reply{Status: w.Status, Body: w.Body.Bytes(), Replayed: w.Header().Get(parse.HeaderReplayed) != ""}, nil
	}
}
