package core

import (
	"bytes"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/edge"
	"github.com/causeway-sync/causeway/internal/auth/credentials"
	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/cluster/link"
	"github.com/causeway-sync/causeway/internal/run/config"
)

// startWithWebSocket runs a core node that takes edges by WebSocket.
func startWithWebSocket(t *testing.T, settings credentials.Settings) *founded {
	t.Helper()
	data := filepath.Join(t.TempDir(), "core")
	if _, err := credentials.Found(data, "acme", "core-1", settings); err != nil {
		t.Fatal(err)
	}
	f, _ := startCore(t, data, "127.0.0.1:0", func(c *Config) { c.WebSocket = "127.0.0.1:0" })
	return f
}

// TestEdgeByWebSocket: behind a server that ends the outer TLS with a certificate of its own, an
// edge joins, sends a file, and learns that it was revoked.
func TestEdgeByWebSocket(t *testing.T) {
	t.Parallel()
	ctx, f := t.Context(), startWithWebSocket(t, credentials.Settings{ClusterName: "acme"})
	front := httptest.NewTLSServer(httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: f.sockets.Addr().String()}))
	t.Cleanup(front.Close)
	at, data := "wss://"+front.Listener.Addr().String()+"/causeway", t.TempDir()
	if _, err := link.Join(ctx, data, f.inviteAt(t, "till-7", at), ""); err != nil {
		t.Fatal(err)
	}
	e, _ := startEdge(t, data, "till-7", at)
	here, there := sessionAt(t, e.Addr()), sessionAt(t, f.Addr())
	if _, err := here.Open(ctx, client.Opening{}); err != nil {
		t.Fatal(err)
	}
	photo := make([]byte, 300<<10)
	rand.Read(photo)
	file, err := here.PutFile(ctx, bytes.NewReader(photo))
	if err != nil {
		t.Fatal(err)
	}
	if _, err := here.Append(ctx, client.Draft{Role: "user", Content: fmt.Appendf(nil, "[%s]", file.Part("photo"))}); err != nil {
		t.Fatal(err)
	}
	await(t, "the core has the photo", func() bool {
		r, err := there.OpenFile(ctx, file.ID)
		if err != nil {
			return false
		}
		defer r.Close()
		got, err := io.ReadAll(r)
		return err == nil && bytes.Equal(got, photo)
	})
	if _, err := link.Administer(ctx, f.data, trust.AdminAsk{Revoke: "till-7"}); err != nil {
		t.Fatal(err)
	}
	await(t, "the edge refuses writes", func() bool {
		_, err := here.Append(ctx, client.Draft{Role: "user", Text: "hello"})
		return client.IsCode(err, "node_revoked")
	})
}

func sessionAt(t *testing.T, api string) *client.Session {
	t.Helper()
	c, err := client.New("http://" + api)
	if err != nil {
		t.Fatal(err)
	}
	c.Tries = 1
	return c.Session("store-42", "s")
}

func TestWebSocketNeedsCertificates(t *testing.T) {
	t.Parallel()
	cfg := DefaultConfig()
	cfg.Data, cfg.WebSocket, cfg.Insecure = t.TempDir(), "127.0.0.1:0", true
	if bad, ok := errors.AsType[*config.FieldError](cfg.Validate()); !ok || bad.Path != "websocket" {
		t.Errorf("a core node without certificates: %v", cfg.Validate())
	}
	till := edge.DefaultConfig()
	till.Data, till.API, till.Core = t.TempDir(), "127.0.0.1:0", []string{"wss://127.0.0.1:1/causeway"}
	_, err := edge.Open(t.Context(), till, "test", slog.New(slog.DiscardHandler))
	if bad, ok := errors.AsType[*config.FieldError](err); !ok || bad.Path != "core[0]" {
		t.Errorf("an edge without certificates: %v", err)
	}
}

const upgrade = "GET / HTTP/1.1\r\nHost: core\r\nUpgrade: websocket\r\nConnection: Upgrade\r\nSec-WebSocket-Version: 13\r\n" +
	"Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\nSec-WebSocket-Protocol: causeway-link\r\n\r\n"

// clientFrame is a short binary message, masked with zeros.
func clientFrame(payload string) string {
	return string([]byte{0x82, 0x80 | byte(len(payload)), 0, 0, 0, 0}) + payload
}

// converse sends a request, and frames once the answer has begun. It returns all that comes until
// the server ends the connection.
func converse(t *testing.T, addr, request, frames string) string {
	t.Helper()
	c, err := net.Dial("tcp", addr)
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	if err := c.SetDeadline(time.Now().Add(time.Minute)); err != nil {
		t.Fatal(err)
	}
	var answer strings.Builder
	fmt.Fprint(c, request) // the server may hang up first
	if _, err = io.CopyN(&answer, c, 1); err == nil {
		fmt.Fprint(c, frames)
		_, err = io.Copy(&answer, c)
	}
	if errors.Is(err, os.ErrDeadlineExceeded) {
		t.Fatalf("the server keeps the connection after %.40q and %q; it said %q", request, frames, answer.String())
	}
	return answer.String()
}

// TestWebSocketRefusesBadInput: the listener ends each of these connections. It lets nobody in
// without TLS, although the NATS port of a cluster that moves to certificates does.
func TestWebSocketRefusesBadInput(t *testing.T) {
	t.Parallel()
	f := startWithWebSocket(t, credentials.Settings{Plain: true})
	for _, c := range []struct{ what, request, frames, status string }{
		{"NATS without TLS", upgrade, clientFrame("CONNECT {\"name\":\"till-7\"}\r\nPING\r\n"), "101"},
		{"a frame that is too large", upgrade, "\x82\xff\x00\x00\x00\x00\x10\x00\x00\x00\x00\x00\x00\x00", "101"},
		{"a negative length", upgrade, "\x82\xff\xff\xff\xff\xff\xff\xff\xff\xf0\x00\x00\x00\x00", "101"},
		{"a malformed TLS record", upgrade, clientFrame("\x16\x03\x01\xff\xff"), "101"},
		{"another subprotocol", strings.Replace(upgrade, "causeway-link", "chat", 1), "", "400"},
		{"no WebSocket", "GET / HTTP/1.1\r\nHost: core\r\n\r\n", "", fmt.Sprint(http.StatusUpgradeRequired)},
	} {
		if got := converse(t, f.sockets.Addr().String(), c.request, c.frames); !strings.HasPrefix(got, "HTTP/1.1 "+c.status) || strings.Contains(got, "INFO") {
			t.Errorf("%s: the answer is %q, want status %s and nothing of NATS", c.what, got, c.status)
		}
	}
}

// TestWebSocketEndsSilentConnections: a client that stops at any step loses its place, which the
// next client then gets.
func TestWebSocketEndsSilentConnections(t *testing.T) {
	t.Parallel()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	r := socketRelay{patience: 100 * time.Millisecond, most: 1, log: slog.New(slog.DiscardHandler)}
	running(t, func(ctx context.Context) error { return r.serve(ctx, l) })
	for _, said := range [][2]string{{"", ""}, {upgrade[:30], ""}, {upgrade, ""}, {upgrade, clientFrame("\x16")}, {upgrade, "\x82"}} {
		converse(t, l.Addr().String(), said[0], said[1])
	}
}
