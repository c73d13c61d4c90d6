package httpapi_test

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/causeway-sync/causeway/internal/api/httpapi"
	"github.com/causeway-sync/causeway/internal/api/httpapi/exchange"
	"github.com/causeway-sync/causeway/internal/api/httpapi/httpapitest"
	"github.com/causeway-sync/causeway/internal/api/httpapi/push"
	"github.com/causeway-sync/causeway/internal/api/mcpserver"
	"github.com/causeway-sync/causeway/internal/front"
	"github.com/causeway-sync/causeway/internal/refusal"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/service/intake"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/testing/wsraw"
	"github.com/causeway-sync/causeway/vclock"
)

// stuck is a node at which requests wait until their context ends. The session "stored" takes a
// write and then waits for the core; the session "queued" waits before the write is made.
type stuck struct {
	*httpapitest.Service
	service.FileStore
	service.Rollouts
}

func newStuck(t *testing.T) *stuck {
	f := newFixture(t)
	f.must(t, "POST", sessionsURL, `{"id":"stored"}`)
	return &stuck{Service: f.svc}
}

func ended(ctx context.Context) error {
	<-ctx.Done()
	return ctx.Err()
}

func (s *stuck) Write(ctx context.Context, cmd session.Command, level service.Durability) (service.Answer, error) {
	if cmd.Session != "stored" {
		return service.Answer{}, ended(ctx)
	}
	a, err := s.Service.Write(ctx, cmd, level)
	<-ctx.Done()
	a.Durability, a.Degraded, a.Fallback = service.Local, true, "core_timeout"
	return a, err
}

func (*stuck) WriteAll(ctx context.Context, _ []session.Command, _ service.Durability) ([]service.Answer, error) {
	return nil, ended(ctx)
}

func (*stuck) Admit(ctx context.Context, _, _ string, class intake.Class) (func(), []intake.Standing, error) {
	if class == intake.Live {
		return func() {}, nil, nil
	}
	<-ctx.Done()
	return nil, nil, refusal.ErrOverloaded
}

func (*stuck) Digest(ctx context.Context, _ service.DigestQuery) (service.Digest, error) {
	return service.Digest{}, ended(ctx)
}

func (*stuck) Largest() int64 { return 1 << 20 }

func (*stuck) PutFile(ctx context.Context, _, _ string, _ io.Reader, _ string) (service.File, error) {
	return service.File{}, ended(ctx)
}

func (*stuck) OpenFile(ctx context.Context, _, _, _ string) (service.FileContent, error) {
	return nil, ended(ctx)
}

func (*stuck) Upload(ctx context.Context, _, _, _ string, _ int64, _ io.Reader) (int64, string, error) {
	return 0, "", ended(ctx)
}

func (*stuck) UseVersion(context.Context, string, string) (*session.Message, error) { return nil, nil }

// runs serves as run does, in the bubble. Its stop does not wait for the end.
func runs(t *testing.T, run func(context.Context, *pipes) error) *pipes {
	p := &pipes{conns: make(chan net.Conn), done: make(chan struct{})}
	ctx, stop := context.WithCancel(context.Background())
	result := make(chan error, 1)
	go func() { result <- run(ctx, p) }()
	p.stop = stop
	t.Cleanup(func() {
		stop()
		if err := <-result; err != nil {
			t.Errorf("serve: %v", err)
		}
	})
	return p
}

// serveStuck serves a stuck node the way that nodes serve.
func serveStuck(t *testing.T) *pipes {
	s := newStuck(t)
	server := httpapi.NewServer(s, httpapi.Options{Files: s, Rollouts: s, Agents: mcpserver.Handler,
		Backup: func(ctx context.Context, to io.Writer, _ bool) error {
			_, err := to.Write(make([]byte, 64<<10))
			return errors.Join(err, ended(ctx))
		}})
	return runs(t, func(ctx context.Context, p *pipes) error { return front.ServeAPI(ctx, server, p) })
}

// stopSoon stops the server when all requests wait.
func (p *pipes) stopSoon() { time.AfterFunc(time.Millisecond, p.stop) }

// ask makes a request and reads all of the answer; err tells that the answer was broken off.
func (p *pipes) ask(t *testing.T, method, path, body string, headers ...string) (*http.Response, string, error) {
	t.Helper()
	r, err := http.NewRequest(method, "http://localhost"+path, strings.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	for i := 0; i < len(headers); i += 2 {
		r.Header.Set(headers[i], headers[i+1])
	}
	resp, err := p.client().Do(r)
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	text, err := io.ReadAll(resp.Body)
	return resp, string(text), err
}

// TestStopAnswersWaitingRequests: whatever a request waits for, a node that stops tells it the truth in time.
func TestStopAnswersWaitingRequests(t *testing.T) {
	t.Parallel()
	const stops = `"detail":"the node is stopping","code":"unavailable"`
	elsewhere := vclock.Of(vclock.Dot{Origin: "other~00000000", Seq: 1}).String()
	tool := func(id string) string {
		return `{"jsonrpc":"2.0","id":1,"method":"tools/call","params":{"name":"append_message","arguments":{"session":"` +
			id + `","text":"hi"}}}`
	}
	agent := []string{"Content-Type", "application/json", "Accept", "application/json, text/event-stream"}
	for name, c := range map[string]struct {
		method, path, body string
		headers            []string
		status             int
		says               string
	}{
		"write for a version": {"POST", at("stored", "messages"), hello, []string{"Causeway-Version", elsewhere}, 503, stops},
		"read for a version":  {"GET", at("s-1", "messages"), "", []string{"Causeway-Version", elsewhere}, 503, stops},
		"write for its turn":  {"POST", at("stored", "messages"), hello, []string{"Causeway-Priority", "import"}, 503, stops},
		"write for the store": {"POST", at("queued", "messages"), hello, nil, 503, stops},
		"write for the core":  {"POST", at("stored", "messages"), hello, nil, 202, `"durability":"local"`},
		"several writes": {"POST", "/v1/spaces/default/batch",
			`{"writes":[{"session":"s-1","type":"append","body":` + hello + `}]}`, nil, 503, stops},
		"import":        {"POST", at("queued", "import"), `{"messages":[]}`, nil, 503, stops},
		"long poll":     {"GET", at("nobody", "changes?wait=5m"), "", nil, 503, stops},
		"digest":        {"GET", "/v1/spaces/default/digest", "", nil, 503, stops},
		"rollout":       {"GET", "/v1/spaces/default/rollouts/prompt/version?wait=5m", "", nil, 503, stops},
		"file to store": {"POST", at("s-1", "files"), "x", nil, 503, stops},
		"file to read":  {"GET", at("s-1", "files/sha256-00"), "", nil, 503, stops},
		"part of an upload": {"PATCH", at("s-1", "uploads/u"), "x",
			[]string{"Content-Type", "application/offset+octet-stream", "Upload-Offset", "0"}, 503, stops},
		"events for a session": {"GET", at("nobody", "events?wait=5m"), "", nil, 503, stops},
		"events under way":     {"GET", at("s-1", "events"), "", nil, 200, "event: problem\ndata: " + `{"type":"urn:causeway:problem:unavailable"`},
		"tool for the store":   {"POST", "/mcp", tool("queued"), agent, 200, `"text":"unavailable: `},
		"tool for the core":    {"POST", "/mcp", tool("stored"), agent, 200, `"structuredContent":{"message":`},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				p, begun := serveStuck(t), time.Now()
				p.stopSoon()
				resp, text, err := p.ask(t, c.method, c.path, c.body, c.headers...)
				if err != nil || resp.StatusCode != c.status || !strings.Contains(text, c.says) {
					t.Errorf("answer %d %q, %v; want %d with %q", resp.StatusCode, text, err, c.status, c.says)
				}
				if after := resp.Header.Get("Retry-After"); (after == "1") != (c.status == 503) {
					t.Errorf("Retry-After is %q with status %d", after, resp.StatusCode)
				}
				if took, want := time.Since(begun), time.Millisecond+lifecycle.StopGrace; took != want {
					t.Errorf("answered after %v, want %v", took, want)
				}
			})
		})
	}
}

// TestStopBreaksOffABackup: a part of an answer does not look like the whole.
func TestStopBreaksOffABackup(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		p := serveStuck(t)
		p.stopSoon()
		if _, text, err := p.ask(t, "GET", "/v1/backup", ""); !errors.Is(err, io.ErrUnexpectedEOF) {
			t.Errorf("%d bytes and %v, want an answer that is broken off", len(text), err)
		}
	})
}

// TestStopAnswersEachRequestOfAStream: the connection ends behind the answers.
func TestStopAnswersEachRequestOfAStream(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		p := serveStuck(t)
		s := p.socket(t, wsraw.Options{})
		const write = `{"type":"append","ref":%q,"space":"default","session":%q,"body":` + hello + `}`
		s.say(write, "committed", "stored")
		s.say(write, "waiting", "queued")
		synctest.Wait()
		p.stop()
		synctest.Wait()
		s.say(write, "late", "stored")
		if m := s.want("ack"); m.Ref != "committed" || m.Status != 202 {
			t.Errorf("got %+v, want 202 for the write that was committed", m)
		}
		for _, ref := range []string{"waiting", "late"} {
			text, err := s.NextText()
			var m struct {
				told
				After int `json:"retry_after"`
			}
			if err = errors.Join(err, json.Unmarshal(text, &m)); err != nil || m.Type != "error" || m.Ref != ref ||
				m.Status != 503 || m.Problem.Code != "unavailable" || m.After != 1 {
				t.Errorf("got %s, %v; want 503 for %q", text, err, ref)
			}
		}
		_, err := s.NextText()
		if end, ok := errors.AsType[*wsraw.CloseError](err); !ok || end.Code != push.CloseGoingAway {
			t.Errorf("got %v, want the code for going away", err)
		}
	})
}

// TestNoAnswerIsAnError: this holds for any handler behind any listener of a node.
func TestNoAnswerIsAnError(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		handler http.HandlerFunc
		status  int
	}{
		"nothing": {func(http.ResponseWriter, *http.Request) {}, 500},
		"headers alone": {func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Causeway-Version", "AA")
			w.Header().Set("Content-Encoding", "gzip")
		}, 500},
		"interim status": {func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusEarlyHints) }, 500},
		"stopped":        {func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() }, 503},
		"status alone":   {func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusOK) }, 200},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				p := runs(t, func(ctx context.Context, p *pipes) error {
					return front.Serve(ctx, &http.Server{Handler: c.handler}, p)
				})
				p.stopSoon()
				resp, text, err := p.ask(t, "POST", "/", "")
				if err != nil || resp.StatusCode != c.status || json.Valid([]byte(text)) != (c.status != 200) ||
					resp.Header.Get("Causeway-Version")+resp.Header.Get("Content-Encoding") != "" {
					t.Errorf("answer %d %v %q, %v; want %d", resp.StatusCode, resp.Header, text, err, c.status)
				}
			})
		})
	}
}

// TestHalfClosedClientIsAnswered: net/http ends the context when a client closes its sending side,
// and such a client still reads.
func TestHalfClosedClientIsAnswered(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	w := httptest.NewRecorder()
	httpapi.Handler(newStuck(t), nil).ServeHTTP(w, request("POST", at("queued", "messages"), hello).WithContext(ctx))
	if w.Code != 503 || !strings.Contains(w.Body.String(), `"unavailable"`) {
		t.Errorf("answer %d %q, want 503", w.Code, w.Body)
	}
}

// TestErrorAfterTheStatusBreaksOff: the problem is not appended to a success.
func TestErrorAfterTheStatusBreaksOff(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		p := runs(t, func(ctx context.Context, p *pipes) error {
			return front.Serve(ctx, &http.Server{Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				if err := http.NewResponseController(w).Flush(); err != nil {
					t.Error(err)
				}
				exchange.Refuse(w, r, slog.New(slog.DiscardHandler), refusal.ErrUnavailable)
			})}, p)
		})
		if _, text, err := p.ask(t, "GET", "/", ""); !errors.Is(err, io.ErrUnexpectedEOF) {
			t.Errorf("answer %q and %v, want one that is broken off", text, err)
		}
	})
}
