package openaiapi_test

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/api/httpapi"
	"github.com/causeway-sync/causeway/internal/api/httpapi/httpapitest"
	"github.com/causeway-sync/causeway/internal/auth/token"
	"github.com/causeway-sync/causeway/internal/modelserver"
	"github.com/causeway-sync/causeway/internal/modelserver/scripted"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/service/limits"
	"github.com/causeway-sync/causeway/internal/session"
)

type object = map[string]any

// tokens takes "SCOPE", "SCOPE|ROLES" and "SCOPE|ROLES|SUBJECT" as tokens.
type tokens struct {
	service.Tokens
	revoked sync.Map
}

func (k *tokens) Check(text string) (*token.Claims, error) {
	if _, is := k.revoked.Load(text); is {
		return nil, token.ErrRevoked
	}
	words, roles, limited := strings.Cut(text, "|")
	scope, err := token.ParseScope(words)
	roles, subject, _ := strings.Cut(roles, "|")
	who := &token.Claims{Subject: cmp.Or(subject, "ann"), Scope: scope}
	if limited {
		who.Say = strings.Fields(roles)
	}
	return who, err
}

// node is a service in memory that can be behind or faulty.
type node struct {
	httpapitest.Service
	behind, panics atomic.Bool
	away           atomic.Bool // the messages are only at the core
	wrote          func()      // called after each commit of several commands; may be nil
	read           func()      // called after each read of messages; may be nil
}

func (n *node) Messages(ctx context.Context, space, id string, q service.MessageQuery) ([]session.Message, string, error) {
	if n.read != nil {
		defer n.read()
	}
	if n.away.Load() {
		return nil, "", session.ErrHistoryAway
	}
	return n.Service.Messages(ctx, space, id, q)
}

func (n *node) Behind(string) bool { return n.behind.Load() }

func (n *node) ModelView(ctx context.Context, space, id string, q service.MessageQuery) (session.ModelPage, error) {
	if n.panics.Load() {
		panic("a fault")
	}
	return n.Service.ModelView(ctx, space, id, q)
}

func (n *node) WriteAll(ctx context.Context, cmds []session.Command, level service.Durability) ([]service.Answer, error) {
	answers, err := n.Service.WriteAll(ctx, cmds, level)
	if n.wrote != nil {
		n.wrote()
	}
	return answers, err
}

// fixture is a node with the scripted models "chat" and "responses". Only the first may get pinned spaces.
type fixture struct {
	t       *testing.T
	node    node
	tokens  tokens
	options httpapi.Options
	server  *httpapi.Server
	flushed func() // called when a client has got a part of an answer; may be nil

	pinned, down, breaks atomic.Bool
	gate                 sync.RWMutex // the model waits while it is locked
	asked                chan string  // the requests that the model got, with their Authorization
}

func newFixture(t *testing.T) *fixture {
	t.Parallel()
	f := &fixture{t: t, asked: make(chan string, 100)}
	return f.open(http.HandlerFunc(f.model), 300)
}

// open starts the node, with a server for its models. tokens is the input limit of the model "chat".
func (f *fixture) open(models http.Handler, tokens int) *fixture {
	t := f.t
	model := httptest.NewServer(models)
	t.Cleanup(model.Close)
	pool, err := modelserver.New(t.Context(), modelserver.Config{
		"chat":      {{URL: model.URL, API: "chat", Model: "small", Spaces: []string{"*"}, Pinned: true, Tokens: tokens}},
		"responses": {{URL: model.URL, API: "responses", Model: "large", Spaces: []string{"*"}}},
	}, modelserver.Options{FirstProbe: time.Hour})
	f.check(err)
	t.Cleanup(pool.Close)
	f.options = httpapi.Options{Models: pool, Budget: limits.NewBudget(1), Pinned: func(string) bool { return f.pinned.Load() }}
	f.start()
	return f
}

func (f *fixture) start() {
	f.options.Tokens = &f.tokens
	server := httpapi.NewServer(&f.node, f.options)
	f.server = server
	f.t.Cleanup(func() { f.check(server.HTTP.Shutdown(context.Background())) })
}

func (f *fixture) model(w http.ResponseWriter, r *http.Request) {
	body, err := io.ReadAll(r.Body)
	if err != nil { // the run was ended
		return
	}
	f.asked <- r.Header.Get("Authorization") + string(body)
	f.gate.RLock()
	defer f.gate.RUnlock()
	r.Body = io.NopCloser(bytes.NewReader(body))
	switch {
	case f.down.Load():
		w.WriteHeader(http.StatusInternalServerError)
	case f.breaks.Load():
		w.Header().Set("Content-Type", "text/event-stream")
		fmt.Fprint(w, `data: {"choices":[{"index":0,"delta":{"content":"Half"}}]}`+"\n\n")
	default:
		scripted.Model{}.ServeHTTP(w, r)
	}
}

// pause makes the model wait until resume is called, or the test ends.
func (f *fixture) pause() (resume func()) {
	f.gate.Lock()
	resume = sync.OnceFunc(f.gate.Unlock)
	f.t.Cleanup(resume)
	return resume
}

func (f *fixture) check(err error) {
	f.t.Helper()
	if err != nil {
		f.t.Fatal(err)
	}
}

type flushing struct {
	http.ResponseWriter
	flushed func()
}

func (w flushing) Flush() {
	if w.flushed != nil {
		w.flushed()
	}
}

// answer is what a client got.
type answer struct {
	*httptest.ResponseRecorder
	t *testing.T
}

// send makes a request. A path that begins with a slash is below the base URL, and any other below the space.
func (f *fixture) send(ctx context.Context, method, path string, body object, headers ...string) answer {
	var text []byte
	if body != nil {
		var err error
		if text, err = json.Marshal(body); err != nil {
			f.t.Error(err)
		}
	}
	if path[0] == '/' {
		path = "openai" + path
	}
	r := httptest.NewRequestWithContext(ctx, method, "http://localhost/v1/spaces/shop/"+path, bytes.NewReader(text))
	r.Header.Set("Authorization", "Bearer erase:shop ask:*")
	for i := 0; i < len(headers); i += 2 {
		r.Header.Set(headers[i], headers[i+1])
	}
	w := httptest.NewRecorder()
	f.server.HTTP.Handler.ServeHTTP(flushing{w, f.flushed}, r)
	return answer{w, f.t}
}

func (f *fixture) do(method, path string, body object, headers ...string) answer {
	return f.send(f.t.Context(), method, path, body, headers...)
}

func (f *fixture) get(path string) answer { return f.do("GET", path, nil) }

// ask requests a response of the model "chat", unless more names another.
func (f *fixture) ask(input any, more object, headers ...string) answer {
	body := object{"model": "chat", "input": input}
	maps.Copy(body, more)
	return f.do("POST", "/responses", body, headers...)
}

func (f *fixture) conversation() string { return f.do("POST", "/conversations", nil).id() }

// timeOut requests a response, and gives up while the model works on it.
func (f *fixture) timeOut(body object) {
	defer f.pause()()
	f.giveUp(body)
}

// giveUp is [fixture.timeOut] for a model that is paused.
func (f *fixture) giveUp(body object, headers ...string) {
	ctx, giveUp := context.WithCancel(f.t.Context())
	go func() {
		<-f.asked
		giveUp()
	}()
	f.send(ctx, "POST", "/responses", body, headers...).is(503)
}

// events follows a stream until it has caught up.
func (f *fixture) events(path, bearer string) answer {
	ctx, stop := context.WithCancel(f.t.Context())
	defer stop()
	w, r := httptest.NewRecorder(), httptest.NewRequestWithContext(ctx, "GET", "http://localhost/v1/spaces/shop/"+path, nil)
	r.Header.Set("Authorization", "Bearer "+bearer)
	r.Header.Set("Accept", "text/event-stream")
	f.server.HTTP.Handler.ServeHTTP(flushing{w, func() {
		if strings.Contains(w.Body.String(), "caught_up") {
			stop()
		}
	}}, r)
	return answer{w, f.t}
}

// holds checks how many messages a session has.
func (f *fixture) holds(id string, messages int) {
	f.t.Helper()
	f.get("sessions/"+id).is(200, fmt.Sprintf(`"message_count":%d,`, messages))
}

// is checks the status, and that the body has each text, or lacks one that begins with "!". Backslashes do not count.
func (a answer) is(status int, texts ...string) answer {
	a.t.Helper()
	body := strings.ReplaceAll(a.Body.String(), `\`, "")
	if a.Code != status {
		a.t.Fatalf("got %d, want %d: %s", a.Code, status, body)
	}
	for _, text := range texts {
		if bare, lacks := strings.CutPrefix(text, "!"); strings.Contains(body, bare) == lacks {
			a.t.Fatalf("want %s in %s", text, body)
		}
	}
	return a
}

// find returns the first string of a member whose value begins with prefix.
func (a answer) find(member, prefix string) string {
	a.t.Helper()
	m := regexp.MustCompile(`"` + member + `":"(` + prefix + `[^"]*)"`).FindStringSubmatch(a.is(200).Body.String())
	if m == nil {
		a.t.Fatalf("want %s in %s", member, a.Body)
	}
	return m[1]
}

// id returns the id of a response, or else that of a conversation.
func (a answer) id() string {
	a.t.Helper()
	if strings.Contains(a.Body.String(), `"resp_`) {
		return a.find("id", "resp_")
	}
	return a.find("id", "conv_")
}
