package bus

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"os"
	"strings"
	"testing"
	"time"

	"golang.org/x/net/netutil"

	"github.com/causeway-sync/causeway/internal/auth/credentials"
)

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

// listen runs a bridge for so many connections at a time, until the test ends. It returns the address.
func listen(t *testing.T, b webSocketBridge, conns int) string {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	done := make(chan error, 1)
	go func() { done <- b.serve(t.Context(), netutil.LimitListener(l, conns)) }()
	t.Cleanup(func() {
		if err := <-done; !errors.Is(err, context.Canceled) {
			t.Errorf("the bridge ended: %v", err)
		}
	})
	return l.Addr().String()
}

// startPlainBus runs the bus of a cluster that moves to certificates, and returns its address. All clients are let in.
func startPlainBus(t *testing.T) string {
	t.Helper()
	own, err := credentials.Found(t.TempDir(), "acme", "core-1", credentials.Settings{Plain: true})
	if err != nil {
		t.Fatal(err)
	}
	cfg := DefaultConfig()
	cfg.Name, cfg.Dir, cfg.Credentials = "core-1", t.TempDir(), own
	b, err := New(cfg)
	if err == nil {
		err = b.Start(t.Context(), openGate{})
	}
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := b.Close(); err != nil {
			t.Error(err)
		}
	})
	return b.Addr().String()
}

type openGate struct{}

func (openGate) Admit(Client) *Permissions { return &Permissions{} }

// TestWebSocketRefusesBadInput: the listener ends each of these connections. It lets nobody in
// without TLS, although the NATS port of a cluster that moves to certificates does.
func TestWebSocketRefusesBadInput(t *testing.T) {
	t.Parallel()
	addr := listen(t, webSocketBridge{nats: startPlainBus(t), stepTimeout: TLSTimeout, stall: socketWriteTimeout, log: slog.New(slog.DiscardHandler)}, 16)
	for _, c := range []struct{ what, request, frames, status string }{
		{"NATS without TLS", upgrade, clientFrame("CONNECT {\"name\":\"till-7\"}\r\nPING\r\n"), "101"},
		{"a frame that is too large", upgrade, "\x82\xff\x00\x00\x00\x00\x10\x00\x00\x00\x00\x00\x00\x00", "101"},
		{"a negative length", upgrade, "\x82\xff\xff\xff\xff\xff\xff\xff\xff\xf0\x00\x00\x00\x00", "101"},
		{"a malformed TLS record", upgrade, clientFrame("\x16\x03\x01\xff\xff"), "101"},
		{"another subprotocol", strings.Replace(upgrade, "causeway-link", "chat", 1), "", "400"},
		{"no WebSocket", "GET / HTTP/1.1\r\nHost: core\r\n\r\n", "", fmt.Sprint(http.StatusUpgradeRequired)},
	} {
		if got := converse(t, addr, c.request, c.frames); !strings.HasPrefix(got, "HTTP/1.1 "+c.status) || strings.Contains(got, "INFO") {
			t.Errorf("%s: the answer is %q, want status %s and nothing of NATS", c.what, got, c.status)
		}
	}
}

// TestWebSocketEndsSilentConnections: a client that stops at any step loses its place, which the
// next client then gets.
func TestWebSocketEndsSilentConnections(t *testing.T) {
	t.Parallel()
	addr := listen(t, webSocketBridge{stepTimeout: 100 * time.Millisecond, log: slog.New(slog.DiscardHandler)}, 1)
	for _, said := range [][2]string{{"", ""}, {upgrade[:30], ""}, {upgrade, ""}, {upgrade, clientFrame("\x16")}, {upgrade, "\x82"}} {
		converse(t, addr, said[0], said[1])
	}
}
