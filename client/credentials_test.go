package client

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

func TestFollowReadsTokenFileAgain(t *testing.T) {
	t.Parallel()
	const expired = `{"code":"token_expired","status":401}`
	path := filepath.Join(t.TempDir(), "token")
	srv := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		text := strings.TrimPrefix(r.Header.Get("Authorization"), "Bearer ")
		if len(text) > 3 || r.URL.Query().Get("since") != text[1:] {
			http.Error(w, expired, http.StatusUnauthorized)
			return
		}
		if err := os.WriteFile(path, []byte(text+"a"), 0o600); err != nil {
			t.Error(err)
		}
		fmt.Fprintf(w, "event: change\ndata: {\"version\":%q}\n\nevent: problem\ndata: %s\n\n", text, expired)
	}))
	defer srv.Close()
	c, err := New(srv.URL)
	if err := errors.Join(err, os.WriteFile(path, []byte("a\n"), 0o600)); err != nil {
		t.Fatal(err)
	}
	c.Token, c.Tries = TokenFile(path), 1 // with Tries, Follow does not wait for a fourth token
	got := ""
	for change, end := range c.Follow(t.Context(), "shop", "") {
		got, err = got+change.Version+",", end
	}
	if got != "a,aa,aaa,," || !IsCode(err, "token_expired") {
		t.Errorf("Follow = %s %v, want three changes and token_expired", got, err)
	}
}

func TestCertificateAheadOfTheClock(t *testing.T) {
	t.Parallel()
	sign := func(years int, address string) tls.Certificate {
		public, key, err := ed25519.GenerateKey(nil)
		from := time.Now().AddDate(years, 0, 0)
		c := &x509.Certificate{NotBefore: from, NotAfter: from.AddDate(1, 0, 0), IPAddresses: []net.IP{net.ParseIP(address)}}
		der, failed := x509.CreateCertificate(rand.Reader, c, c, public, key)
		if err := errors.Join(err, failed); err != nil {
			t.Fatal(err)
		}
		return tls.Certificate{Certificate: [][]byte{der}, PrivateKey: key}
	}
	ahead, expired, elsewhere := sign(57, "127.0.0.1"), sign(-2, "127.0.0.1"), sign(57, "127.0.0.2")
	for what, pair := range map[string][2]tls.Certificate{
		"ahead": {ahead, ahead}, "expired": {expired, expired}, "another name": {elsewhere, elsewhere}, "another root": {ahead, elsewhere},
	} {
		srv := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			w.Header().Set("Content-Type", "application/json")
			if _, err := io.Copy(w, r.Body); err != nil {
				t.Error(err)
			}
		}))
		srv.TLS = &tls.Config{Certificates: pair[:1]}
		srv.StartTLS()
		t.Cleanup(srv.Close)
		c, err := New(srv.URL)
		if err == nil {
			err = c.Trust(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: pair[1].Certificate[0]}))
		}
		if err != nil {
			t.Fatal(err)
		}
		c.Tries = 1
		if err := c.Do(t.Context(), Call{Method: http.MethodPost, Path: "/v1/tokens", Body: []byte("{}")}, nil); (err == nil) != (what == "ahead") {
			t.Errorf("%s: Do = %v", what, err)
		}
	}
}
