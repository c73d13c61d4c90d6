package client

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/api/httpapi"
	"github.com/causeway-sync/causeway/internal/api/httpapi/httpapitest"
	"github.com/causeway-sync/causeway/internal/refusal"
	"github.com/causeway-sync/causeway/internal/session"
)

// pauses notes pauses instead of making them.
type pauses struct {
	mu   sync.Mutex // guards list
	list []time.Duration
}

func (p *pauses) wait(ctx context.Context, d time.Duration) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.list = append(p.list, d)
	return context.Cause(ctx)
}

// dial gives a client for nodes that answer like this, and does not really pause.
func dial(t testing.TB, nodes ...http.Handler) (*Client, *pauses) {
	t.Helper()
	var urls []string
	for _, h := range nodes {
		s := httptest.NewServer(h)
		t.Cleanup(s.Close)
		urls = append(urls, s.URL)
	}
	c, err := New(urls...)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.http.CloseIdleConnections)
	p := &pauses{}
	c.wait = p.wait
	return c, p
}

// fake is a node; several of one service are as one cluster that is never apart.
func fake(svc *httpapitest.Service) http.Handler { return httpapi.Handler(svc, nil) }

// opened gives a session that exists.
func opened(t testing.TB, c *Client) *Session {
	t.Helper()
	s := c.Session("default", "s")
	s.Actor = "tester"
	if _, err := s.Open(t.Context(), Opening{}); err != nil {
		t.Fatal(err)
	}
	return s
}

// loses carries out posts to a path without answering, so many times.
type loses struct {
	http.Handler
	path string // its end
	left atomic.Int32
}

func (l *loses) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if r.Method == http.MethodPost && strings.HasSuffix(r.URL.Path, l.path) && l.left.Add(-1) >= 0 {
		l.Handler.ServeHTTP(httptest.NewRecorder(), r)
		panic(http.ErrAbortHandler)
	}
	l.Handler.ServeHTTP(w, r)
}

// TestRetryKeepsKey: answers are lost on the way, at two nodes; the write happens once.
func TestRetryKeepsKey(t *testing.T) {
	t.Parallel()
	svc := &httpapitest.Service{}
	one, two := &loses{Handler: fake(svc), path: "/messages"}, &loses{Handler: fake(svc), path: "/messages"}
	one.left.Store(2)
	two.left.Store(1)
	c, _ := dial(t, one, two)
	s := opened(t, c)
	m, err := s.Append(t.Context(), Draft{Role: "user", Text: "once"})
	if err != nil || TextOf(m.Content) != "once" {
		t.Fatalf("Append = %+v, %v", m, err)
	}
	if one.left.Load() > 0 || two.left.Load() > 0 {
		t.Error("no answers were lost")
	}
	if doc, err := s.Document(t.Context()); err != nil || doc.MessageCount != 1 {
		t.Errorf("after lost answers: %d messages, %v; want 1, nil", doc.MessageCount, err)
	}
}

// A message with an ID of its own is appended once, by however many programs.
func TestAppendByID(t *testing.T) {
	t.Parallel()
	svc := &httpapitest.Service{}
	for range 3 {
		c, _ := dial(t, fake(svc))
		s := opened(t, c)
		if _, err := s.Append(t.Context(), Draft{ID: "m-1", Role: "user", Text: "<once>"}); err != nil {
			t.Fatal(err)
		}
		_, err := s.Append(t.Context(), Draft{ID: "m-1", Role: "user", Text: "other"})
		if !IsCode(err, "idempotency_key_reused") {
			t.Errorf("other content under the ID: %v", err)
		}
		if doc, err := s.Document(t.Context()); err != nil || doc.MessageCount != 1 {
			t.Errorf("%d messages, %v; want 1", doc.MessageCount, err)
		}
	}
}

func TestPin(t *testing.T) {
	t.Parallel()
	c, _ := dial(t, fake(&httpapitest.Service{}))
	s := opened(t, c)
	if _, err := s.Append(t.Context(), Draft{ID: "m-1", Role: "user", Text: "No nuts."}); err != nil {
		t.Fatal(err)
	}
	for pinned, want := range map[bool]string{true: `{"pinned":true}`, false: `{}`} {
		if m, err := s.Pin(t.Context(), "m-1", pinned); err != nil || string(m.Metadata) != want {
			t.Errorf("Pin(%t) leaves the metadata %s, %v; want %s", pinned, m.Metadata, err, want)
		}
	}
}

func TestRetries(t *testing.T) {
	t.Parallel()
	const tries = 8
	for _, c := range []struct {
		err   error
		tries int
	}{
		{refusal.ErrOverloaded, tries}, {refusal.ErrUnavailable, tries},
		{session.ErrNoSession, 1}, {refusal.ErrDiskReserve, 1}, {errors.New("bug"), 1},
	} {
		tried := 0
		svc := &httpapitest.Service{Fail: func(session.Command) error {
			tried++
			return fmt.Errorf("write: %w", c.err)
		}}
		client, pauses := dial(t, fake(svc))
		client.Tries = tries
		_, err := client.Session("default", "s").Open(t.Context(), Opening{})
		if p, ok := errors.AsType[*Problem](err); !ok || p.Code == "" || tried != c.tries {
			t.Errorf("%v: %d tries, error %v; want %d and a problem", c.err, tried, err, c.tries)
		}
		for _, d := range pauses.list {
			if d < time.Second { // what Retry-After says
				t.Errorf("%v: pause of %v, want at least 1s", c.err, d)
			}
		}
	}
}

// away502 answers as a proxy before a dead node does.
var away502 = http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusBadGateway) })

// guestNetwork answers everything with its login page.
var guestNetwork = http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
	w.Header().Set("Content-Type", "text/html")
	_, _ = io.WriteString(w, "<h1>Welcome! Please log in.</h1>")
})

func TestFailover(t *testing.T) {
	t.Parallel()
	svc := &httpapitest.Service{}
	asked := 0
	elsewhere := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		asked++
		http.Redirect(w, r, "http://127.0.0.1:1/login", http.StatusFound)
	})
	c, _ := dial(t, away502, guestNetwork, elsewhere, fake(svc))
	s := opened(t, c)
	for range 3 {
		if _, err := s.Append(t.Context(), Draft{Role: "user", Text: "hi"}); err != nil {
			t.Fatal(err)
		}
	}
	if doc, err := s.Document(t.Context()); err != nil || doc.MessageCount != 3 || asked != 1 {
		t.Errorf("%d messages, %v, a failed node was asked %d times; want 3, nil, 1", doc.MessageCount, err, asked)
	}
}

// A node that has not heard of a session says so; the one that has is asked too,
// and who uses the first stays there.
func TestOneNodeHasNotHeard(t *testing.T) {
	t.Parallel()
	behind, whole := &httpapitest.Service{}, &httpapitest.Service{}
	there, _ := dial(t, fake(whole))
	opened(t, there)
	c, _ := dial(t, fake(behind), fake(whole))
	s := c.Session("default", "s")
	if _, err := s.Append(t.Context(), Draft{Role: "user", Text: "hi"}); err != nil || c.at.Load() != 0 {
		t.Errorf("Append = %v, and node %d is used; want nil and the first", err, c.at.Load())
	}
	_, err := c.Session("default", "nobody").Document(t.Context())
	if !IsCode(err, "session_not_found") || errors.Is(err, ErrUnreachable) {
		t.Errorf("session that nobody has: %v", err)
	}
	c, pauses := dial(t, fake(behind), away502)
	_, err = c.Session("default", "s").Document(t.Context())
	if !IsCode(err, "session_not_found") || len(pauses.list) != 2*unheardRounds-1 {
		t.Errorf("while the other node is away: %v after %d pauses", err, len(pauses.list))
	}
}

func TestCallsEndWithTheirContext(t *testing.T) {
	t.Parallel()
	c, _ := dial(t, away502)
	stopped := errors.New("stopped")
	ctx, cancel := context.WithCancelCause(t.Context())
	tries := 0
	c.wait = func(ctx context.Context, _ time.Duration) error {
		tries++
		if tries == 50 {
			cancel(stopped)
		}
		return context.Cause(ctx)
	}
	_, err := c.Session("default", "s").Document(ctx)
	if !errors.Is(err, stopped) || !IsCode(err, notCauseway) {
		t.Errorf("error = %v, want the cause and what the node said last", err)
	}
}

// Who gives up has no reason to leave the node.
func TestGivingUpLeavesNobody(t *testing.T) {
	t.Parallel()
	svc := &httpapitest.Service{}
	c, _ := dial(t, fake(svc), fake(svc))
	s := opened(t, c)
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	_, appended := s.Append(ctx, Draft{Role: "user", Text: "hi"})
	signalled := s.Signal(ctx, Signal{Kind: "typing"})
	if appended == nil || signalled == nil || c.at.Load() != 0 {
		t.Errorf("errors %v and %v, and node %d is used; want errors, and the first", appended, signalled, c.at.Load())
	}
}

func TestBackoff(t *testing.T) {
	t.Parallel()
	for rounds := range 100 {
		if d := backoff(rounds); d < firstPause/2 || d > longestPause {
			t.Errorf("backoff(%d) = %v", rounds, d)
		}
	}
}

func TestProblemText(t *testing.T) {
	t.Parallel()
	c, _ := dial(t, fake(&httpapitest.Service{}))
	_, err := c.Session("default", "nobody").Document(t.Context())
	want := `no such session (404 session_not_found): "nobody" in space "default"; POST …/sessions opens it`
	if err == nil || err.Error() != want {
		t.Errorf("error = %v, want %s", err, want)
	}
	if _, err := c.Session("", "s").Document(t.Context()); err == nil || !strings.Contains(err.Error(), "is empty") {
		t.Errorf("error without a space = %v", err)
	}
	c, _ = dial(t, http.NotFoundHandler())
	if _, err = c.Session("default", "s").Document(t.Context()); !IsCode(err, notCauseway) {
		t.Errorf("error of a foreign server = %v", err)
	}
	for _, bad := range []string{"", "127.0.0.1:7101", "ftp://x", "http://"} {
		if _, err := New(bad); err == nil {
			t.Errorf("New(%q) = nil error", bad)
		}
	}
	if _, err := New(); err == nil {
		t.Error("New() = nil error")
	}
}

func TestRetryAfter(t *testing.T) {
	t.Parallel()
	now := time.Date(2026, 12, 20, 8, 0, 0, 0, time.UTC)
	for said, want := range map[string]time.Duration{
		"": 0, "3": 3 * time.Second, "-3": 0, "99999999999": longestAsked, "9999999": longestAsked, "soon": 0,
		"Sun, 20 Dec 2026 08:00:02 GMT": 2 * time.Second, "Sun, 20 Dec 2026 07:00:00 GMT": 0, "Mon, 21 Dec 2026 08:00:00 GMT": longestAsked,
	} {
		if got := retryAfter(http.Header{"Retry-After": {said}}, now); got != want {
			t.Errorf("Retry-After: %s is %v, want %v", said, got, want)
		}
	}
}
