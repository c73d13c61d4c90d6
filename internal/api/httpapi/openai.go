package httpapi

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"time"

	"github.com/causeway-sync/causeway/internal/api/httpapi/access"
	"github.com/causeway-sync/causeway/internal/api/httpapi/exchange"
	"github.com/causeway-sync/causeway/internal/api/httpapi/parse"
	"github.com/causeway-sync/causeway/internal/api/httpapi/problem"
	"github.com/causeway-sync/causeway/internal/api/httpapi/route"
	"github.com/causeway-sync/causeway/internal/api/httpapi/stream"
	"github.com/causeway-sync/causeway/internal/api/openaiapi"
	"github.com/causeway-sync/causeway/internal/refusal"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/protocol/live"
)

// openaiPath is the base URL for OpenAI's SDKs.
const openaiPath = route.SpacePath + "/openai"

// openaiHeaders are what OpenAI's SDK for JavaScript sends from a browser.
const openaiHeaders = "OpenAI-Organization, OpenAI-Project, User-Agent, X-Stainless-Arch, X-Stainless-Helper-Method, X-Stainless-Lang, " +
	"X-Stainless-OS, X-Stainless-Package-Version, X-Stainless-Retry-Count, X-Stainless-Runtime, X-Stainless-Runtime-Version, X-Stainless-Timeout, " +
	openaiapi.HeaderSession + ", " + openaiapi.HeaderUser + ", " + openaiapi.HeaderHistory + ", " + openaiapi.HeaderTask + ", " + openaiapi.HeaderFor

// mountOpenAI puts the routes of package openaiapi on the mux. Of svc they learn only the node's name and whether it is cut off.
func (a *api) mountOpenAI(svc service.Service, o *Options) {
	name, _ := svc.Wire()
	pinned := o.Pinned
	if pinned == nil {
		pinned = func(string) bool { return false }
	}
	a.openai = openaiapi.New(openaiapi.Options{
		Node: a.svc, Name: name, Models: o.Models, Quota: o.ModelQuota, Budget: a.budget, Log: a.log, Pinned: pinned, Final: a.hub.Final, Explain: a.explain,
		MaxCalls: o.MaxModelCalls,
		Records:  o.Records,
		Say:      func(ctx context.Context, s live.Signal) error { return a.hub.Say(ctx, s, nil) },
		CutOff: func(ctx context.Context) bool {
			st, err := svc.Status(service.WithBrief(ctx))
			return err != nil || st.Link != nil && st.Link.State != "attached" || st.Core != nil && !st.Core.Quorum
		},
	})
	for _, rt := range a.openai.Routes() {
		serve := a.servingOpenAI(&rt)
		a.mux.HandleFunc(rt.Method+" "+openaiPath+rt.Path, serve)
		if alias, has := openaiAliases[rt.Path]; has {
			a.mux.HandleFunc(rt.Method+" "+openaiPath+alias, serve)
		}
	}
	const noAnthropic = ": the node does not serve Anthropic's API; use an OpenAI client"
	const noAudio = ": the node serves no audio; give the program the URL of a speech server for that"
	for path, advice := range map[string]string{"/": "", "/messages": noAnthropic, "/v1/messages": noAnthropic,
		"/audio/": noAudio, "/deployments/{model}/audio/": noAudio, "/realtime": noAudio} {
		a.mux.HandleFunc(openaiPath+path, func(w http.ResponseWriter, r *http.Request) {
			a.refuseOpenAI(w, problem.New("not_found", "%.10s %.200q is not supported%s", r.Method, r.URL.Path, advice))
		})
	}
}

// DrainTime bounds [Server.Drain].
const DrainTime = openaiapi.DrainTime

// Drain fails the readiness probe and lets the answers of models finish; see [openaiapi.Endpoint.Drain].
// All other requests are still served.
func (s *Server) Drain(ctx context.Context, waits func()) error {
	return s.api.openai.Drain(ctx, waits)
}

// RecoverQuestions is [openaiapi.Endpoint.RecoverQuestions].
func (s *Server) RecoverQuestions(ctx context.Context) { s.api.openai.RecoverQuestions(ctx) }

// openaiAliases has a second path for some routes: that of Azure's clients, or one for names with a slash.
var openaiAliases = map[string]string{
	"/chat/completions": "/deployments/{model}/chat/completions",
	"/embeddings":       "/deployments/{model}/embeddings",
	"/models/{model}":   "/models/{model...}",
}

// servingOpenAI is [api.serving] for a route of package openaiapi.
func (a *api) servingOpenAI(rt *openaiapi.Route) http.HandlerFunc {
	path, name, want := openaiPath+rt.Path, "openai-"+rt.Name, access.ToOpen
	if rt.Method == http.MethodGet {
		want = access.ToSearch
	}
	count := a.metrics.Route(rt.Method, path)
	return func(w http.ResponseWriter, r *http.Request) {
		begun, status := time.Now(), http.StatusOK
		w.Header().Set("Cache-Control", "no-store")
		r, trace := a.traces.Call(a.audit.Begin(r))
		r, err := a.auth.Authorize(r, want)
		defer exchange.OpenAccount(w, r, a.budget, access.ClientOf).Close()
		call := &openaiapi.Call{W: w, R: r, TellIgnored: func(names []string) { parse.TellIgnored(w, names) }}
		call.TellAway = func(edges []string) { parse.TellAway(w, edges) }
		if err == nil {
			call.Detach = a.detacher(r, name)
			err = a.serveOpenAI(rt, call)
		}
		if err = problem.CutShort(r.Context(), err); errors.Is(err, openaiapi.ErrClientGone) {
			err = nil
		}
		access.DetailsOf(r.Context()).Viewed = rt.Waits // a model's answer tells of the history
		if exchange.Begun(w) {                          // the client has read a part, whatever came then
			a.audit.Note(r, name, want, r.PathValue("space"), call.Session, nil)
		} else {
			a.audit.Note(r, name, want, r.PathValue("space"), call.Session, err)
		}
		defer func() { // also if the connection is broken off
			count.Done(status, time.Since(begun))
			trace.End(rt.Method, path, call.Session, status)
		}()
		if err != nil {
			status = a.refuseOpenAI(w, err)
		}
	}
}

// serveOpenAI reads the headers and the body of a call, admits it and serves it.
func (a *api) serveOpenAI(rt *openaiapi.Route, c *openaiapi.Call) (err error) {
	w, r := c.W, c.R
	for _, name := range []string{parse.HeaderIfMatch, parse.HeaderVersion, parse.HeaderDurability} {
		if r.Header.Get(name) != "" {
			return problem.New("bad_header", "%s is not supported here", name).At(name)
		}
	}
	exchange.ReadAhead(w, r, a.largeBody())
	if c.Body, err = exchange.ReadBody(w, r); err != nil {
		if errors.Is(err, refusal.ErrMemoryShare) {
			discardBody(w, r)
		}
		return err
	}
	if c.Command, _, err = a.command(r, c.Body); err != nil {
		return err
	}
	if bare, quoted := parse.Unquoted(c.Command.Key); quoted {
		c.Command.Key = bare
	}
	c.Client, c.Credential, c.Allowance = access.ClientOf(r), access.ClientOf(r), a.allowance(w, viewCopies)
	if text, ok := access.Bearer(r); ok {
		c.Credential = fmt.Sprintf("%x", sha256.Sum256([]byte(text)))
	}
	if rt.Waits && rt.Method == http.MethodGet { // a question needs no place among the followers, so they cannot block it
		leave, err := stream.Enter(w, r, a.hub)
		if err != nil {
			return err
		}
		defer leave()
	}
	if rt.Waits {
		if err := exchange.ExtendDeadlines(w, openaiapi.MaxRunTime); err != nil {
			return err
		}
	}
	if rt.Method != http.MethodGet {
		var leave func()
		if r, leave, err = a.admitted(w, r); err != nil {
			return err
		}
		defer leave()
	}
	c.R = reserving(w, r)
	return rt.Serve(c)
}

// discardBody reads the rest of a refused request for up to a second. Closing a connection with unread data resets it,
// and the client would not learn when to retry.
func discardBody(w http.ResponseWriter, r *http.Request) {
	if http.NewResponseController(w).SetReadDeadline(time.Now().Add(time.Second)) == nil {
		_, _ = io.Copy(io.Discard, r.Body) // the refusal is sent in any case
	}
}

// detacher returns [openaiapi.Call].Detach for a request. What is removed with its context goes into the audit log.
func (a *api) detacher(r *http.Request, call string) func() (context.Context, func()) {
	return func() (context.Context, func()) {
		ctx := service.WithClient(a.traces.Continue(context.Background(), r), access.ClaimsOf(r))
		client := (&http.Request{RemoteAddr: r.RemoteAddr}).WithContext(ctx)
		ctx, stop, _ := a.auth.Watch(service.WithRemovals(ctx, func(removal service.Removal) {
			noted := a.audit.Begin(client)
			access.DetailsOf(noted.Context()).Removals = []service.Removal{removal}
			a.audit.Note(noted, call, access.ToOpen, removal.Space, removal.Session, nil)
		}), r)
		access.NoteGranted(ctx, access.ClaimsOf(r))
		return ctx, stop
	}
}

// explain is [openaiapi.Options].Explain.
func (a *api) explain(err error) *openaiapi.Error {
	p := problem.From(err)
	if p.Status == http.StatusInternalServerError {
		a.log.Warn("request failed", slog.String("path", openaiPath), slog.String("code", p.Code), slog.String("err", err.Error()))
	}
	return &openaiapi.Error{Status: p.Status, Code: p.Code, Param: p.Field, Message: p.Error(), RetryAfter: p.RetryAfter()}
}

// refuseOpenAI answers with an error in OpenAI's form, and returns its status.
func (a *api) refuseOpenAI(w http.ResponseWriter, err error) int {
	told := a.openai.Explain(err)
	exchange.AbortIfBegun(w)
	if told.Status == http.StatusUnauthorized {
		w.Header().Set("WWW-Authenticate", problem.Challenge(told.Code))
	}
	if err := told.Send(w); err != nil {
		a.log.Debug("answer not written", slog.Any("error", err))
	}
	return told.Status
}
