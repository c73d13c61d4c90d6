package provider

import (
	"bytes"
	"crypto/ed25519"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/token"
	"github.com/causeway-sync/causeway/internal/run/config"
)

type claims = map[string]any

var (
	loginKey  = ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	loginTime = time.Date(2027, 1, 1, 12, 0, 0, 0, time.UTC)
	encode    = base64.RawURLEncoding.EncodeToString
)

// entries reads the list tokens.issuers as a node does.
func entries(text string) ([]Config, error) {
	var file struct{ Tokens struct{ Issuers []Config } }
	errs := []error{config.Parse("node.yaml", []byte(text), &file)}
	for i := range file.Tokens.Issuers {
		errs = append(errs, file.Tokens.Issuers[i].Validate(fmt.Sprintf("tokens.issuers[%d]", i))...)
	}
	return file.Tokens.Issuers, errors.Join(errs...)
}

// configured opens the entries of a configuration file, with loginKey in the place of their keys. It also gives the log.
func configured(t *testing.T, text string) (Set, string) {
	t.Helper()
	cfg, err := entries(text)
	if err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(t.TempDir(), "keys.json")
	set := fmt.Appendf(nil, `{"keys":[{"kty":"OKP","crv":"Ed25519","kid":"k","x":%q}]}`, encode(loginKey.Public().(ed25519.PublicKey)))
	if err := os.WriteFile(file, set, 0o600); err != nil {
		t.Fatal(err)
	}
	for i := range cfg {
		cfg[i].Keys = file
	}
	var log bytes.Buffer
	all, err := Open(cfg, t.TempDir(), slog.New(slog.NewTextHandler(&log, nil)))
	if err != nil {
		t.Fatal(err)
	}
	for _, p := range all {
		if err := p.keys.update(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
	return all, log.String()
}

// logIn checks a token with the claims, which loginKey has signed and whose header names alg.
func logIn(t *testing.T, all Set, alg string, more claims) (token.Claims, error) {
	t.Helper()
	said := claims{"iss": "https://login.example", "sub": "00u1", "iat": loginTime.Unix(), "exp": loginTime.Unix() + 60}
	maps.Copy(said, more)
	body, err := json.Marshal(said)
	if err != nil {
		t.Fatal(err)
	}
	text := encode(fmt.Appendf(nil, `{"alg":%q,"kid":"k"}`, alg)) + "." + encode(body)
	text += "." + encode(ed25519.Sign(loginKey, []byte(text)))
	now := token.At(loginTime)
	return all.Check(text, "acme", now, func() (token.Claims, error) { return token.Check(text, nil, "acme", now) })
}

// outcome is a token, and the scope that it gets or a part of the message that refuses it.
type outcome struct {
	claims         claims
	scope, refusal string
}

func (o outcome) check(t *testing.T, all Set, alg string) {
	t.Helper()
	got, err := logIn(t, all, alg, o.claims)
	if o.refusal == "" && (err != nil || got.Scope.String() != o.scope) ||
		o.refusal != "" && (!errors.Is(err, token.ErrInvalid) || !strings.Contains(err.Error(), o.refusal)) {
		t.Errorf("%s %v: scope %q, %v; want %q", alg, o.claims, got.Scope, err, o.scope+o.refusal)
	}
}

// TestExamplesOfTheManual gives each example of docs/reference/identity-providers.md tokens in the shapes that its provider sends.
func TestExamplesOfTheManual(t *testing.T) {
	t.Parallel()
	const store, handbook, ann = "write:store-42", "read:handbook", "ann@example.org"
	const version1 = "https://sts.windows.net/3f2504e0-4f89-41d3-9a0c-0305e82c3301/"
	staff := []string{"shop-42-staff"}
	shapes := map[string][]outcome{
		"Keycloak": {
			{claims{"aud": []string{"causeway", "account"}, "realm_access": claims{"roles": staff}}, store, ""},
			{claims{"aud": "account", "azp": "causeway"}, "", `aud is "account", azp is "causeway"`},
		},
		"Microsoft Entra ID": {
			{claims{"aud": "APPLICATION-ID", "oid": "1", "email": ann, "xms_edov": true}, handbook, ""},
			{claims{"aud": "APPLICATION-ID", "oid": "1", "email": ann, "xms_edov": "1"}, handbook, ""},
			{claims{"aud": "APPLICATION-ID", "oid": "1", "email": ann, "xms_edov": false}, "", ""},
			{claims{"aud": "APPLICATION-ID", "oid": "1", "email": ann}, "", ""},
			{claims{"aud": "APPLICATION-ID", "oid": "1", "iss": version1, "x": strings.Repeat("x", token.MaxBytes)}, "", version1},
		},
		"Auth0": {
			{claims{"aud": "https://causeway.example", "permissions": []string{"chats:write"}}, store, ""},
			{claims{"aud": "https://causeway.example", "iss": "https://acme.eu.auth0.com"}, "", `iss is "https://acme.eu.auth0.com"`},
		},
		"Google": {
			{claims{"aud": "WEB-ID.apps.googleusercontent.com", "email": ann, "email_verified": true}, store, ""},
			{claims{"aud": "PHONE-ID.apps.googleusercontent.com", "email": ann, "hd": "example.org"}, handbook, ""},
			{claims{"aud": "OTHER.apps.googleusercontent.com", "email": ann}, "", `aud is "OTHER`},
		},
		"Amazon Cognito": {
			{claims{"client_id": "APP-CLIENT-ID", "token_use": "access", "cognito:groups": staff}, store, ""},
			{claims{"client_id": "other", "aud": "APP-CLIENT-ID"}, "", `client_id is "other"`},
		},
		"Clerk": {
			{claims{"azp": "https://shop.example", "o": claims{"id": "ORGANIZATION-ID", "rol": "admin"}}, store, ""},
			{claims{"o": claims{"id": "ORGANIZATION-ID"}}, "", "aud is missing"},
		},
		"Supabase": {
			{claims{"aud": "authenticated", "email": ann, "app_metadata": claims{"roles": staff}}, store + " " + handbook, ""},
			{claims{"aud": "authenticated", "email": "", "is_anonymous": true}, "", ""},
			{claims{"aud": "authenticated", "email": ann, "email_verified": false}, "", ""},
		},
		"Zitadel": {
			{claims{"aud": []string{"CLIENT-ID", "PROJECT-ID"},
				"urn:zitadel:iam:org:project:PROJECT-ID:roles": claims{"shop-42-staff": claims{"201": "acme.zitadel.cloud"}}}, store, ""},
		},
	}
	page, err := os.ReadFile("../../../docs/reference/identity-providers.md")
	if err != nil {
		t.Fatal(err)
	}
	for name, outcomes := range shapes {
		example := regexp.MustCompile("(?s)\n### " + name + "\r?\n.*?```yaml(.*?)```").FindSubmatch(page)
		if example == nil {
			t.Fatalf("the page has no example for %s", name)
		}
		all, _ := configured(t, string(example[1]))
		for _, o := range outcomes {
			if o.claims["iss"] == nil {
				o.claims["iss"] = all[0].rules.Issuer
			}
			o.check(t, all, "EdDSA")
		}
	}
}

// withEntries gives a configuration file whose entries have one issuer, and each the given keys.
func withEntries(keys ...string) string {
	var text strings.Builder
	text.WriteString("tokens:\n  issuers:\n")
	for _, more := range keys {
		fmt.Fprintf(&text, "    - {issuer: \"https://login.example\", keys: keys.json, %s}\n", more)
	}
	return text.String()
}

// TestEntriesOfOneIssuer: each audience gets the rights of its own entry, and an entry that another hides is named.
func TestEntriesOfOneIssuer(t *testing.T) {
	t.Parallel()
	web, phone := `audience: web, subjects: {00u1: "read:web"}`, `audience: phone, subjects: {00u1: "read:phone"}`
	all, log := configured(t, withEntries(web, phone, `audience: web, audience_claim: azp, subjects: {00u1: status}`))
	if log != "" || all[0].keys != all[1].keys {
		t.Errorf("want no warning and one set of keys; the log has %q", log)
	}
	for _, o := range []outcome{
		{claims{"aud": "web"}, "read:web", ""},
		{claims{"aud": "phone", "groups": 7}, "read:phone", ""}, // no rule uses groups
		{claims{"aud": []string{"phone", "web"}}, "read:phone", ""},
		{claims{"azp": "web"}, "status", ""},
		{claims{"azp": "phone"}, "", `aud is missing, azp is "phone"`},
	} {
		o.check(t, all, "EdDSA")
	}
	all, log = configured(t, withEntries(web, `audiences: [phone, web], audience_claim: aud`))
	if !strings.Contains(log, "tokens.issuers[0] has no effect for this audience: tokens.issuers[1]") {
		t.Errorf("the log has %q", log)
	}
	outcome{claims{"aud": "web"}, "", ""}.check(t, all, "EdDSA")
}

func TestNamesOfAlgorithms(t *testing.T) {
	t.Parallel()
	all, _ := configured(t, withEntries("audience: web"))
	for alg, refusal := range map[string]string{"Ed25519": "", "EdDSA": "", "ES256": "fits no trusted key",
		"HS256": `alg is "HS256"`, "none": `alg is "none"`, "Ed448": `alg is "Ed448"`} {
		outcome{claims{"aud": "web"}, "", refusal}.check(t, all, alg)
	}
}

func TestMaxExchange(t *testing.T) {
	t.Parallel()
	for setting, want := range map[string]time.Duration{"null": token.MaxExchanged, "30d": token.MaxExchanged, "2h": 2 * time.Hour, "never": 0} {
		all, _ := configured(t, withEntries("audience: web, max_exchange: "+setting))
		c, err := logIn(t, all, "EdDSA", claims{"aud": "web"})
		if err != nil {
			t.Fatal(err)
		}
		own, err := c.Exchanged(loginTime, token.MaxLife)
		if errors.Is(err, token.ErrMore) != (want == 0) || own.Expires.Sub(own.Issued) != want {
			t.Errorf("%s: the token lives until %v, %v; want %v", setting, own.Expires, err, want)
		}
	}
}

func TestWrongSettingsAreNamed(t *testing.T) {
	t.Parallel()
	for keys, want := range map[string]string{
		`audiences: []`:                    "audience",
		`audience: ""`:                     "audience",
		`audiences: [a, null]`:             "audience",
		`audience: {a: b}`:                 "audience",
		`audience: a, audience_claim: iss`: "audience_claim",
		`audience: a, max_exchange: 0`:     "max_exchange",
		`audience: a, max_exchange: 31d`:   "max_exchange",
		`audience: a, max_exchange: false`: "max_exchange",
		`audience: a, email_verified_claim: user_metadata.email_verified`: "email_verified_claim",
	} {
		if _, err := entries(withEntries(keys)); err == nil || !strings.Contains(err.Error(), "tokens.issuers[0]."+want) {
			t.Errorf("%s: %v", keys, err)
		}
	}
}
