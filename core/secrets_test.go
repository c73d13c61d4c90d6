package core

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/causeway-sync/causeway/internal/auth/secret"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/testing/nodetest"
)

// sealable is as much of Vault as a start needs.
func sealable(t *testing.T) (sealed *atomic.Bool, c secret.VaultConfig) {
	t.Helper()
	sealed = new(atomic.Bool)
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		answer := `{"data": {"data": {"keys": "MDEyMzQ1Njc4OWFiY2RlZg=="}}}`
		if r.Method == http.MethodPost {
			answer = `{"auth": {"client_token": "t", "renewable": true, "lease_duration": 1200}}`
		}
		if r.URL.Path == "/v1/sys/wrapping/unwrap" { // somebody was faster
			w.WriteHeader(http.StatusBadRequest)
			answer = `{"errors": ["wrapping token is not valid or does not exist"]}`
		}
		if sealed.Load() {
			w.WriteHeader(http.StatusServiceUnavailable)
			answer = `{"errors": ["Vault is sealed"]}`
		}
		_, _ = io.WriteString(w, answer)
	}))
	t.Cleanup(s.Close)
	id := filepath.Join(t.TempDir(), "secret-id")
	if err := os.WriteFile(id, []byte("84896a0c"), 0o600); err != nil {
		t.Fatal(err)
	}
	return sealed, secret.VaultConfig{Address: s.URL, RoleID: "core", SecretID: id}
}

// waitingAt takes the API's address from the log of a node that waits.
type waitingAt chan string

func (waitingAt) Enabled(context.Context, slog.Level) bool { return true }
func (w waitingAt) WithAttrs([]slog.Attr) slog.Handler     { return w }
func (w waitingAt) WithGroup(string) slog.Handler          { return w }
func (w waitingAt) Handle(_ context.Context, r slog.Record) error {
	if strings.Contains(r.Message, "waits for Vault") {
		r.Attrs(func(a slog.Attr) bool {
			if a.Key == "api" {
				w <- a.Value.String()
			}
			return true
		})
	}
	return nil
}

// TestWaitsForVault: a node whose start needs a sealed Vault says at /readyz why it waits, and
// starts when Vault is there. One that needs it later starts without.
func TestWaitsForVault(t *testing.T) {
	t.Parallel()
	sealed, vault := sealable(t)
	sealed.Store(true)
	cfg := DefaultConfig()
	cfg.API, cfg.NATS, cfg.Gossip, cfg.Reserve, cfg.Vault = "127.0.0.1:0", "127.0.0.1:0", "127.0.0.1:0", 0, vault

	cfg.Data, cfg.RootKey = t.TempDir(), "vault-transit:root"
	c, err := Open(t.Context(), cfg, "test", nodetest.Log(t, cfg.Node))
	if err != nil {
		t.Fatalf("without need of Vault: %v", err)
	}
	nodetest.Run(t, c.Run)
	if st, err := c.node.Status(t.Context()); err != nil || !slices.ContainsFunc(st.Degraded, func(d service.Degradation) bool { return d.Name == "vault" }) {
		t.Errorf("the status does not name Vault: %+v, %v", st.Degraded, err)
	}

	cfg.Data, cfg.GossipKey = t.TempDir(), "vault:secret/data/causeway#keys"
	at, opened := make(waitingAt, 10), make(chan error, 1)
	go func() {
		c, err := Open(t.Context(), cfg, "test", slog.New(at))
		if err == nil {
			err = c.close()
		}
		opened <- err
	}()
	api := "http://" + <-at
	for path, want := range map[string]int{"/readyz": 503, "/healthz": 200, "/v1/status": 503} {
		r, err := http.NewRequestWithContext(t.Context(), http.MethodGet, api+path, nil)
		if err != nil {
			t.Fatal(err)
		}
		resp, err := http.DefaultClient.Do(r)
		if err != nil {
			t.Fatal(err)
		}
		var told struct{ Code, Detail string }
		err = json.NewDecoder(resp.Body).Decode(&told)
		if resp.Body.Close(); err != nil || resp.StatusCode != want ||
			want == 503 && (told.Code != "not_ready" || !strings.Contains(told.Detail, "Vault is sealed")) {
			t.Errorf("%s = %d %+v, %v; want %d", path, resp.StatusCode, told, err, want)
		}
	}
	sealed.Store(false)
	if err := <-opened; err != nil {
		t.Errorf("after Vault was unsealed: %v", err)
	}
}

// TestOpenedSecretID: a node does not start with a secret id that somebody else has opened, also
// if the start needs nothing of Vault.
func TestOpenedSecretID(t *testing.T) {
	t.Parallel()
	_, vault := sealable(t)
	if err := os.WriteFile(vault.SecretID, []byte("hvs.wrapping"), 0o600); err != nil {
		t.Fatal(err)
	}
	cfg := DefaultConfig()
	cfg.Data, cfg.API, cfg.NATS, cfg.Vault = t.TempDir(), "127.0.0.1:0", "127.0.0.1:0", vault
	if _, err := Open(t.Context(), cfg, "test", nodetest.Log(t, cfg.Node)); !errors.Is(err, secret.ErrOpened) {
		t.Errorf("Open = %v, want %v", err, secret.ErrOpened)
	}
}
