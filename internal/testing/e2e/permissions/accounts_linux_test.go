package permissions

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"net/http"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/core"
	"github.com/causeway-sync/causeway/internal/auth/credentials"
	"github.com/causeway-sync/causeway/internal/testing/need"
	"github.com/causeway-sync/causeway/internal/testing/nodetest"
	"github.com/causeway-sync/causeway/internal/testing/porttest"
	"github.com/causeway-sync/causeway/internal/testing/wsraw"
)

const listedID, strangerID = 4001, 4002

// account makes connections that belong to one user ID.
type account struct {
	t  *testing.T
	id int
}

func (a account) check(err error) {
	a.t.Helper()
	if err != nil {
		a.t.Fatalf("account %d: %v", a.id, err)
	}
}

func (a account) dial(address string) (conn net.Conn) {
	a.t.Helper()
	var err error
	porttest.AsAccount(a.t, a.id, func() { conn, err = net.Dial("tcp", address) })
	a.check(err)
	a.t.Cleanup(func() { conn.Close() })
	a.check(conn.SetDeadline(time.Now().Add(nodetest.Timeout)))
	return conn
}

// call returns the status of an HTTP request, followed by the body. An empty token is not sent.
func (a account) call(address, method, path, body, token string) string {
	a.t.Helper()
	r, err := http.NewRequest(method, "http://"+address+path, strings.NewReader(body))
	a.check(err)
	r.Header.Set("Content-Type", "application/json")
	r.Header.Set("Accept", "application/json, text/event-stream, */*")
	if token != "" {
		r.Header.Set("Authorization", "Bearer "+token)
	}
	conn := a.dial(address)
	a.check(r.Write(conn))
	response, err := http.ReadResponse(bufio.NewReader(conn), r)
	a.check(err)
	text, err := io.ReadAll(response.Body)
	a.check(err)
	return fmt.Sprint(response.StatusCode, " ", string(text))
}

// exchange sends text, and returns the first line of the answer that begins with one of the prefixes.
func (a account) exchange(address, text string, prefixes ...string) string {
	a.t.Helper()
	conn := a.dial(address)
	lines := bufio.NewScanner(conn)
	if text == natsHello { // a core node with a certificate takes a client that speaks first for one with TLS
		lines.Scan()
	}
	_, err := io.WriteString(conn, text)
	a.check(err)
	for lines.Scan() {
		for _, prefix := range prefixes {
			if strings.HasPrefix(lines.Text(), prefix) {
				return lines.Text()
			}
		}
	}
	return fmt.Sprint("no answer: ", lines.Err())
}

func (a account) wants(what, got string, parts ...string) {
	a.t.Helper()
	for _, part := range parts {
		if !strings.Contains(got, part) {
			a.t.Errorf("account %d, %s: got %.600q, want %q", a.id, what, got, part)
		}
	}
}

func startCore(t *testing.T, cfg *core.Config, log string) {
	t.Helper()
	cfg.API, cfg.NATS, cfg.Accounts = porttest.Address(t), porttest.Address(t), []string{fmt.Sprint(listedID)}
	c, err := core.Open(t.Context(), *cfg, "test", nodetest.Log(t, log))
	if err != nil {
		t.Fatal(err)
	}
	nodetest.Run(t, c.Run)
}

const (
	natsHello = "CONNECT {\"verbose\":false}\r\nPING\r\n"
	listTool  = `{"jsonrpc": "2.0", "id": 1, "method": "tools/call", "params": {"name": "find_sessions", "arguments": {"space": "default"}}}`
)

//test:system needs root, and real sockets
func TestOnlyAdmittedAccountsNeedNoToken(t *testing.T) {
	need.Root(t)
	for _, mode := range []string{"plain", "founded", "insecure"} {
		t.Run(mode, func(t *testing.T) {
			cfg := core.DefaultConfig()
			cfg.Node, cfg.Data, cfg.Insecure, cfg.Redis.Listen = "core-1", t.TempDir(), mode == "insecure", porttest.Address(t)
			root, stranger, token := account{t, 0}, account{t, strangerID}, ""
			if mode == "founded" {
				own, err := credentials.Found(cfg.Data, "acme", cfg.Node, credentials.Settings{Plain: true})
				root.check(err)
				token, err = own.Administer("olga", time.Now())
				root.check(err)
			}
			startCore(t, &cfg, "core")
			nodetest.Await(t, "the node is ready", func() bool { return strings.HasPrefix(root.call(cfg.API, "GET", "/readyz", "", ""), "200") })
			root.wants("write", root.call(cfg.API, "POST", "/v1/spaces/default/sessions", `{"id": "visit-1"}`, ""), "201 ")
			for _, path := range []string{"/healthz", "/readyz", "/metrics"} {
				stranger.wants(path, stranger.call(cfg.API, "GET", path, "", ""), "200 ")
			}
			root.isAdmitted(cfg)
			account{t, listedID}.isAdmitted(cfg)
			if cfg.Insecure {
				stranger.isAdmitted(cfg)
				return
			}
			stranger.isRefused(cfg)
			if token != "" {
				stranger.wants("with a token", stranger.call(cfg.API, "GET", "/v1/spaces/default/sessions", "", token), "200 ", "visit-1")
				auth := fmt.Sprintf("*2\r\n$4\r\nAUTH\r\n$%d\r\n%s\r\n", len(token), token)
				stranger.wants("Redis with a token", stranger.exchange(cfg.Redis.Listen, auth+"PING\r\n", "+PONG", "-"), "+PONG")
				stranger.wants("Redis after RESET", stranger.exchange(cfg.Redis.Listen, auth+"RESET\r\nPING\r\n", "+PONG", "-"), "-NOAUTH")
			}
		})
	}
}

func (a account) isAdmitted(cfg core.Config) {
	a.wants("HTTP", a.call(cfg.API, "GET", "/v1/spaces/default/sessions", "", ""), "200 ", "visit-1")
	a.wants("MCP", a.call(cfg.API, "POST", "/mcp", listTool, ""), "200 ", "visit-1")
	a.wants("Redis", a.exchange(cfg.Redis.Listen, "PING\r\n", "+", "-"), "+PONG")
	a.wants("bus", a.exchange(cfg.NATS, natsHello, "PONG", "-ERR"), "PONG")
	socket, err := wsraw.New(a.dial(cfg.API), cfg.API, "/v1/stream", wsraw.Options{})
	a.check(err)
	a.check(socket.Send(`{"type": "subscribe", "ref": "1", "space": "default", "session": "visit-1"}`))
	for text := ""; !strings.Contains(text, `"caught_up"`); {
		next, err := socket.NextText()
		a.check(err)
		text = string(next)
		if strings.Contains(text, `"error"`) {
			a.t.Fatalf("account %d, WebSocket: %s", a.id, text)
		}
	}
}

func (a account) isRefused(cfg core.Config) {
	remedy := fmt.Sprintf("accounts: [%d]", a.id)
	for _, call := range []string{"GET /v1/spaces/default/sessions", "POST /v1/spaces/default/erasures", "GET /v1/backup", "GET /v1/status",
		"GET /v1/stream", "POST /mcp", "POST /v1/spaces/default/openai/responses"} {
		method, path, _ := strings.Cut(call, " ")
		a.wants(call, a.call(cfg.API, method, path, "", ""), "401 ", "token_needed", remedy)
		a.wants(call+" with a false token", a.call(cfg.API, method, path, "", "none"), "401 ")
	}
	a.wants("Redis", a.exchange(cfg.Redis.Listen, "KEYS *\r\n", "*", "-"), "-NOAUTH", remedy)
	a.wants("Redis with a false password", a.exchange(cfg.Redis.Listen, "AUTH default none\r\nKEYS *\r\n", "*", "-NOAUTH"), remedy)
	a.wants("bus", a.exchange(cfg.NATS, natsHello, "PONG", "-ERR"), "Authorization Violation")
}

// A route to a core node would give all that its clients send.
//
//test:system needs root, and real sockets
func TestOnlyAdmittedAccountsConnectAsCoreNodes(t *testing.T) {
	need.Root(t)
	cfg := core.DefaultConfig()
	cfg.Node, cfg.Data, cfg.Cluster = "core-1", filepath.Join(t.TempDir(), "core-1"), porttest.Address(t)
	cfg.Peers = []string{cfg.Cluster, porttest.Address(t), porttest.Address(t)}
	startCore(t, &cfg, "core")
	hello := fmt.Sprintf("CONNECT {\"verbose\":false,\"cluster\":%q}\r\nPING\r\n", cfg.ClusterName)
	listed, stranger := account{t, listedID}, account{t, strangerID}
	listed.wants("route", listed.exchange(cfg.Cluster, hello, "PONG", "-ERR"), "PONG")
	stranger.wants("route", stranger.exchange(cfg.Cluster, hello, "PONG", "-ERR"), "Authorization Violation")
	stranger.wants("route without CONNECT", stranger.exchange(cfg.Cluster, "PING\r\n", "PONG", "-ERR"), "Authorization Violation")
	stranger.wants("the log", nodetest.File(t, "core").Text(t), fmt.Sprintf("accounts: [%d]", strangerID))
}
