package token_test

import (
	"crypto"
	"crypto/ecdsa"
	"crypto/ed25519"
	"crypto/elliptic"
	"crypto/hmac"
	"crypto/rand"
	"crypto/rsa"
	"crypto/sha256"
	"crypto/x509"
	"encoding/base64"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/internal/auth/token"
)

var noon = time.Date(2027, 1, 1, 12, 0, 0, 0, time.UTC)

func scope(t testing.TB, text string) token.Scope {
	t.Helper()
	s, err := token.ParseScope(text)
	if err != nil {
		t.Fatalf("ParseScope(%q): %v", text, err)
	}
	return s
}

func ann(t testing.TB) token.Claims {
	return token.Claims{ID: "t-1", Subject: "ann", Scope: scope(t, "write:store-42 status"), Say: []string{"user"},
		Actors: []string{"agent-*"}, Cluster: "acme", Issued: noon, Expires: noon.Add(12 * time.Hour)}
}

func issuerKey(t testing.TB) *ecdsa.PrivateKey {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	return key
}

func nodeKey(t testing.TB) ed25519.PrivateKey {
	t.Helper()
	_, key, err := ed25519.GenerateKey(rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	return key
}

// elsewhere is a key that can only be asked for signatures.
type elsewhere struct{ crypto.Signer }

func TestSignAndCheck(t *testing.T) {
	t.Parallel()
	issuer, node := issuerKey(t), nodeKey(t)
	rsaKey, err := rsa.GenerateKey(rand.Reader, 2048)
	if err != nil {
		t.Fatal(err)
	}
	keys := []crypto.PublicKey{node.Public(), issuerKey(t).Public(), issuer.Public(), rsaKey.Public()}
	for _, key := range []crypto.Signer{issuer, node, elsewhere{issuer}, elsewhere{node}, rsaKey} {
		want := ann(t)
		text, err := token.Sign(&want, key, rand.Reader)
		if err != nil {
			t.Fatalf("Sign with %T: %v", key, err)
		}
		got, err := token.Check(text, keys, "acme", token.At(noon))
		if err != nil || fmt.Sprint(got) != fmt.Sprint(want) {
			t.Errorf("Check of a token by %T = %v, %v; want %v", key, got, err, want)
		}
		if _, err := jwt.Parse(text, func(*jwt.Token) (any, error) { return key.Public(), nil },
			jwt.WithTimeFunc(func() time.Time { return noon }), jwt.WithAudience("acme")); err != nil {
			t.Errorf("the library does not take a token by %T: %v", key, err)
		}
		if _, err := token.Check(text, keys[1:2], "acme", token.At(noon)); !errors.Is(err, token.ErrInvalid) {
			t.Errorf("Check by another key = %v, want ErrInvalid", err)
		}
	}
}

// signed makes a token of any header and claims with the key of a node.
func signed(key ed25519.PrivateKey, header, claims string) string {
	enc := base64.RawURLEncoding.EncodeToString
	text := enc([]byte(header)) + "." + enc([]byte(claims))
	return text + "." + enc(ed25519.Sign(key, []byte(text)))
}

func TestRefused(t *testing.T) {
	t.Parallel()
	node, issuer := nodeKey(t), issuerKey(t)
	keys := []crypto.PublicKey{node.Public(), issuer.Public()}
	const header = `{"alg":"EdDSA"}`
	claims := func(change ...string) string {
		return strings.NewReplacer(change...).Replace(fmt.Sprintf(
			`{"sub":"ann","aud":"acme","scope":"read:a","iat":%d,"exp":%d}`, noon.Unix(), noon.Unix()+3600))
	}
	if _, err := token.Check(signed(node, header, claims()), keys, "acme", token.At(noon)); err != nil {
		t.Fatalf("Check of what the cases begin with: %v", err)
	}
	encode := base64.RawURLEncoding.EncodeToString
	unsigned := encode([]byte(`{"alg":"none"}`)) + "." + encode([]byte(claims())) + "."
	public, err := x509.MarshalPKIXPublicKey(issuer.Public())
	if err != nil {
		t.Fatal(err)
	}
	mac := hmac.New(sha256.New, public)
	symmetric := encode([]byte(`{"alg":"HS256"}`)) + "." + encode([]byte(claims()))
	mac.Write([]byte(symmetric))
	good := signed(node, header, claims())
	parts := strings.Split(good, ".")
	iat, exp := fmt.Sprint(noon.Unix()), fmt.Sprint(noon.Unix()+3600)
	stranger := nodeKey(t)
	x := encode(stranger.Public().(ed25519.PublicKey))
	for name, text := range map[string]string{
		"empty":                     "",
		"two parts":                 "a.b",
		"alg none":                  unsigned,
		"HS256 with the public key": symmetric + "." + encode(mac.Sum(nil)),
		"changed claim":             parts[0] + "." + encode([]byte(claims("read:a", "write:a"))) + "." + parts[2],
		"key in the header":         signed(stranger, `{"alg":"EdDSA","jwk":{"kty":"OKP","crv":"Ed25519","x":"`+x+`"}}`, claims()),
		"algorithm of another key":  signed(node, `{"alg":"ES256"}`, claims()),
		"crit":                      signed(node, `{"alg":"EdDSA","crit":["b64"],"b64":false}`, claims()),
		"two alg":                   signed(node, `{"alg":"none","alg":"EdDSA"}`, claims()),
		"other aud":                 signed(node, header, claims("acme", "other")),
		"no aud":                    signed(node, header, claims(`"aud":"acme",`, "")),
		"no exp":                    signed(node, header, claims(`,"exp":`+exp, "")),
		"no iat":                    signed(node, header, claims(`"iat":`+iat+`,`, "")),
		"exp null":                  signed(node, header, claims(exp, "null")),
		"exp is text":               signed(node, header, claims(exp, `"`+exp+`"`)),
		"91 days":                   signed(node, header, claims(exp, fmt.Sprint(noon.Unix()+91*24*3600))),
		"issued in ten years":       signed(node, header, claims(iat, fmt.Sprint(noon.Unix()+1e8), exp, fmt.Sprint(noon.Unix()+1e8+60))),
		"two sub":                   signed(node, header, claims(`"sub":"ann"`, `"sub":"ann","sub":"bob"`)),
		"no sub":                    signed(node, header, claims(`"sub":"ann",`, "")),
		"Sub":                       signed(node, header, claims(`"sub"`, `"Sub"`)),
		"bad scope":                 signed(node, header, claims("read:a", "reed:a")),
		"say null":                  signed(node, header, claims(`"sub"`, `"say":null,"sub"`)),
		"say is text":               signed(node, header, claims(`"sub"`, `"say":"user","sub"`)),
		"holds later":               signed(node, header, claims(`"sub"`, fmt.Sprintf(`"nbf":%d,"sub"`, noon.Unix()+60))),
		"too long":                  signed(node, header, claims("ann", "ann"+strings.Repeat(" ", token.MaxBytes))),
	} {
		if c, err := token.Check(text, keys, "acme", token.At(noon)); !errors.Is(err, token.ErrInvalid) {
			t.Errorf("%s: Check = %v, %v; want ErrInvalid", name, c, err)
		}
	}
	if _, err := token.Check(good, keys, "acme", token.At(noon.Add(time.Hour))); !errors.Is(err, token.ErrExpired) {
		t.Errorf("Check after its end = %v, want ErrExpired", err)
	}
	list := signed(node, `{"alg":"EdDSA","kid":"x","jku":"https://evil.example"}`, claims(`"acme"`, `["x","acme"]`))
	if _, err := token.Check(list, keys, "acme", token.At(noon)); err != nil {
		t.Errorf("Check of a token for several, with a key named: %v", err)
	}
}

func TestSignRefuses(t *testing.T) {
	t.Parallel()
	for name, change := range map[string]func(*token.Claims){
		"91 days":    func(c *token.Claims) { c.Expires = c.Issued.Add(91 * 24 * time.Hour) },
		"no subject": func(c *token.Claims) { c.Subject = "" },
		"no end":     func(c *token.Claims) { c.Expires = time.Time{} },
		"line break": func(c *token.Claims) { c.Subject = "a\nb" },
		"too long": func(c *token.Claims) {
			c.Actors = strings.Split(strings.Repeat(strings.Repeat("x", 200)+",", 40)+"x", ",")
		},
	} {
		c := ann(t)
		change(&c)
		if _, err := token.Sign(&c, nodeKey(t), rand.Reader); !errors.Is(err, token.ErrInvalid) {
			t.Errorf("%s: Sign = %v, want ErrInvalid", name, err)
		}
	}
}

func TestNarrower(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		change func(*token.Claims)
		ok     bool
	}{
		"the same":          {func(*token.Claims) {}, true},
		"one session":       {func(c *token.Claims) { c.Scope = scope(t, "read:store-42/a") }, true},
		"shorter":           {func(c *token.Claims) { c.Expires = c.Expires.Add(-time.Hour) }, true},
		"sub-agent":         {func(c *token.Claims) { c.Subject, c.Actors = "agent-7", []string{"agent-7-*"} }, true},
		"silent":            {func(c *token.Claims) { c.Say = []string{} }, true},
		"longer":            {func(c *token.Claims) { c.Expires = c.Expires.Add(time.Second) }, false},
		"another space":     {func(c *token.Claims) { c.Scope = scope(t, "read:store-43") }, false},
		"more right":        {func(c *token.Claims) { c.Scope = scope(t, "erase:store-42/a") }, false},
		"administrator":     {func(c *token.Claims) { c.Scope = scope(t, "admin") }, false},
		"all roles":         {func(c *token.Claims) { c.Say = nil }, false},
		"another role":      {func(c *token.Claims) { c.Say = []string{"user", "system"} }, false},
		"another subject":   {func(c *token.Claims) { c.Subject = "bob" }, false},
		"another actor":     {func(c *token.Claims) { c.Actors = []string{"bob"} }, false},
		"actors open wider": {func(c *token.Claims) { c.Actors = []string{"agent*"} }, false},
	} {
		have, want := ann(t), ann(t)
		c.change(&want)
		if err := have.Narrower(&want); (err == nil) != c.ok || err != nil && !errors.Is(err, token.ErrMore) {
			t.Errorf("%s: Narrower = %v, want it allowed: %v", name, err, c.ok)
		}
		have.Scope = scope(t, "admin")
		if err := have.Narrower(&want); err != nil {
			t.Errorf("%s: Narrower for an administrator = %v", name, err)
		}
	}
	star := ann(t)
	star.Subject, star.Actors = "a*", nil
	want := star
	want.Actors = []string{"a*"}
	if err := star.Narrower(&want); !errors.Is(err, token.ErrMore) {
		t.Errorf("Narrower of a subject that ends in a star = %v, want ErrMore", err)
	}
}

func TestClock(t *testing.T) {
	t.Parallel()
	moment := func(at time.Time, trust clocksync.Trust) clocksync.Moment {
		return clocksync.Moment{Time: clocksync.NanosOf(at), Trust: trust, Known: trust > 0, Bound: time.Second}
	}
	end := noon.Add(time.Hour)
	synced, unsynced := clocksync.Synced, clocksync.Unsynced
	epoch, future := time.Unix(0, 0), time.Date(2099, 1, 1, 0, 0, 0, 0, time.UTC)
	var v token.Vouched
	for _, c := range []struct {
		what    string
		moment  clocksync.Moment
		elapsed time.Duration
		over    bool
	}{
		{"nobody ever vouched: the machine's clock", moment(end, unsynced), 0, true},
		{"vouched for", moment(noon, synced), 0, false},
		{"perhaps over", moment(end.Add(time.Second-1), synced), time.Hour, false},
		{"certainly over", moment(end.Add(time.Second), synced), time.Hour, true},
		{"put right by the sources", moment(noon, synced), time.Hour, false},
		{"the clock says 2099 and nobody vouches", moment(future, unsynced), time.Hour, false},
		{"cut off: counted", moment(epoch, unsynced), 2*time.Hour + 3*time.Second, true},
	} {
		if got := v.See(c.moment, c.elapsed).Passed(end); got != c.over {
			t.Errorf("%s: over = %v, want %v", c.what, got, c.over)
		}
	}
	again := token.Vouched{Time: end} // as it was kept on the disk
	if !again.See(moment(epoch, unsynced), 0).Passed(end) {
		t.Errorf("a token that had expired holds again after a restart in 1970")
	}
}
