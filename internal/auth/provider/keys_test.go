package provider

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"encoding/json"
	"errors"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/go-jose/go-jose/v4"
	"github.com/golang-jwt/jwt/v5"

	"github.com/causeway-sync/causeway/internal/auth/token"
	"github.com/causeway-sync/causeway/internal/refusal"
)

// standIn is an identity provider that publishes one key at a time.
type standIn struct {
	t       *testing.T
	cfg     Config
	keys    atomic.Pointer[[]byte]
	down    atomic.Bool
	gate    sync.RWMutex // while it is locked, fetches hang
	fetches atomic.Int32
}

func newStandIn(t *testing.T) *standIn {
	s := &standIn{t: t}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		s.fetches.Add(1)
		s.gate.RLock()
		defer s.gate.RUnlock()
		if s.down.Load() {
			w.WriteHeader(http.StatusBadGateway)
			return
		}
		_, _ = w.Write(*s.keys.Load())
	}))
	t.Cleanup(server.Close)
	s.cfg = Config{Issuer: "https://login.example", Keys: server.URL, Audience: "causeway"}
	return s
}

// rotate publishes a new key in place of the last one, and gives a token that the new key signed.
func (s *standIn) rotate() string {
	s.t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		s.t.Fatal(err)
	}
	id, now := rand.Text(), time.Now().Unix()
	set, err := json.Marshal(jose.JSONWebKeySet{Keys: []jose.JSONWebKey{{Key: key.Public(), KeyID: id}}})
	if err != nil {
		s.t.Fatal(err)
	}
	s.keys.Store(&set)
	made := jwt.NewWithClaims(jwt.SigningMethodES256, jwt.MapClaims{"iss": s.cfg.Issuer, "aud": "causeway", "sub": "ann", "iat": now, "exp": now + 3600})
	made.Header["kid"] = id
	text, err := made.SignedString(key)
	if err != nil {
		s.t.Fatal(err)
	}
	return text
}

// start runs the provider as a node does that keeps the keys in dir, and waits for the first fetch.
func (s *standIn) start(dir string) *Provider {
	s.t.Helper()
	all, err := Open([]Config{s.cfg}, dir, slog.New(slog.DiscardHandler))
	if err != nil {
		s.t.Fatal(err)
	}
	p := all[0]
	p.keys.wait = time.Minute // however slow the machine is
	first := p.keys.request(time.Now().Add(-time.Hour))
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan error, 1)
	go func() { done <- all.Run(ctx) }()
	s.t.Cleanup(func() {
		cancel()
		if err := <-done; err != nil && !errors.Is(err, context.Canceled) {
			s.t.Error(err)
		}
	})
	<-first
	return p
}

func checkLogin(p *Provider, text string) error {
	_, err := p.Check(text, "acme", token.At(time.Now()))
	return err
}

// TestKeyRotation: the first tokens of a new key are accepted, and all of them wait for one fetch.
func TestKeyRotation(t *testing.T) {
	t.Parallel()
	s := newStandIn(t)
	old := s.rotate()
	p := s.start(t.TempDir())
	if err := checkLogin(p, old); err != nil || s.fetches.Load() != 1 {
		t.Fatalf("with the first key: %v after %d fetches", err, s.fetches.Load())
	}
	if err := checkLogin(p, s.rotate()); err != nil || s.fetches.Load() != 2 {
		t.Fatalf("with a new key: %v after %d fetches", err, s.fetches.Load())
	}
	s.gate.Lock()
	first := p.keys.request(time.Now())
	for range 50 {
		if p.keys.request(time.Now()) != first {
			t.Error("a request does not wait for the running fetch")
		}
	}
	s.gate.Unlock()
	<-first
	if n := s.fetches.Load(); n != 3 {
		t.Errorf("%d fetches, want 3", n)
	}
	if err := checkLogin(p, old); !errors.Is(err, token.ErrInvalid) {
		t.Errorf("with the withdrawn key: %v, want ErrInvalid", err)
	}
}

// TestKeyFetchRate: tokens with unknown keys cannot make a node flood the provider.
func TestKeyFetchRate(t *testing.T) {
	t.Parallel()
	s := newStandIn(t)
	s.rotate()
	keys, now := s.start(t.TempDir()).keys, time.Now()
	for _, c := range []struct {
		after time.Duration
		want  int32
	}{{0, KeysBurst}, {KeysGap - 1, 0}, {KeysGap, 1}, {time.Hour, KeysBurst}} {
		before := s.fetches.Load()
		for range 20 {
			if fetched := keys.request(now.Add(c.after)); fetched != nil {
				<-fetched
			}
		}
		if got := s.fetches.Load() - before; got != c.want {
			t.Errorf("20 requests after %v cause %d fetches, want %d", c.after, got, c.want)
		}
	}
}

// TestKeysWhileOffline: a node starts with the kept keys, and does not blame a token for keys that it lacks.
func TestKeysWhileOffline(t *testing.T) {
	t.Parallel()
	s, dir := newStandIn(t), t.TempDir()
	lacks := func(p *Provider, text, want string) {
		t.Helper()
		if err := checkLogin(p, text); !errors.Is(err, refusal.ErrUnavailable) || errors.Is(err, token.ErrInvalid) || !strings.Contains(err.Error(), want) {
			t.Errorf("Check = %v, want ErrUnavailable with %q", err, want)
		}
	}
	login := s.rotate()
	kept := s.start(dir).keys.kept
	s.down.Store(true)
	restarted := s.start(dir)
	if err := checkLogin(restarted, login); err != nil {
		t.Errorf("with the kept keys: %v", err)
	}
	lacks(restarted, s.rotate(), "does not have the key of this token")
	lacks(s.start(t.TempDir()), login, "has no keys")

	published := s.cfg.Keys
	s.cfg.Keys += "/other"
	lacks(s.start(dir), login, "has no keys")
	s.cfg.Keys = published
	if err := os.WriteFile(kept, []byte("damaged"), 0o600); err != nil {
		t.Fatal(err)
	}
	empty := s.start(dir)
	lacks(empty, login, "has no keys")

	s.down.Store(false) // no request follows: the node tries again by itself
	for limit := time.Now().Add(keysEvery / 2); ; time.Sleep(10 * time.Millisecond) {
		if keys, _ := empty.keys.known(); len(keys) > 0 {
			break
		} else if time.Now().After(limit) {
			t.Fatal("no retry after a failure")
		}
	}
}

// TestHangingProvider: a request does not wait for the end of a fetch that hangs.
func TestHangingProvider(t *testing.T) {
	t.Parallel()
	s := newStandIn(t)
	s.rotate()
	p := s.start(t.TempDir())
	p.keys.wait = time.Millisecond
	s.gate.Lock()
	defer s.gate.Unlock()
	if err := checkLogin(p, s.rotate()); !errors.Is(err, refusal.ErrUnavailable) {
		t.Errorf("Check = %v, want ErrUnavailable", err)
	}
}

// TestKeysRefused: keys that come without TLS after a redirect, or in too large a set, are not used.
func TestKeysRefused(t *testing.T) {
	t.Parallel()
	s := newStandIn(t)
	s.rotate()
	secure := httptest.NewTLSServer(http.RedirectHandler(s.cfg.Keys, http.StatusFound))
	defer secure.Close()
	keys := openProviderKeys(&Config{Keys: secure.URL}, t.TempDir(), slog.New(slog.DiscardHandler))
	keys.client.Transport = secure.Client().Transport
	if err := keys.update(t.Context()); err == nil || !strings.Contains(err.Error(), "from HTTPS to HTTP") {
		t.Errorf("after a redirect: %v", err)
	}
	large := append(*s.keys.Load(), strings.Repeat(" ", KeysBytes)...)
	s.keys.Store(&large)
	keys.from = s.cfg.Keys
	if err := keys.update(t.Context()); err == nil || !strings.Contains(err.Error(), "more than") {
		t.Errorf("a large set: %v", err)
	}
}
