package permissions

import (
	"bufio"
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/causeway-sync/causeway/core"
	"github.com/causeway-sync/causeway/internal/auth/credentials"
	"github.com/causeway-sync/causeway/internal/modelserver"
	"github.com/causeway-sync/causeway/internal/modelserver/scripted"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/testing/porttest"
	"github.com/causeway-sync/causeway/internal/testing/wsraw"
)

// Requests go to the space shop. The space depot is there to be kept apart from it.
const (
	shop  = "shop"
	depot = "depot"
)

// feedName is the change feed as which the administrator reads the changes.
const feedName = "judge"

// databases gives the number by which Redis clients select a space.
var databases = map[string]string{depot: "0", shop: "1"}

const nodeName = "core-1"

type object = map[string]any

// node is a core node of a founded cluster at which every client needs a token.
type node struct {
	url, redis string
	http       *http.Client
	keys       *credentials.Set
	serial     int               // makes names and markers unique
	secrets    map[string]effect // by marker: the read that it takes to see the marker
	versions   map[string]string // by space: how far the administrator has read the changes
	bobsFile   string
}

func startNode(t *testing.T) *node {
	t.Helper()
	cfg := core.DefaultConfig()
	cfg.Node, cfg.Data, cfg.API, cfg.NATS = nodeName, t.TempDir(), "127.0.0.1:0", "127.0.0.1:0"
	cfg.Tokens.Require, cfg.Reserve = "always", 0
	cfg.Redis.Listen, cfg.Redis.Spaces = porttest.Address(t), []string{depot, shop}
	model := httptest.NewServer(scripted.Model{})
	t.Cleanup(model.Close)
	cfg.Models = modelserver.Config{modelName: {{URL: model.URL, API: "chat", Model: "small", Spaces: []string{"*"}}}}
	keys, err := credentials.Found(cfg.Data, "acme", cfg.Node, credentials.Settings{Plain: true})
	if err != nil {
		t.Fatal(err)
	}
	opened, err := core.Open(t.Context(), cfg, "test", e2etest.LogOf(t))
	if err != nil {
		t.Fatal(err)
	}
	running := e2etest.Start(opened.Run)
	n := &node{url: "http://" + opened.Addr(), redis: cfg.Redis.Listen, keys: keys,
		http:    &http.Client{Transport: &http.Transport{DisableCompression: true}, Timeout: e2etest.Timeout},
		secrets: map[string]effect{}, versions: map[string]string{}}
	t.Cleanup(func() {
		n.http.CloseIdleConnections()
		running.End(t)
	})
	e2etest.Await(t, "the node to be ready", func() bool {
		status, _ := e2etest.Do(t, "GET", n.url+"/readyz", nil, nil)
		return status == http.StatusOK
	})
	admin := n.administrator(t)
	for space := range databases { // only a change feed sees a value that was deleted at once
		feed := map[string]any{"id": "feed " + feedName, "labels": map[string]string{"kind": "feed"}}
		admin.must(admin.call("POST", "/v1/spaces/"+space+"/sessions", feed), nil)
	}
	admin.changes()
	return n
}

// unique gives a word that was not used before. No such word is the beginning of another.
func (n *node) unique(prefix string) string {
	n.serial++
	return fmt.Sprintf("%s%06d", prefix, n.serial)
}

var secretPattern = regexp.MustCompile(`secret\d{6}`)

// secret gives a marker that only readers of the session or channel may see.
func (n *node) secret(space, name string) string {
	marker := n.unique("secret")
	n.secrets[marker] = effect{act: read, space: space, name: name}
	return marker
}

// answer is what a client got, by any way in.
type answer struct {
	ok     bool
	text   string
	header http.Header
}

var refusalPattern = regexp.MustCompile(`scope_missing|role_not_allowed|actor_not_allowed|NOPERM`)

// refused reports whether the request failed for lack of a right.
func (a answer) refused() bool { return !a.ok && refusalPattern.MatchString(a.text) }

// client talks to the node with one token.
type client struct {
	*node
	t      rapid.TB
	bearer string
}

// administrator gives a client that may do everything. Each has its own subject, so that no rate limit is reached.
func (n *node) administrator(t rapid.TB) client {
	bearer, err := n.keys.Administer(n.unique("admin"), time.Now())
	c := client{n, t, bearer}
	c.check(err)
	return c
}

func (c client) check(err error) {
	c.t.Helper()
	if err != nil {
		c.t.Fatal(err)
	}
}

func (c client) encode(v any) string {
	text, err := json.Marshal(v)
	c.check(err)
	return string(text)
}

// must decodes an answer that has to be a success. into may be nil.
func (c client) must(a answer, into any) {
	c.t.Helper()
	if !a.ok {
		c.t.Fatalf("a call of the test itself failed: %s", a.text)
	}
	if into != nil {
		c.check(json.Unmarshal([]byte(a.text), into))
	}
}

// call makes an HTTP request. A string is sent as it is, any other body as JSON. Headers with empty values are left
// out. An event stream is read until it has caught up.
func (c client) call(method, path string, body any, headers ...string) answer {
	text, raw := body.(string)
	if !raw && body != nil {
		text = c.encode(body)
	}
	req, err := http.NewRequest(method, c.url+path, strings.NewReader(text))
	c.check(err)
	req.Header.Set("Authorization", "Bearer "+c.bearer)
	if !raw && body != nil {
		req.Header.Set("Content-Type", "application/json")
	}
	for i := 0; i < len(headers); i += 2 {
		if headers[i+1] != "" {
			req.Header.Set(headers[i], headers[i+1])
		}
	}
	res, err := c.http.Do(req)
	c.check(err)
	defer res.Body.Close()
	a := answer{ok: res.StatusCode < 300, header: res.Header}
	if strings.HasPrefix(res.Header.Get("Content-Type"), "text/event-stream") {
		lines := bufio.NewScanner(res.Body)
		for lines.Scan() && lines.Text() != "event: caught_up" {
			a.text += lines.Text() + "\n"
		}
		c.check(lines.Err())
		return a
	}
	got, err := io.ReadAll(res.Body)
	c.check(err)
	a.text = string(got)
	return a
}

// socket sends one message over a new WebSocket, and reads until an error or a message of the type last comes.
func (c client) socket(message object, last string) (a answer) {
	header := http.Header{"Authorization": {"Bearer " + c.bearer}}
	ws, err := wsraw.Dial(c.url, "/v1/stream", wsraw.Options{Header: header})
	c.check(err)
	defer ws.Conn.Close()
	c.check(ws.Conn.SetDeadline(time.Now().Add(e2etest.Timeout)))
	message["ref"] = "r"
	c.check(ws.Send(c.encode(message)))
	for {
		text, err := ws.NextText()
		c.check(err)
		var got struct{ Type string }
		c.check(json.Unmarshal(text, &got))
		a.text += string(text) + "\n"
		a.ok = got.Type == last
		if a.ok || got.Type == "error" {
			return a
		}
	}
}

// mcp calls a method of the Model Context Protocol.
func (c client) mcp(method string, params object) answer {
	a := c.call("POST", "/mcp", object{"jsonrpc": "2.0", "id": 1, "method": method, "params": params},
		"Accept", "application/json, text/event-stream")
	var got struct {
		Error  json.RawMessage
		Result struct{ IsError bool }
	}
	c.check(json.Unmarshal([]byte(a.text), &got))
	a.ok = a.ok && got.Error == nil && !got.Result.IsError
	return a
}

// redisConn is a connection of a Redis client.
type redisConn struct {
	client
	conn net.Conn
	in   *bufio.Reader
}

// dialRedis logs in and selects a space. The caller closes conn.
func (c client) dialRedis(space string) redisConn {
	conn, err := net.Dial("tcp", c.redis)
	c.check(err)
	c.check(conn.SetDeadline(time.Now().Add(e2etest.Timeout)))
	r := redisConn{c, conn, bufio.NewReader(conn)}
	c.must(r.do("AUTH", c.bearer), nil)
	c.must(r.do("SELECT", databases[space]), nil)
	return r
}

func (r redisConn) do(args ...string) answer {
	command := fmt.Appendf(nil, "*%d\r\n", len(args))
	for _, arg := range args {
		command = fmt.Appendf(command, "$%d\r\n%s\r\n", len(arg), arg)
	}
	_, err := r.conn.Write(command)
	r.check(err)
	return r.next()
}

// next reads a reply. Its text has one line for each value.
func (r redisConn) next() answer {
	line, err := r.in.ReadString('\n')
	r.check(err)
	kind, rest := line[0], strings.TrimSpace(line[1:])
	if kind != '$' && kind != '*' {
		return answer{ok: kind != '-', text: rest + "\n"}
	}
	size, err := strconv.Atoi(rest)
	r.check(err)
	a := answer{ok: true}
	if kind == '$' && size >= 0 {
		value := make([]byte, size+2)
		_, err = io.ReadFull(r.in, value)
		r.check(err)
		a.text = string(bytes.TrimSpace(value)) + "\n"
	}
	for i := 0; kind == '*' && i < size; i++ {
		a = a.and(r.next())
	}
	return a
}

// and joins the answers to the steps of one request.
func (a answer) and(b answer) answer { return answer{ok: a.ok && b.ok, text: a.text + b.text} }

// commands sends Redis commands to the space shop over a new connection.
func (c client) commands(list ...[]string) answer {
	r := c.dialRedis(shop)
	defer r.conn.Close()
	a := answer{ok: true}
	for _, args := range list {
		a = a.and(r.do(args...))
	}
	return a
}
