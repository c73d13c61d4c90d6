package secret

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/vault/api"
)

// loginCounter is a Vault in memory that accepts the secret id "good", and answers other logins with a status.
type loginCounter struct {
	status int
	logins atomic.Int64
}

func (c *loginCounter) RoundTrip(r *http.Request) (*http.Response, error) {
	c.logins.Add(1)
	body, err := io.ReadAll(r.Body)
	if err != nil {
		return nil, err
	}
	w := httptest.NewRecorder()
	if !strings.Contains(string(body), `"good"`) {
		w.WriteHeader(c.status)
	}
	_, err = w.WriteString(`{"auth": {"client_token": "t"}, "errors": ["no"]}`)
	resp := w.Result()
	resp.Request = r
	return resp, err
}

// TestFailedLogins: a refused secret id is presented too seldom for a lockout, also over restarts, and a new one
// at once. A Vault that is away or has locked the role is asked at the usual pace.
func TestFailedLogins(t *testing.T) {
	t.Parallel()
	const starts, period = 6, 40*time.Minute + time.Second
	for _, c := range []struct {
		status int
		logins int64
		says   string
	}{
		{http.StatusBadRequest, 3, "new secret id"},
		{http.StatusForbidden, starts + int64(period/retryLogin), "sys/locked-users"},
		{http.StatusServiceUnavailable, starts + int64(period/retryLogin), "does not answer"},
	} {
		synctest.Test(t, func(t *testing.T) {
			server, file := &loginCounter{status: c.status}, filepath.Join(t.TempDir(), "secret-id")
			client, err := newClient(&api.Config{Address: "http://127.0.0.1", HttpClient: &http.Client{Transport: server}})
			if err := errors.Join(err, os.WriteFile(file, []byte("stale"), 0o600)); err != nil {
				t.Fatal(err)
			}
			var v *Vault
			data := t.TempDir()
			for range starts {
				v = &Vault{cfg: VaultConfig{SecretID: file, AppRoleMount: "approle"}, data: data, log: slog.New(slog.DiscardHandler), client: client}
				if err := v.Login(t.Context()); err == nil || !strings.Contains(err.Error(), c.says) {
					t.Errorf("%d: Login = %v, want %q", c.status, err, c.says)
				}
			}
			runFor := func(d time.Duration) {
				ctx, cancel := context.WithTimeout(t.Context(), d)
				defer cancel()
				if err := v.Run(ctx); !errors.Is(err, context.DeadlineExceeded) {
					t.Fatalf("Run = %v", err)
				}
			}
			runFor(period)
			if _, err := v.Down(); err == nil || !strings.Contains(err.Error(), c.says) || server.logins.Load() != c.logins {
				t.Errorf("%d: %d logins and %v, want %d and %q", c.status, server.logins.Load(), err, c.logins, c.says)
			}
			if err := os.WriteFile(file, []byte("good"), 0o600); err != nil {
				t.Fatal(err)
			}
			runFor(retryLogin + time.Second)
			if _, err := v.Down(); err != nil {
				t.Errorf("%d: with a new secret id: %v", c.status, err)
			}
		})
	}
}
