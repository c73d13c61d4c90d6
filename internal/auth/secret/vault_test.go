package secret_test

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"crypto/x509"
	"encoding/json"
	"errors"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/credentials"
	"github.com/causeway-sync/causeway/internal/auth/secret"
	"github.com/causeway-sync/causeway/internal/testing/need"
	"github.com/causeway-sync/causeway/internal/testing/porttest"
)

const rootToken = "root"

// server is a Vault in which a test is the administrator.
type server struct {
	address, unseal  string
	namespace        string
	approle, transit string // mounts; empty: the usual ones
}

// newReal starts a development server of Vault, or of OpenBao, which answers the same calls.
func newReal(t *testing.T) *server {
	name := os.Getenv("CAUSEWAY_VAULT")
	if name == "" {
		name = need.Tool(t, "vault", "bao")
	}
	address := porttest.Address(t)
	cmd := exec.Command(name, "server", "-dev", "-dev-no-store-token", "-dev-root-token-id="+rootToken, "-dev-listen-address="+address)
	cmd.Env = append(os.Environ(), "HOME="+t.TempDir())
	out, err := cmd.StdoutPipe()
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := cmd.Process.Signal(syscall.SIGTERM); err != nil {
			t.Error(err)
		}
		_ = cmd.Wait() // its exit code is its own affair
	})
	lines := bufio.NewScanner(out)
	for lines.Scan() {
		if key, ok := strings.CutPrefix(lines.Text(), "Unseal Key: "); ok {
			go func() {
				for lines.Scan() { // so that it can go on writing
				}
			}()
			return &server{address: "http://" + address, unseal: key}
		}
	}
	t.Fatalf("%s ended without an unseal key", name)
	return nil
}

// do makes a call as the administrator, and gives what it answers.
func (s *server) do(t *testing.T, method, path string, body any, wrap string) map[string]json.RawMessage {
	t.Helper()
	text, err := json.Marshal(body)
	if err != nil {
		t.Fatal(err)
	}
	r, err := http.NewRequestWithContext(t.Context(), method, s.address+"/v1/"+path, bytes.NewReader(text))
	if err != nil {
		t.Fatal(err)
	}
	r.Header.Set("X-Vault-Token", rootToken)
	if s.namespace != "" {
		r.Header.Set("X-Vault-Namespace", s.namespace)
	}
	if wrap != "" {
		r.Header.Set("X-Vault-Wrap-TTL", wrap)
	}
	resp, err := http.DefaultClient.Do(r)
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	var a map[string]json.RawMessage
	if err := json.NewDecoder(resp.Body).Decode(&a); err != nil && resp.StatusCode != http.StatusNoContent || resp.StatusCode >= 300 {
		t.Fatalf("%s %s: %s %s, %v", method, path, resp.Status, a, err)
	}
	return a
}

// text gives a member of a part of an answer.
func text(t *testing.T, a map[string]json.RawMessage, part, member string) string {
	t.Helper()
	var all map[string]any
	if err := json.Unmarshal(a[part], &all); err != nil {
		t.Fatal(err)
	}
	s, ok := all[member].(string)
	if !ok {
		t.Fatalf("no %s in %s", member, a[part])
	}
	return s
}

const policy = `path "secret/data/causeway/*" { capabilities = ["read"] }
path "transit/keys/*" { capabilities = ["read"] }
path "transit/sign/*" { capabilities = ["update"] }`

// prepare makes what the tests want, and gives the configuration of a node whose secret id is in a file.
func (s *server) prepare(t *testing.T, wrap string) secret.VaultConfig {
	t.Helper()
	approle, transit := cmp.Or(s.approle, "approle"), cmp.Or(s.transit, "transit")
	s.do(t, "POST", "sys/auth/"+approle, map[string]string{"type": "approle"}, "")
	s.do(t, "POST", "sys/mounts/"+transit, map[string]string{"type": "transit"}, "")
	s.do(t, "POST", "sys/policies/acl/core", map[string]string{"policy": strings.ReplaceAll(policy, "transit", transit)}, "")
	s.do(t, "POST", "auth/"+approle+"/role/core", map[string]any{"token_policies": "core", "token_ttl": "20m"}, "")
	s.do(t, "POST", "secret/data/causeway/core", map[string]any{"data": map[string]any{"key": "from vault", "number": 7}}, "")
	s.do(t, "POST", "secret/data/private", map[string]any{"data": map[string]any{"key": "not yours"}}, "")
	s.do(t, "POST", transit+"/keys/root", map[string]string{"type": "ecdsa-p256"}, "")
	c := secret.VaultConfig{Address: s.address, SecretID: filepath.Join(t.TempDir(), "secret-id"),
		Namespace: s.namespace, AppRoleMount: s.approle, TransitMount: s.transit,
		RoleID: text(t, s.do(t, "GET", "auth/"+approle+"/role/core/role-id", nil, ""), "data", "role_id")}
	s.giveID(t, c, wrap)
	return c
}

func (s *server) giveID(t *testing.T, c secret.VaultConfig, wrap string) {
	t.Helper()
	a := s.do(t, "POST", "auth/"+cmp.Or(s.approle, "approle")+"/role/core/secret-id", nil, wrap)
	var id string
	if wrap == "" {
		id = text(t, a, "data", "secret_id")
	} else {
		id = text(t, a, "wrap_info", "token")
	}
	if err := os.WriteFile(c.SecretID, []byte(id+"\n"), 0o600); err != nil {
		t.Fatal(err)
	}
}

func open(t *testing.T, c secret.VaultConfig, data string) *secret.Reader {
	t.Helper()
	if err := c.Validate(); err != nil {
		t.Fatal(err)
	}
	r, err := secret.Open(c, data, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// eachVault runs a test against the fake, and against a real server where there is one.
func eachVault(t *testing.T, test func(*testing.T, *server)) {
	t.Parallel()
	for name, start := range map[string]func(*testing.T) *server{"fake": newFake, "real": newReal} {
		t.Run(name, func(t *testing.T) { test(t, start(t)) })
	}
}

// TestVault reads fields, also after the token was revoked, and while Vault is sealed says that this passes.
//
//test:system runs Vault
func TestVault(t *testing.T) {
	eachVault(t, func(t *testing.T, s *server) {
		r := open(t, s.prepare(t, ""), t.TempDir())
		for from, want := range map[string]string{
			"vault:secret/data/causeway/core#key":    "",
			"vault:secret/data/causeway/core#none":   "no text in the field none",
			"vault:secret/data/causeway/core#number": "no text in the field number",
			"vault:secret/data/causeway/none#key":    "404",
			"vault:secret/causeway/core#key":         "403", // without data/ the policy does not name it
			"vault:secret/data/private#key":          "permission denied",
		} {
			got, err := r.Read(t.Context(), secret.Ref{Key: "k", From: from})
			if want == "" && (err != nil || string(got) != "from vault") {
				t.Errorf("%s = %q, %v", from, got, err)
			}
			if want != "" && (err == nil || secret.Away(err) || !strings.Contains(err.Error(), want)) {
				t.Errorf("%s = %q, %v, want %s", from, got, err, want)
			}
		}
		s.do(t, "PUT", "sys/seal", nil, "")
		ref := secret.Ref{Key: "k", From: "vault:secret/data/causeway/core#key"}
		if got, err := r.Read(t.Context(), ref); !secret.Away(err) || !strings.Contains(err.Error(), "Vault is sealed") {
			t.Errorf("while sealed: %q, %v", got, err)
		}
		s.do(t, "PUT", "sys/unseal", map[string]string{"key": s.unseal}, "")
		if got, err := r.Read(t.Context(), ref); err != nil || string(got) != "from vault" {
			t.Errorf("after it was unsealed: %q, %v", got, err)
		}
	})
}

// TestWrapped: a wrapped secret id is opened once, also over a restart. One that somebody else has
// opened is refused, and so is one that Vault does not know.
//
//test:system runs Vault
func TestWrapped(t *testing.T) {
	eachVault(t, func(t *testing.T, s *server) {
		c, data := s.prepare(t, "60s"), t.TempDir()
		for range 2 { // the second time is after a restart
			if err := open(t, c, data).Vault.Login(t.Context()); err != nil {
				t.Fatal(err)
			}
		}
		if err := open(t, c, t.TempDir()).Vault.Login(t.Context()); !errors.Is(err, secret.ErrOpened) || secret.Away(err) {
			t.Errorf("opened elsewhere: %v", err)
		}
		s.giveID(t, c, "60s")
		if err := open(t, c, data).Vault.Login(t.Context()); err != nil {
			t.Errorf("a new one: %v", err)
		}
		if err := os.WriteFile(c.SecretID, []byte("84896a0c-0000"), 0o600); err != nil {
			t.Fatal(err)
		}
		if err := open(t, c, data).Vault.Login(t.Context()); err == nil || secret.Away(err) || strings.Contains(err.Error(), "84896a0c") {
			t.Errorf("unknown secret id: %v", err)
		}
	})
}

// TestTransit founds a cluster whose root key stays in Vault, and signs with it after it was rotated.
//
//test:system runs Vault
func TestTransit(t *testing.T) {
	eachVault(t, func(t *testing.T, s *server) {
		r := open(t, s.prepare(t, ""), t.TempDir())
		ref := secret.Ref{Key: "root_key", From: "vault-transit:root"}
		key, err := r.Key(t.Context(), ref, nil)
		if err != nil {
			t.Fatal(err)
		}
		data := t.TempDir()
		made, err := credentials.FoundWith(key, data, "acme", "core-1", credentials.Settings{})
		if err != nil {
			t.Fatal(err)
		}
		if _, err := credentials.Load(data); err != nil {
			t.Error(err)
		}
		if _, err := credentials.RootKey(data); !errors.Is(err, credentials.ErrNoRootKey) {
			t.Errorf("root key in the data directory: %v", err)
		}
		s.do(t, "POST", "transit/keys/root/rotate", nil, "")
		digest := sha256.Sum256([]byte("x"))
		if key, err = r.Key(t.Context(), ref, made.Root.PublicKey); err != nil {
			t.Fatal(err)
		}
		signature, err := key.Sign(rand.Reader, digest[:], crypto256{})
		if err != nil {
			t.Fatal(err)
		}
		if err := made.Root.CheckSignature(x509.ECDSAWithSHA256, []byte("x"), signature); err != nil {
			t.Error(err)
		}
		if _, err := r.Key(t.Context(), ref, made.Chain[0].PublicKey); err == nil {
			t.Error("a key that belongs to another certificate is taken")
		}
		if _, err := r.Key(t.Context(), secret.Ref{Key: "root_key", From: "vault-transit:none"}, nil); err == nil {
			t.Error("a key that is not there is taken")
		}
	})
}

// TestRenewal: the token is renewed before it ends, and replaced when it cannot be.
func TestRenewal(t *testing.T) {
	t.Parallel()
	calls := make(chan string, 100)
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		calls <- strings.TrimPrefix(r.URL.Path, "/v1/auth/")
		lease := "2"
		if len(calls) > 2 {
			lease = "1" // near the end of its longest life
		}
		_, _ = w.Write([]byte(`{"auth": {"client_token": "t", "renewable": true, "lease_duration": ` + lease + `}}`))
	}))
	t.Cleanup(s.Close)
	id := filepath.Join(t.TempDir(), "id")
	if err := os.WriteFile(id, []byte("id"), 0o600); err != nil {
		t.Fatal(err)
	}
	v := open(t, secret.VaultConfig{Address: s.URL, RoleID: "role", SecretID: id}, t.TempDir()).Vault
	if err := v.Login(t.Context()); err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
	done := make(chan error, 1)
	go func() { done <- v.Run(ctx) }()
	for len(calls) < 4 && ctx.Err() == nil {
		<-time.After(5 * time.Millisecond)
	}
	cancel()
	<-done
	for i, want := range []string{"approle/login", "token/renew-self", "token/renew-self", "approle/login"} {
		if got := <-calls; got != want {
			t.Errorf("call %d is %s, want %s", i+1, got, want)
		}
	}
}

// readsAndSigns logs in, reads a field and signs with the transit key.
func readsAndSigns(t *testing.T, c secret.VaultConfig) {
	t.Helper()
	r := open(t, c, t.TempDir())
	if got, err := r.Read(t.Context(), secret.Ref{Key: "k", From: "vault:secret/data/causeway/core#key"}); err != nil || string(got) != "from vault" {
		t.Fatalf("Read = %q, %v", got, err)
	}
	key, err := r.Key(t.Context(), secret.Ref{Key: "root_key", From: "vault-transit:root"}, nil)
	if err != nil {
		t.Fatal(err)
	}
	digest := sha256.Sum256([]byte("x"))
	if _, err := key.Sign(rand.Reader, digest[:], crypto256{}); err != nil { // Sign verifies the signature
		t.Error(err)
	}
}

// TestMounts: the AppRole method and the transit engine may be mounted anywhere.
//
//test:system runs Vault
func TestMounts(t *testing.T) {
	eachVault(t, func(t *testing.T, s *server) {
		s.approle, s.transit = "machines/shop", "signing"
		c := s.prepare(t, "")
		readsAndSigns(t, c)
		c.AppRoleMount = ""
		if err := open(t, c, t.TempDir()).Vault.Login(t.Context()); err == nil || secret.Away(err) {
			t.Errorf("login at the usual mount: %v", err)
		}
	})
}

// TestNamespace: every call names the namespace, also the one that unwraps the secret id. The free
// edition of Vault has no namespaces, so only the fake is asked.
func TestNamespace(t *testing.T) {
	t.Parallel()
	s := newFakeIn(t, "admin/shop")
	c := s.prepare(t, "60s")
	readsAndSigns(t, c)
	s.giveID(t, c, "")
	c.Namespace = ""
	if err := open(t, c, t.TempDir()).Vault.Login(t.Context()); err == nil || !strings.Contains(err.Error(), "permission denied") {
		t.Errorf("login without the namespace: %v", err)
	}
}

// loginAt logs in at a server that the test has written.
func loginAt(t *testing.T, address string) error {
	t.Helper()
	id := filepath.Join(t.TempDir(), "id")
	if err := os.WriteFile(id, []byte("id"), 0o600); err != nil {
		t.Fatal(err)
	}
	return open(t, secret.VaultConfig{Address: address, RoleID: "role", SecretID: id}, t.TempDir()).Vault.Login(t.Context())
}

const loggedIn = `{"auth": {"client_token": "t"}}`

// TestEnvironment: the variables of Vault's own tools change nothing, whether they are valid or not.
func TestEnvironment(t *testing.T) {
	handler := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		for _, name := range []string{"X-Vault-Token", "X-Vault-Namespace", "X-Vault-Wrap-TTL", "X-Extra"} {
			if value := r.Header.Get(name); value != "" {
				t.Errorf("the login has %s: %s", name, value)
			}
		}
		_, _ = w.Write([]byte(loggedIn))
	})
	plain, untrusted := httptest.NewServer(handler), httptest.NewTLSServer(handler)
	defer plain.Close()
	defer untrusted.Close()
	other := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		t.Errorf("%s went to an address from the environment", r.URL)
	}))
	defer other.Close()
	for _, variables := range []map[string]string{
		{"VAULT_ADDR": other.URL, "VAULT_AGENT_ADDR": other.URL, "VAULT_PROXY_ADDR": other.URL, "VAULT_TOKEN": "root",
			"VAULT_NAMESPACE": "other", "VAULT_WRAP_TTL": "1m", "VAULT_HEADERS": `{"X-Extra": "1"}`, "VAULT_SKIP_VERIFY": "true"},
		{"VAULT_CACERT": filepath.Join(t.TempDir(), "missing"), "VAULT_MAX_RETRIES": "many", "VAULT_HEADERS": "{"},
	} {
		for name, value := range variables {
			t.Setenv(name, value)
		}
		if err := loginAt(t, plain.URL); err != nil {
			t.Errorf("with %v: %v", variables, err)
		}
		if err := loginAt(t, untrusted.URL); err == nil || !strings.Contains(err.Error(), "certificate") {
			t.Errorf("with %v, at a server with an unknown certificate: %v", variables, err)
		}
		for name, value := range variables {
			if got := os.Getenv(name); got != value {
				t.Errorf("%s is %q afterwards, want %q", name, got, value)
			}
		}
	}
}

// TestOtherAnswers: a standby's redirect is followed, and what another program answers is not shown.
func TestOtherAnswers(t *testing.T) {
	t.Parallel()
	serve := func(status int, location, body string) string {
		s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			w.Header().Set("Location", location+r.URL.Path)
			w.WriteHeader(status)
			_, _ = w.Write([]byte(body))
		}))
		t.Cleanup(s.Close)
		return s.URL
	}
	if err := loginAt(t, serve(307, serve(200, "", loggedIn), "")); err != nil {
		t.Errorf("at a standby: %v", err)
	}
	for _, c := range []struct {
		status     int
		body, want string
		away       bool
	}{
		{200, "<p>private", "is it Vault?", false}, {403, "<p>private", "403: Forbidden", false},
		{502, "<p>private", "Bad Gateway", true}, {429, `{"errors": ["slow\ndown"]}`, "slow down", true},
		{200, strings.Repeat(" ", 3<<20), "more than", false},
	} {
		err := loginAt(t, serve(c.status, "", c.body))
		if err == nil || secret.Away(err) != c.away || !strings.Contains(err.Error(), c.want) || strings.Contains(err.Error(), "private") {
			t.Errorf("%d %.20q: %v, want %s", c.status, c.body, err, c.want)
		}
	}
}
