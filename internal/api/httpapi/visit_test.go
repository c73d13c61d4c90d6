package httpapi_test

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/causeway-sync/causeway/internal/api/httpapi"
	"github.com/causeway-sync/causeway/internal/api/httpapi/httpapitest"
	"github.com/causeway-sync/causeway/internal/api/httpapi/problem"
	"github.com/causeway-sync/causeway/internal/refusal"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/protocol/live"
	"github.com/causeway-sync/causeway/vclock"
)

// host is a service that fetches spaces, as the test says.
type host struct {
	httpapitest.Service
	seen   time.Time // of its copies
	err    error
	asks   bool
	visits int
	inside int

	mu    sync.Mutex // guards what follows
	lacks bool       // what clients saw elsewhere
	moved func()
}

func (h *host) Visit(context.Context, string, string) (time.Time, func(), error) {
	h.visits++
	if h.err != nil {
		return time.Time{}, nil, h.err
	}
	h.inside++
	return h.seen, func() { h.inside-- }, nil
}

func (h *host) Prefetch(_ context.Context, _, id string) (bool, error) { return id == "here", h.err }

func (h *host) MayLack(string, string) bool { return h.asks }

func (h *host) Covers(space, id string, since vclock.Vector) (bool, error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	return !h.lacks, nil
}

func (h *host) Follow(space, id string, moved func()) func() {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.moved = moved
	return func() {}
}

// A space that cannot be fetched is no missing one, nor is a session that an old copy
// does not have; answers from such a copy say of when it is.
func TestVisit(t *testing.T) {
	t.Parallel()
	h := &host{}
	f := &fixture{svc: &h.Service, h: httpapi.Handler(h, nil)}
	check := func(method, path, body string, status int, code, seen string) {
		t.Helper()
		w := f.do(request(method, path, body))
		got := ""
		if status >= 400 {
			got = decode[problem.Problem](t, w).Code
		}
		retry := w.Header().Get("Retry-After") != ""
		if w.Code != status || got != code || w.Header().Get("Causeway-Seen") != seen || retry != (status == 503) {
			t.Errorf("%s %s = %d %s, Causeway-Seen %q, want %d %s %q", method, path, w.Code, w.Body, w.Header().Get("Causeway-Seen"),
				status, code, seen)
		}
	}
	check("POST", sessionsURL, `{"id":"s"}`, 201, "", "")
	check("GET", at("t", ""), "", 404, "session_not_found", "")
	h.asks = true
	check("GET", at("t", ""), "", 503, "session_away", "")
	check("POST", sessionsURL, `{"id":"u"}`, 201, "", "")
	h.seen, h.asks = time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC), false
	check("GET", at("s", ""), "", 200, "", "2026-01-02T03:04:05Z")
	check("POST", at("s", "messages"), hello, 201, "", "2026-01-02T03:04:05Z")
	check("GET", at("t", ""), "", 503, "session_away", "2026-01-02T03:04:05Z")
	check("POST", at("s", "messages"), `{`, 400, "malformed_json", "2026-01-02T03:04:05Z")
	h.err = fmt.Errorf("space: %w", refusal.ErrSpaceAway)
	check("GET", at("s", ""), "", 503, "space_away", "")
	check("POST", at("s", "messages"), hello, 503, "space_away", "")
	h.err = nil

	before := h.visits
	check("GET", at("s", "digest"), "", 200, "", "")
	check("POST", at("t", "prefetch"), "", 202, "", "")
	check("POST", at("here", "prefetch"), "", 200, "", "")
	if h.visits != before || h.inside != 0 {
		t.Errorf("%d visits for what is about the node itself, %d still inside, want none", h.visits-before, h.inside)
	}
}

// A stream of events that has begun says no more than other answers do.
func TestVisitOfEvents(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		h := &host{seen: time.Now()}
		times := live.DefaultTimes()
		times.Heartbeat = time.Millisecond // so that the stream begins before it ends
		server := httpapi.NewServer(h, httpapi.Options{Times: times})
		ended := make(chan error, 1)
		go func() { ended <- server.Clients.Run(t.Context()) }()
		t.Cleanup(func() {
			if err := <-ended; err != nil && !errors.Is(err, context.Canceled) {
				t.Error(err)
			}
		})
		f := &fixture{svc: &h.Service, h: server.HTTP.Handler}
		w := f.do(request("GET", at("t", "events?wait=100ms"), "", "Accept", "text/event-stream"))
		if got := w.Body.String(); w.Code != 200 || !strings.Contains(got, "session_away") || strings.Contains(got, "session_not_found") {
			t.Errorf("events of a session that an old copy does not have: %d\n%s\nwant session_away", w.Code, got)
		}
	})
}

// Who sends back the last version waits until the node has as much, and not for ever.
func TestHandOver(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		h := &host{}
		f := &fixture{svc: &h.Service, h: httpapi.Handler(h, nil)}
		f.must(t, "POST", sessionsURL, `{"id":"s"}`)
		version := f.must(t, "POST", at("s", "messages"), hello).Header().Get("Causeway-Version")
		read := func() (w *httptest.ResponseRecorder, took time.Duration) {
			begun := time.Now()
			w = f.do(request("GET", at("s", "messages"), "", "Causeway-Version", version))
			return w, time.Since(begun)
		}
		if w, took := read(); w.Code != 200 || took != 0 {
			t.Errorf("where all is there: %d after %v, want no waiting", w.Code, took)
		}
		h.lacks = true
		time.AfterFunc(time.Second, func() {
			h.mu.Lock()
			defer h.mu.Unlock()
			h.lacks = false
			h.moved()
		})
		if w, took := read(); w.Code != 200 || took != time.Second || w.Header().Get("Causeway-Behind") != "" {
			t.Errorf("what comes after 1s: %d after %v, Causeway-Behind %q", w.Code, took, w.Header().Get("Causeway-Behind"))
		}
		h.lacks = true
		if w, took := read(); w.Code != 200 || took != 5*time.Second || w.Header().Get("Causeway-Behind") != "true" {
			t.Errorf("what never comes: %d after %v, Causeway-Behind %q, want true after 5s", w.Code, took, w.Header().Get("Causeway-Behind"))
		}
		h.seen = time.Now()
		if w, took := read(); w.Code != 200 || took != 0 || w.Header().Get("Causeway-Behind") != "true" {
			t.Errorf("with the core away: %d after %v, want no waiting", w.Code, took)
		}
		if w := f.do(request("GET", at("s", ""), "", "Causeway-Version", "?")); w.Code != http.StatusBadRequest {
			t.Errorf("a version that is none = %d, want 400", w.Code)
		}
	})
}

// behindHost is a host to which the checkpoints come when they are asked for.
type behindHost struct {
	host
	checkpoint session.Checkpoint
}

func (h *behindHost) Behind(string) bool { return true }

func (h *behindHost) Visit(ctx context.Context, space, id string) (time.Time, func(), error) {
	var err error
	if id == session.CheckpointSession {
		_, err = h.Write(ctx, session.Command{Space: space, Session: id, Do: h.checkpoint}, "")
	}
	return time.Time{}, func() {}, err
}

// A node that is catching up fetches the checkpoint of a version, wherever the request has that.
func TestCheckpointIsFetched(t *testing.T) {
	t.Parallel()
	for name, ask := range map[string]func(version string) *http.Request{
		"If-Match": func(v string) *http.Request { return request("POST", at("s", "messages"), hello, "If-Match", v) },
		"since":    func(v string) *http.Request { return request("GET", at("s", "changes?since="+v), "") },
		"base": func(v string) *http.Request {
			return request("POST", at("s", "texts/t/edits"), `{"base":"`+v+`","edits":[{"pos":0,"ins":"a"}]}`)
		},
		"batch": func(v string) *http.Request {
			return request("POST", "/v1/spaces/default/batch", `{"writes":[{"session":"s","type":"append","if_match":"`+v+`","body":`+hello+`}]}`)
		},
	} {
		h := &behindHost{}
		f := &fixture{svc: &h.Service, h: httpapi.Handler(h, nil)}
		held, err := vclock.Parse(f.must(t, "POST", sessionsURL, `{"id":"s"}`).Header().Get("Causeway-Version"))
		h.checkpoint.Held = held
		if w := f.do(ask(session.Version{Checkpoint: h.checkpoint.ID()}.String())); w.Code >= 300 || err != nil {
			t.Errorf("%s: %d %s, %v", name, w.Code, w.Body, err)
		}
	}
}

// An EventSource that comes back with a version which the node cannot read gets a stream that ends, so that it tries again.
func TestEventsWithoutTheCheckpoint(t *testing.T) {
	t.Parallel()
	h := &host{seen: time.Now()}
	f := &fixture{svc: &h.Service, h: httpapi.Handler(h, nil)}
	version := session.Version{Checkpoint: session.CheckpointID{1}}.String()
	for status, r := range map[int]*http.Request{
		200: request("GET", at("s", "events"), "", "Last-Event-ID", version), 503: request("GET", at("s", "events?since="+version), ""),
	} {
		if w := f.do(r); w.Code != status || !strings.Contains(w.Body.String(), "version_away") {
			t.Errorf("got %d %s, want %d with version_away", w.Code, w.Body, status)
		}
	}
}
