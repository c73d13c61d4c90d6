package token_test

import (
	"crypto"
	"crypto/ecdsa"
	"crypto/ed25519"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/rsa"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"math/big"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/go-jose/go-jose/v4"
	"github.com/golang-jwt/jwt/v5"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/internal/auth/token"
)

// jwks is what a provider publishes of its keys.
func jwks(t testing.TB, ec *ecdsa.PrivateKey, rs *rsa.PrivateKey, ed ed25519.PrivateKey) string {
	t.Helper()
	enc := base64.RawURLEncoding.EncodeToString
	point, err := ec.PublicKey.Bytes()
	if err != nil {
		t.Fatal(err)
	}
	return fmt.Sprintf(`{"keys":[{"kty":"oct","k":"AAAA"},{"kty":"RSA","use":"enc","n":%q,"e":"AQAB"},
		{"kty":"EC","crv":"P-256","kid":"1","x":%q,"y":%q},{"kty":"RSA","use":"sig","alg":"RS256","n":%q,"e":%q},
		{"kty":"OKP","crv":"Ed25519","x":%q},{"kty":"EC","crv":"P-256","x":%q,"y":%q}]}`,
		enc(rs.N.Bytes()), enc(point[1:33]), enc(point[33:]), enc(rs.N.Bytes()), enc(big.NewInt(int64(rs.E)).Bytes()),
		enc(ed.Public().(ed25519.PublicKey)), enc(make([]byte, 32)), enc(make([]byte, 32)))
}

func TestProvider(t *testing.T) {
	t.Parallel()
	ec, ed := issuerKey(t), nodeKey(t)
	rs, err := rsa.GenerateKey(rand.Reader, 2048)
	if err != nil {
		t.Fatal(err)
	}
	keys, err := token.ParseKeys([]byte(jwks(t, ec, rs, ed)))
	if err != nil || len(keys) != 3 {
		t.Fatalf("ParseKeys gives %d keys, %v; want 3", len(keys), err)
	}
	p := token.Provider{Issuer: "https://login.example", Audiences: []string{"causeway"}, MaxExchange: token.MaxExchanged, Subject: "email", Keys: keys,
		ByGroup: map[string]token.Scope{"staff": scope(t, "write:store-42"), "lead": scope(t, "status"), "root": scope(t, "admin")}}
	claims := func() jwt.MapClaims {
		return jwt.MapClaims{"iss": p.Issuer, "aud": []string{"causeway"}, "sub": "00u1", "email": "ann@example.org", "email_verified": true,
			"groups": []string{"staff", "lead", "other"}, "iat": noon.Unix(), "exp": noon.Unix() + 3600, "nonce": "x"}
	}
	for method, key := range map[jwt.SigningMethod]any{jwt.SigningMethodES256: ec, jwt.SigningMethodRS256: rs, jwt.SigningMethodEdDSA: ed} {
		text, err := jwt.NewWithClaims(method, claims()).SignedString(key)
		if err != nil {
			t.Fatal(err)
		}
		c, err := p.Check(text, "acme", token.At(noon))
		if err != nil || c.Subject != "ann@example.org" || c.Scope.String() != "write:store-42 status" || token.Peek(text).Issuer() != p.Issuer {
			t.Errorf("%s: Check = %+v, %v", method.Alg(), c, err)
		}
		own, err := c.Exchanged(noon, 365*24*time.Hour)
		if err != nil || own.Provider != "" || own.Expires != noon.Add(token.MaxExchanged) {
			t.Errorf("Exchanged = %+v, %v", own, err)
		}
	}
	for name, change := range map[string]func(jwt.MapClaims){
		"another issuer":            func(c jwt.MapClaims) { c["iss"] = "https://evil.example" },
		"another audience":          func(c jwt.MapClaims) { c["aud"] = "shop" },
		"no address":                func(c jwt.MapClaims) { delete(c, "email") },
		"not verified":              func(c jwt.MapClaims) { c["email_verified"] = false },
		"not verified, as a string": func(c jwt.MapClaims) { c["email_verified"] = "false" },
		"groups a number":           func(c jwt.MapClaims) { c["groups"] = 7 },
		"no end":                    func(c jwt.MapClaims) { delete(c, "exp") },
	} {
		c := claims()
		change(c)
		text, err := jwt.NewWithClaims(jwt.SigningMethodES256, c).SignedString(ec)
		if err != nil {
			t.Fatal(err)
		}
		if got, err := p.Check(text, "acme", token.At(noon)); !errors.Is(err, token.ErrInvalid) {
			t.Errorf("%s: Check = %+v, %v; want ErrInvalid", name, got, err)
		}
	}
	own := ann(t)
	if _, err := own.Exchanged(noon, time.Hour); !errors.Is(err, token.ErrMore) {
		t.Errorf("Exchanged of a token of ours = %v, want ErrMore", err)
	}
	for _, bad := range []string{"", "[]", `{"keys":[]}`, `{"keys":[{"kty":"RSA","n":"AQAB","e":"AQAB"}]}`, strings.Repeat("[", 1e5)} {
		if keys, err := token.ParseKeys([]byte(bad)); err == nil {
			t.Errorf("ParseKeys(%.40q) = %v", bad, keys)
		}
	}
}

// providerWith gives a provider that has published the keys.
func providerWith(t *testing.T, keys ...jose.JSONWebKey) token.Provider {
	t.Helper()
	text, err := json.Marshal(jose.JSONWebKeySet{Keys: keys})
	if err != nil {
		t.Fatal(err)
	}
	p := token.Provider{Issuer: "https://login.example", Audiences: []string{"causeway"}, MaxExchange: token.MaxExchanged}
	if p.Keys, err = token.ParseKeys(text); err != nil {
		t.Fatal(err)
	}
	return p
}

// login gives a token of the provider of providerWith, with more claims.
func login(t *testing.T, alg, kid string, key any, more jwt.MapClaims) string {
	t.Helper()
	claims := jwt.MapClaims{"iss": "https://login.example", "aud": "causeway", "sub": "00u1", "iat": noon.Unix(), "exp": noon.Unix() + 3600}
	maps.Copy(claims, more)
	made := jwt.NewWithClaims(jwt.GetSigningMethod(alg), claims)
	if kid != "" {
		made.Header["kid"] = kid
	}
	text, err := made.SignedString(key)
	if err != nil {
		t.Fatal(err)
	}
	return text
}

// TestProviderAlgorithms: a key verifies the algorithms of its type, or only the one that it names.
func TestProviderAlgorithms(t *testing.T) {
	t.Parallel()
	rs, err := rsa.GenerateKey(rand.Reader, 2048)
	if err != nil {
		t.Fatal(err)
	}
	signers := map[string]crypto.Signer{"RS256": rs, "RS384": rs, "RS512": rs, "PS256": rs, "PS384": rs, "PS512": rs, "EdDSA": nodeKey(t)}
	for alg, curve := range map[string]elliptic.Curve{"ES256": elliptic.P256(), "ES384": elliptic.P384(), "ES512": elliptic.P521()} {
		if signers[alg], err = ecdsa.GenerateKey(curve, rand.Reader); err != nil {
			t.Fatal(err)
		}
	}
	tokens := map[string]string{"none": login(t, "none", "k", jwt.UnsafeAllowNoneSignatureType, nil), "HS256": login(t, "HS256", "k", rs.N.Bytes(), nil)}
	for alg, key := range signers {
		tokens[alg] = login(t, alg, "k", key, nil)
	}
	for own, key := range signers {
		for _, named := range []string{"", own} {
			p := providerWith(t, jose.JSONWebKey{Key: key.Public(), KeyID: "k", Algorithm: named})
			for alg, text := range tokens {
				want := alg == own || named == "" && signers[alg] == crypto.Signer(rs) && key == crypto.Signer(rs)
				if _, err := p.Check(text, "acme", token.At(noon)); (err == nil) != want || errors.Is(err, token.ErrUnknownKey) {
					t.Errorf("key for %s that names %q, token by %s: %v", own, named, alg, err)
				}
			}
		}
	}
}

// TestUnknownKey: only a token that a newer key may have signed is a reason to fetch the keys.
func TestUnknownKey(t *testing.T) {
	t.Parallel()
	known, other := issuerKey(t), issuerKey(t)
	p := providerWith(t, jose.JSONWebKey{Key: known.Public(), KeyID: "old"})
	for name, c := range map[string]struct {
		text           string
		valid, unknown bool
	}{
		"known key":             {login(t, "ES256", "old", known, nil), true, false},
		"known key, other id":   {login(t, "ES256", "alias", known, nil), true, false},
		"new key":               {login(t, "ES256", "new", other, nil), false, true},
		"new key without an id": {login(t, "ES256", "", other, nil), false, true},
		"forged":                {login(t, "ES256", "old", other, nil), false, false},
		"no token":              {"a.b.c", false, false},
		"too long":              {login(t, "ES256", "new", known, jwt.MapClaims{"x": strings.Repeat("x", token.MaxProviderBytes)}), false, false},
	} {
		_, err := p.Check(c.text, "acme", token.At(noon))
		if errors.Is(err, token.ErrInvalid) == c.valid || c.valid && err != nil || errors.Is(err, token.ErrUnknownKey) != c.unknown {
			t.Errorf("%s: %v", name, err)
		}
	}
}

// TestKeysWithCertificates: a key counts even if the certificate beside it cannot be parsed.
func TestKeysWithCertificates(t *testing.T) {
	t.Parallel()
	key, err := jose.JSONWebKey{Key: issuerKey(t).Public()}.MarshalJSON()
	if err != nil {
		t.Fatal(err)
	}
	keys, err := token.ParseKeys([]byte(`{"keys":[{"kty":"future"},null,{"x5c":["AAAA"],"x5t":"AA",` + string(key[1:]) + `]}`))
	if err != nil || len(keys) != 1 {
		t.Errorf("ParseKeys gives %d keys, %v; want 1", len(keys), err)
	}
}

// TestProviderRights has claims in the shapes that Keycloak, Entra, Auth0 and Google use.
func TestProviderRights(t *testing.T) {
	t.Parallel()
	key := issuerKey(t)
	p := providerWith(t, jose.JSONWebKey{Key: key.Public()})
	p.ByGroup = map[string]token.Scope{"staff": scope(t, "write:shop"), "night staff": scope(t, "write:shop status")}
	p.ByOAuthScope = map[string]token.Scope{"chats.read": scope(t, "read:chats")}
	p.BySubject = map[string]token.Scope{"robot": scope(t, "write:robots"), "ann@example.org": scope(t, "read:ann")}
	p.ByEmail = map[string]token.Scope{"Kim@example.com": scope(t, "admin"), "*@example.net": scope(t, "read:handbook")}
	type claims = jwt.MapClaims
	staff, overage := []string{"staff"}, claims{"groups": "src1"}
	for name, c := range map[string]struct {
		subject, groups string
		claims          claims
		want, refusal   string
	}{
		"nothing":               {},
		"two groups, one right": {claims: claims{"groups": []string{"staff", "night staff"}}, want: "write:shop status"},
		"one string":            {claims: claims{"groups": "night staff"}, want: "write:shop status"},
		"200 groups":            {claims: claims{"groups": append(slices.Repeat([]string{"59d6d1ca-47bb-4e7e-a40b-8be3bc5a0ba8"}, 200), "staff")}, want: "write:shop"},
		"nested":                {groups: "realm_access.roles", claims: claims{"realm_access": claims{"roles": staff}}, want: "write:shop"},
		"nested, dot in a name": {groups: "resource_access.shop.app.roles", claims: claims{"resource_access": claims{"shop.app": claims{"roles": staff}}}, want: "write:shop"},
		"nested, absent":        {groups: "realm_access.roles", claims: claims{"realm_access": "staff", "roles": staff, "groups": staff}},
		"URL as a name":         {groups: "https://example.org/roles", claims: claims{"https://example.org/roles": staff}, want: "write:shop"},
		"null":                  {claims: claims{"groups": nil, "scope": nil, "email": nil, "email_verified": true, "nbf": nil}},
		"nested null":           {groups: "realm_access.roles", claims: claims{"realm_access": claims{"roles": nil}}},
		"object":                {claims: claims{"groups": claims{"staff": claims{"201": "acme.example"}, "night staff": claims{}}}, want: "write:shop"},
		"object of booleans":    {claims: claims{"groups": claims{"staff": true, "night staff": false, "x": nil}}, want: "write:shop"},
		"path too short":        {groups: "realm_access", claims: claims{"realm_access": claims{"staff": staff}}, refusal: "may be a path"},
		"null subject":          {subject: "oid", claims: claims{"oid": nil}, refusal: "the claim oid is missing"},
		"null expiry":           {claims: claims{"exp": nil}, refusal: "exp is missing"},
		"nbf within the leeway": {claims: claims{"nbf": noon.Add(token.ProviderLeeway).Unix()}},
		"nbf beyond the leeway": {claims: claims{"nbf": noon.Add(token.ProviderLeeway).Unix() + 1}, refusal: "(nbf)"},
		"overage":               {claims: claims{"_claim_names": overage}, refusal: "group overage"},
		"overage, short form":   {claims: claims{"hasgroups": true}, refusal: "group overage"},
		"overage, app roles":    {groups: "roles", claims: claims{"_claim_names": overage, "hasgroups": true, "roles": staff}, want: "write:shop"},
		"scope":                 {claims: claims{"scope": "openid chats.read"}, want: "read:chats"},
		"scp as a list":         {claims: claims{"scp": []string{"chats.read"}}, want: "read:chats"},
		"scope in our words":    {claims: claims{"scope": "admin staff", "groups": "chats.read"}},
		"scope a number":        {claims: claims{"scp": 1}, refusal: "scp is 1"},
		"subject":               {claims: claims{"sub": "robot"}, want: "write:robots"},
		"verified subject":      {subject: "email", claims: claims{"email": "ann@example.org", "email_verified": true}, want: "read:ann"},
		"unverified subject":    {subject: "email", claims: claims{"email": "ann@example.org"}},
		"address":               {claims: claims{"email": "kim@Example.com", "email_verified": "true"}, want: "admin"},
		"unverified address":    {claims: claims{"email": "kim@example.com"}},
		"Kelvin sign":           {claims: claims{"email": "\u212aim@example.com", "email_verified": true}},
		"domain":                {claims: claims{"email": "bob@example.net", "email_verified": true}, want: "read:handbook"},
		"other domain":          {claims: claims{"email": "bob@not.example.net", "email_verified": true}},
	} {
		p.Subject, p.Groups = c.subject, c.groups
		got, err := p.Check(login(t, "ES256", "", key, c.claims), "acme", token.At(noon))
		if c.refusal == "" && (err != nil || got.Scope.String() != c.want) ||
			c.refusal != "" && (!errors.Is(err, token.ErrInvalid) || !strings.Contains(err.Error(), c.refusal)) {
			t.Errorf("%s: scope %q, %v; want %q", name, got.Scope, err, c.want+c.refusal)
		}
	}
}

// A clock without a time source may be behind. That excuses a token that was issued later, but none that was made for later.
func TestNotBeforeWithoutATimeSource(t *testing.T) {
	t.Parallel()
	key := issuerKey(t)
	p := providerWith(t, jose.JSONWebKey{Key: key.Public()})
	for _, c := range []struct {
		nbf, clock time.Duration // after the token's issue
		want       error
	}{
		{0, -24 * time.Hour, nil},
		{time.Second, -24 * time.Hour, nil},
		{30 * time.Minute, 0, token.ErrInvalid},
		{30 * time.Minute, 29 * time.Minute, nil},
	} {
		now := new(token.Vouched).See(clocksync.Moment{Time: clocksync.NanosOf(noon.Add(c.clock))}, 0)
		_, err := p.Check(login(t, "ES256", "", key, jwt.MapClaims{"nbf": noon.Add(c.nbf).Unix()}), "acme", now)
		if !errors.Is(err, c.want) {
			t.Errorf("nbf after %v, clock after %v: %v, want %v", c.nbf, c.clock, err, c.want)
		}
	}
}

// TestExchangeOfManyRights: no token is made whose scope the nodes could not read.
func TestExchangeOfManyRights(t *testing.T) {
	t.Parallel()
	key := issuerKey(t)
	p := providerWith(t, jose.JSONWebKey{Key: key.Public()})
	p.ByGroup = map[string]token.Scope{}
	for i := range token.MaxWords + 1 {
		p.ByGroup[fmt.Sprint(i)] = scope(t, fmt.Sprint("read:shop-", i))
	}
	c, err := p.Check(login(t, "ES256", "", key, jwt.MapClaims{"groups": slices.Collect(maps.Keys(p.ByGroup))}), "acme", token.At(noon))
	if err != nil {
		t.Fatal(err)
	}
	if _, err := c.Exchanged(noon, time.Hour); !errors.Is(err, token.ErrMore) {
		t.Errorf("Exchanged = %v, want ErrMore", err)
	}
}

func FuzzParseKeys(f *testing.F) {
	f.Add(`{"keys":[{"kty":"EC","crv":"P-256","x":"AA","y":"AA"},{"kty":"RSA","n":"AA","e":"AQAB"}]}`)
	f.Add(`{"keys":[{"kty":"OKP","crv":"Ed25519","x":"AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA"}]}`)
	f.Fuzz(func(t *testing.T, text string) {
		keys, err := token.ParseKeys([]byte(text))
		if (err == nil) != (len(keys) > 0) {
			t.Errorf("ParseKeys(%q) = %v, %v", text, keys, err)
		}
		p := token.Provider{Keys: keys}
		if _, err := p.Check(token.Peek(text).Issuer()+"a.b.c", "acme", token.At(noon)); err == nil {
			t.Errorf("a token of nobody is taken")
		}
	})
}
