package front

import (
	"bytes"
	"context"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"errors"
	"io"
	"log/slog"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/audit"
	"github.com/causeway-sync/causeway/internal/auth/authn"
	"github.com/causeway-sync/causeway/internal/auth/credentials"
	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/node"
	"github.com/causeway-sync/causeway/internal/node/clock"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/store"
)

// beyond is an address of another machine: nobody listens there, it only says that clients
// come from elsewhere.
const beyond = "192.0.2.1:443"

// founded makes a core node's directory.
func founded(t *testing.T) (data string, own *credentials.Set) {
	t.Helper()
	data = t.TempDir()
	own, err := credentials.Found(data, "acme", "core-1", credentials.Settings{})
	if err != nil {
		t.Fatal(err)
	}
	return data, own
}

// served is a node whose API is served on loopback.
type served struct {
	t      *testing.T
	node   *node.Node
	access *Access
	url    string
	client *http.Client
	stop   func()
}

func serveAccess(t *testing.T, c AccessConfig) *served {
	t.Helper()
	n, err := node.Open(node.Config{Name: "core-1", Role: node.Standalone{}, Cluster: "acme", Spaces: []string{node.AllSpaces}, Clock: clock.DefaultConfig(),
		Store: store.DefaultOptions(filepath.Join(c.Data, "store")), CoreTimeout: time.Second, Sweep: time.Second, Log: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	if c.Tokens.Require == "" {
		c.Tokens.Require = authn.RequireBeyond
	}
	s := &served{t: t, node: n, client: &http.Client{}}
	if c.Own, err = credentials.Load(c.Data); err != nil && !errors.Is(err, credentials.ErrNone) {
		t.Fatal(err)
	}
	l, err := Listen(t.Context(), "api", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	c.Listener = l
	if s.access, err = OpenAccess(t.Context(), n, c); err != nil {
		t.Fatal(errors.Join(err, n.Close()))
	}
	s.url = "http://" + l.Addr().String()
	if s.access.web != nil {
		roots := x509.NewCertPool()
		roots.AddCert(s.access.own.Root)
		s.client.Transport = &http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots}}
		s.url = "https://" + l.Addr().String()
	}
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan error, 1)
	go func() {
		done <- n.Around(ctx, lifecycle.Part{Name: "api", Run: func(ctx context.Context) error { return s.access.Serve(ctx, nil) }})
	}()
	ended := false
	s.stop = func() {
		if ended {
			return
		}
		ended = true
		s.client.CloseIdleConnections()
		cancel()
		if err := <-done; err != nil && !errors.Is(err, context.Canceled) {
			t.Errorf("the node ended: %v", err)
		}
	}
	t.Cleanup(s.stop)
	return s
}

// ask makes a call and gives status and body.
func (s *served) ask(method, path, body, auth string) (int, string) {
	s.t.Helper()
	r, err := http.NewRequestWithContext(s.t.Context(), method, s.url+path, strings.NewReader(body))
	if err != nil {
		s.t.Fatal(err)
	}
	if auth != "" {
		r.Header.Set("Authorization", "Bearer "+auth)
	}
	resp, err := s.client.Do(r)
	if err != nil {
		s.t.Fatal(err)
	}
	defer resp.Body.Close()
	text, err := io.ReadAll(resp.Body)
	if err != nil {
		s.t.Fatal(err)
	}
	return resp.StatusCode, string(text)
}

// TestBeyondLoopback: a founded cluster speaks HTTPS there, with a certificate by its root, and
// only with those who have a token. What was revoked stays so over a restart.
func TestBeyondLoopback(t *testing.T) {
	t.Parallel()
	data, own := founded(t)
	auditFile := filepath.Join(data, "audit.log")
	config := AccessConfig{API: beyond, Data: data, Audit: auditFile}
	s := serveAccess(t, config)
	if !strings.HasPrefix(s.url, "https://") {
		t.Fatalf("the API is at %s", s.url)
	}
	admin, err := own.Administer("root", time.Now())
	if err != nil {
		t.Fatal(err)
	}
	const sessions = "/v1/spaces/store-42/sessions"
	if code, text := s.ask("GET", sessions, "", ""); code != 401 || !strings.Contains(text, "token_needed") {
		t.Errorf("without a token = %d %s", code, text)
	}
	code, text := s.ask("POST", "/v1/tokens", `{"subject":"ann","scope":"write:store-42","for":"12h"}`, admin)
	var ann struct{ Token, ID, Node string }
	if err := json.Unmarshal([]byte(text), &ann); err != nil || code != 201 || ann.Node != "" {
		t.Fatalf("new token = %d %s", code, text)
	}
	if code, text := s.ask("POST", sessions, `{"id":"a"}`, ann.Token); code != 201 {
		t.Errorf("open = %d %s", code, text)
	}
	for range 3 {
		if code, text := s.ask("GET", sessions+"/a", "", ann.Token); code != 200 {
			t.Errorf("get = %d %s", code, text)
		}
	}
	if code, text := s.ask("DELETE", "/v1/tokens/"+ann.ID, "", admin); code != 200 {
		t.Errorf("revoke = %d %s", code, text)
	}
	s.stop()
	s = serveAccess(t, config)
	if code, text := s.ask("GET", sessions, "", ann.Token); code != 401 || !strings.Contains(text, "token_revoked") {
		t.Errorf("after revocation and restart = %d %s", code, text)
	}
	if at, err := credentials.Address(data); err != nil || at != s.url {
		t.Errorf("the API is written down at %s, %v; want %s", at, err, s.url)
	}
	checkAudit(t, auditFile, []string{"list-sessions  token_needed", "make-token root ok", "get-session ann ok", "revoke-token root ok",
		"list-sessions  token_revoked"})
}

func checkAudit(t *testing.T, name string, want []string) {
	t.Helper()
	text, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for line := range bytes.Lines(text) {
		var l audit.Line
		if err := json.Unmarshal(line, &l); err != nil || l.At.IsZero() || l.Node != "core-1" || l.From != "127.0.0.1" {
			t.Errorf("audit line %s: %v", line, err)
		}
		got = append(got, l.Call+" "+l.By+" "+l.Answer)
	}
	if strings.Join(got, "\n") != strings.Join(want, "\n") {
		t.Errorf("audit has %q, want %q", got, want)
	}
}

// TestEntries: what a founded cluster asks of clients, by listener and configuration.
func TestEntries(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		config AccessConfig
		secure bool
		code   int // of a read without a token
	}{
		"loopback":           {AccessConfig{API: "127.0.0.1:7001"}, false, 200},
		"loopback, always":   {AccessConfig{API: "127.0.0.1:7001", Tokens: authn.Config{Require: "always"}}, false, 401},
		"beyond":             {AccessConfig{API: beyond}, true, 401},
		"beyond, insecure":   {AccessConfig{API: beyond, Insecure: true}, false, 200},
		"insecure by always": {AccessConfig{API: beyond, Insecure: true, Tokens: authn.Config{Require: "always"}}, false, 401},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c.config.Data, _ = founded(t)
			s := serveAccess(t, c.config)
			if code, text := s.ask("GET", "/v1/spaces", "", ""); code != c.code || (s.access.web != nil) != c.secure {
				t.Errorf("spaces = %d %s over TLS: %v; want %d over TLS: %v", code, text, s.access.web != nil, c.code, c.secure)
			}
			if code, text := s.ask("DELETE", "/v1/cluster/nodes/x", "", ""); code != 401 {
				t.Errorf("act of an administrator = %d %s", code, text)
			}
		})
	}
}

// TestCertificateFiles: a certificate is read again when its files change. Those that do not fit,
// are half written or gone leave the old one in force, and a degraded mode names that.
func TestCertificateFiles(t *testing.T) {
	t.Parallel()
	data, own := founded(t)
	files := TLSConfig{Certificate: filepath.Join(data, "web.crt"), Key: filepath.Join(data, "web.key")}
	n := openNode(t)
	pair := func() (certificate, key []byte) {
		w := &webCertificate{own: own, node: n, addresses: newAddresses("")}
		if err := w.make(); err != nil {
			t.Fatal(err)
		}
		made := w.now.Load()
		der, err := x509.MarshalPKCS8PrivateKey(made.PrivateKey)
		if err != nil {
			t.Fatal(err)
		}
		return pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: made.Certificate[0]}),
			pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: der})
	}
	at := time.Now().Add(-time.Hour)
	put := func(certificate, key []byte) {
		at = at.Add(time.Second)
		for name, text := range map[string][]byte{files.Certificate: certificate, files.Key: key} {
			if err := errors.Join(os.WriteFile(name, text, 0o600), os.Chtimes(name, at, at)); err != nil {
				t.Fatal(err)
			}
		}
	}
	if _, err := newWebCertificate(t.Context(), n, AccessConfig{Data: data, TLS: files, Own: own}); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("without files: %v", err)
	}
	crt, key := pair()
	put(crt, key)
	w, err := newWebCertificate(t.Context(), n, AccessConfig{Data: data, TLS: files, Own: own})
	if err != nil {
		t.Fatal(err)
	}
	newCrt, newKey := pair()
	for _, c := range []struct {
		what     string
		crt, key []byte
		changes  bool
		degraded int
	}{
		{"the same again", crt, key, true, 0},
		{"a key of another one", newCrt, key, false, 1},
		{"half written", newCrt[:len(newCrt)/2], newKey, false, 1},
		{"a new one", newCrt, newKey, true, 0},
	} {
		before := w.now.Load()
		put(c.crt, c.key)
		w.check(t.Context())
		if got := w.now.Load() != before; got != c.changes || len(degraded(t, n)) != c.degraded {
			t.Errorf("%s: read again %v, degraded %+v; want %v, %d", c.what, got, degraded(t, n), c.changes, c.degraded)
		}
	}
	if err := os.Remove(files.Key); err != nil {
		t.Fatal(err)
	}
	before := w.now.Load()
	w.check(t.Context())
	if p := degraded(t, n); w.now.Load() != before || len(p) != 1 || p[0].Name != "web_certificate" {
		t.Errorf("a file that is gone: degraded %+v", p)
	}
}

// TestWebCertificateOfEdge: an edge has its core make the certificate, and keeps it for when the
// core is away.
func TestWebCertificateOfEdge(t *testing.T) {
	t.Parallel()
	data, own := founded(t)
	issuer := own.Issuer
	own.Issuer = trust.Signer{} // as an edge, which has none
	n := openNode(t)
	w, err := newWebCertificate(t.Context(), n, AccessConfig{Data: data, Own: own})
	if err != nil {
		t.Fatal(err)
	}
	if w.check(t.Context()); len(degraded(t, n)) != 0 { // the edge is not attached yet
		t.Errorf("at the start: degraded %+v", degraded(t, n))
	}
	w.since = w.since.Add(-2 * webPatience)
	if w.check(t.Context()); len(degraded(t, n)) != 1 {
		t.Errorf("without a certificate for long: degraded %+v", degraded(t, n))
	}
	ask, take, err := w.ask()
	if err != nil || !w.wanted() {
		t.Fatalf("wanted %v, ask: %v", w.wanted(), err)
	}
	key, err := x509.ParsePKIXPublicKey(ask.Key)
	if err != nil {
		t.Fatal(err)
	}
	made, err := trust.NewWeb(rand.Reader, time.Now(), issuer, "till-7", ask.Addresses, key)
	if err != nil {
		t.Fatal(err)
	}
	if err := take(trust.WebTold{Certificate: made.Raw, Issuer: issuer.Certificate.Raw}); err != nil {
		t.Fatal(err)
	}
	if w.check(t.Context()); len(degraded(t, n)) != 0 || w.wanted() {
		t.Errorf("with a certificate: degraded %+v, another one is wanted: %v", degraded(t, n), w.wanted())
	}
	again, err := newWebCertificate(t.Context(), n, AccessConfig{Data: data, Own: own})
	if err != nil || again.now.Load() == nil || !again.now.Load().Leaf.Equal(made) {
		t.Errorf("after a restart: %v, %v", again.now.Load(), err)
	}
}

// openNode opens a node that does not run.
func openNode(t *testing.T) *node.Node {
	t.Helper()
	o := store.DefaultOptions(t.TempDir())
	o.ReserveBytes = 1 << 20
	n, err := node.Open(node.Config{Name: "edge-1", Role: node.Standalone{}, Store: o, CoreTimeout: time.Second, Sweep: time.Second,
		Log: slog.New(slog.DiscardHandler), Clock: clock.DefaultConfig()})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := n.Close(); err != nil {
			t.Error(err)
		}
	})
	return n
}

// degraded lists the degraded modes of the web certificate that are in force.
func degraded(t *testing.T, n *node.Node) []service.Degradation {
	t.Helper()
	st, err := n.Status(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	return slices.DeleteFunc(st.Degraded, func(d service.Degradation) bool { return d.Name != webCondition })
}
