package front

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"github.com/causeway-sync/causeway/internal/auth/authn"
	"github.com/causeway-sync/causeway/internal/auth/provider"
)

// TestIdentityProvider: a node takes the tokens of a provider, with the rights of the person's
// groups, and exchanges them for ones that hold longer.
func TestIdentityProvider(t *testing.T) {
	t.Parallel()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	point, err := key.PublicKey.Bytes()
	if err != nil {
		t.Fatal(err)
	}
	enc := base64.RawURLEncoding.EncodeToString
	keys := fmt.Sprintf(`{"keys":[{"kty":"EC","crv":"P-256","x":%q,"y":%q}]}`, enc(point[1:33]), enc(point[33:]))
	published := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write([]byte(keys)) }))
	defer published.Close()
	data, _ := founded(t)
	file := filepath.Join(data, "keys.json")
	if err := os.WriteFile(file, []byte(keys), 0o600); err != nil {
		t.Fatal(err)
	}
	entry := func(issuer, keys string) provider.Config {
		return provider.Config{Issuer: issuer, Keys: keys, Audience: "causeway", Subject: "email", Scopes: map[string]string{"staff": "write:store-42"}}
	}
	c := authn.Config{Require: authn.RequireAlways, Issuers: []provider.Config{
		entry("https://file.example", file), entry("https://url.example", published.URL)}}
	if err := c.Validate(); err != nil {
		t.Fatal(err)
	}
	s := serveAccess(t, AccessConfig{API: "127.0.0.1:0", Data: data, Tokens: c})
	now := time.Now().Unix()
	for _, issuer := range []string{"https://file.example", "https://url.example"} {
		login, err := jwt.NewWithClaims(jwt.SigningMethodES256, jwt.MapClaims{"iss": issuer, "aud": "causeway", "email": "ann@example.org",
			"groups": []string{"staff"}, "iat": now, "exp": now + 3600}).SignedString(key)
		if err != nil {
			t.Fatal(err)
		}
		for began := time.Now(); time.Since(began) < time.Minute; time.Sleep(10 * time.Millisecond) {
			if _, err := s.access.tokens.Check(login); err == nil { // the node has read the keys
				break
			}
		}
		if code, text := s.ask("GET", "/v1/spaces/store-42/sessions", "", login); code != 200 {
			t.Errorf("with a login of %s = %d %s", issuer, code, text)
		}
		if code, text := s.ask("GET", "/v1/spaces/store-43/sessions", "", login); code != 403 {
			t.Errorf("in another space = %d %s", code, text)
		}
		code, text := s.ask("POST", "/v1/tokens/exchange", `{"for":"720h"}`, login)
		var made struct {
			Token   string
			Expires time.Time `json:"expires_at"`
		}
		if err := json.Unmarshal([]byte(text), &made); err != nil || code != 201 || time.Until(made.Expires) < 719*time.Hour {
			t.Fatalf("exchange = %d %s", code, text)
		}
		if code, text := s.ask("GET", "/v1/identity", "", made.Token); code != 200 || !strings.Contains(text, "ann@example.org") {
			t.Errorf("with the exchanged token = %d %s", code, text)
		}
		if code, text := s.ask("POST", "/v1/tokens/exchange", "", made.Token); code != 403 {
			t.Errorf("exchange of an exchanged token = %d %s", code, text)
		}
		for _, issuers := range [][]provider.Config{nil, c.Issuers} {
			if err := s.access.Reload(t.Context(), nil, nil, issuers); err != nil {
				t.Fatal(err)
			}
			if code, text := s.ask("GET", "/v1/identity", "", login); (code == 200) != (issuers != nil) {
				t.Errorf("after a reload with %d providers = %d %s", len(issuers), code, text)
			}
		}
	}
	bad := authn.Config{Require: "never", Issuers: []provider.Config{{Keys: "http://login.example/keys", Scopes: map[string]string{"a": "b"},
		OAuthScopes: map[string]string{"a": "b"}, Subjects: map[string]string{"a": "b"}, Emails: map[string]string{"*": "admin"}}}}
	for _, want := range []string{"tokens.require", "issuers[0].issuer", "issuers[0].audience", "issuers[0].keys", "issuers[0].scopes.a",
		"issuers[0].oauth_scopes.a", "issuers[0].subjects.a", "issuers[0].emails"} {
		if err := bad.Validate(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("Validate = %v, want %s in it", err, want)
		}
	}
}
