package core

import (
	"bytes"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"path/filepath"
	"testing"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/edge"
	"github.com/causeway-sync/causeway/internal/auth/credentials"
	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/cluster/link"
	"github.com/causeway-sync/causeway/internal/run/config"
	"github.com/causeway-sync/causeway/internal/testing/nodetest"
	"github.com/causeway-sync/causeway/internal/testing/porttest"
)

// startWithWebSocket runs a core node that takes edges by WebSocket.
func startWithWebSocket(t *testing.T, settings credentials.Settings) *founded {
	t.Helper()
	data := filepath.Join(t.TempDir(), "core")
	if _, err := credentials.Found(data, "acme", "core-1", settings); err != nil {
		t.Fatal(err)
	}
	f, _ := startCore(t, data, porttest.Address(t), func(c *Config) { c.WebSocket = "127.0.0.1:0" })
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
	_, err := edge.Open(t.Context(), till, "test", nodetest.Log(t, till.Node))
	if bad, ok := errors.AsType[*config.FieldError](err); !ok || bad.Path != "core[0]" {
		t.Errorf("an edge without certificates: %v", err)
	}
}
