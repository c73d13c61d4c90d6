package secret_test

import (
	"bytes"
	"crypto"
	"errors"
	"io"
	"io/fs"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/auth/secret"
	"github.com/causeway-sync/causeway/internal/run/config"
)

type crypto256 struct{}

func (crypto256) HashFunc() crypto.Hash { return crypto.SHA256 }

func put(t *testing.T, name string, mode fs.FileMode) string {
	t.Helper()
	if err := errors.Join(os.WriteFile(name, []byte("hush"), 0o600), os.Chmod(name, mode)); err != nil {
		t.Fatal(err)
	}
	return name
}

// TestRead reads each kind of reference, and shows nothing of what it read.
func TestRead(t *testing.T) {
	dir := t.TempDir()
	t.Setenv("CREDENTIALS_DIRECTORY", dir)
	t.Setenv("CAUSEWAY_TEST_SECRET", "hush")
	own, open := put(t, filepath.Join(dir, "own"), 0o600), put(t, filepath.Join(dir, "open"), 0o644)
	var lines bytes.Buffer
	r := &secret.Reader{Log: slog.New(slog.NewTextHandler(&lines, nil))}
	for _, c := range []struct {
		ref    secret.Ref
		config bool   // the configuration is to be changed: exit code 2
		err    string // empty: it is read
		warns  bool
	}{
		{ref: secret.Ref{From: own}},
		{ref: secret.Ref{From: "file:" + own}},
		{ref: secret.Ref{From: "credential:open"}},
		{ref: secret.Ref{From: "env:CAUSEWAY_TEST_SECRET"}, warns: true},
		{ref: secret.Ref{From: open, Open: true}, warns: true},
		{ref: secret.Ref{From: open}, config: true, err: "0600"},
		{ref: secret.Ref{From: "env:CAUSEWAY_TEST_NONE"}, config: true, err: "is set"},
		{ref: secret.Ref{From: "vault:secret/data/x#y"}, config: true, err: "vault.address"},
		{ref: secret.Ref{From: filepath.Join(dir, "none")}, err: "none"},
		{ref: secret.Ref{From: "aHVzaCBodXNo"}, err: "not shown"},
	} {
		if runtime.GOOS == "windows" && strings.HasSuffix(c.ref.From, "open") {
			continue // it has no such modes
		}
		c.ref.Key = "key " + c.ref.From[:4]
		if c.ref.Open {
			c.ref.Key = "open"
		}
		lines.Reset()
		for range 2 {
			got, err := r.Read(t.Context(), c.ref)
			_, config := errors.AsType[*config.FieldError](err)
			if c.err == "" && (err != nil || string(got) != "hush") ||
				c.err != "" && (err == nil || !strings.Contains(err.Error(), c.err) || config != c.config) {
				t.Errorf("%+v = %q, %v; want an error with %q, of the configuration: %v", c.ref, got, err, c.err, c.config)
			}
			if err != nil && (strings.Contains(err.Error(), "hush") || strings.Contains(err.Error(), "aHVzaC")) {
				t.Errorf("%+v: the secret is in %v", c.ref, err)
			}
		}
		if n := strings.Count(lines.String(), "level=WARN"); n != map[bool]int{true: 1}[c.warns] || strings.Contains(lines.String(), "hush") {
			t.Errorf("%+v: %d warnings: %s", c.ref, n, &lines)
		}
	}
	t.Setenv("CREDENTIALS_DIRECTORY", "")
	if _, err := r.Read(t.Context(), secret.Ref{Key: "k", From: "credential:open"}); err == nil || !strings.Contains(err.Error(), "LoadCredential") {
		t.Errorf("without systemd: %v", err)
	}
}

func TestCheck(t *testing.T) {
	t.Parallel()
	for from, want := range map[string][2]bool{ // without Vault, with it
		"": {true, true}, "x.key": {true, true}, "file:x": {true, true}, "credential:x": {true, true}, "env:X": {true, true},
		"vault:secret/data/x#y": {false, true},
		"file:":                 {}, "credential:": {}, "credential:../x": {}, "credential:..": {}, "env:": {}, "env:A=b": {},
		"vault:secret/data/x": {}, "vault:#y": {}, "vault-transit:root": {}, "-----BEGIN PRIVATE KEY-----\nhush": {},
	} {
		for i, vault := range []bool{false, true} {
			err := secret.Check(vault, secret.Ref{Key: "k", From: from})
			if (err == nil) != want[i] || err != nil && strings.Contains(err.Error(), "hush") {
				t.Errorf("Check(%q), vault %v: %v", from, vault, err)
			}
		}
	}
	if err := secret.CheckKey(true, secret.Ref{From: "vault-transit:root"}); err != nil {
		t.Error(err)
	}
	for _, bad := range []string{"vault-transit:", "vault-transit:a/b", "vault:x"} {
		if err := secret.CheckKey(true, secret.Ref{From: bad}); err == nil {
			t.Errorf("CheckKey(%q) takes it", bad)
		}
	}
}

func TestVaultConfig(t *testing.T) {
	t.Parallel()
	good := secret.VaultConfig{Address: "https://vault.example:8200", RoleID: "r", SecretID: "credential:vault"}
	for _, c := range []struct {
		change func(*secret.VaultConfig)
		want   string
	}{
		{func(*secret.VaultConfig) {}, ""},
		{func(c *secret.VaultConfig) { *c = secret.VaultConfig{} }, ""},
		{func(c *secret.VaultConfig) { c.Address = "http://127.0.0.1:8200" }, ""},
		{func(c *secret.VaultConfig) { c.Address = "http://vault.example:8200" }, "vault.address"},
		{func(c *secret.VaultConfig) { c.Address = "vault.example" }, "vault.address"},
		{func(c *secret.VaultConfig) { c.Address = "" }, "vault.address"},
		{func(c *secret.VaultConfig) { c.Namespace, c.TransitMount = "admin/shop/", "keys" }, ""},
		{func(c *secret.VaultConfig) { c.Namespace = "a\nb" }, "vault.namespace"},
		{func(c *secret.VaultConfig) { c.AppRoleMount = "../sys" }, "vault.approle_mount"},
		{func(c *secret.VaultConfig) { c.TransitMount = "/" }, "vault.transit_mount"},
		{func(c *secret.VaultConfig) { c.RoleID = "" }, "vault.role_id"},
		{func(c *secret.VaultConfig) { c.SecretID = "" }, "vault.secret_id"},
		{func(c *secret.VaultConfig) { c.SecretID = "vault:secret/data/x#y" }, "vault.secret_id"},
	} {
		cfg := good
		c.change(&cfg)
		if err := cfg.Validate(); (err == nil) != (c.want == "") || err != nil && !strings.Contains(err.Error(), c.want) {
			t.Errorf("%+v: %v, want %q", cfg, err, c.want)
		}
	}
}

// TestDocumented reads the example answers of Vault's API documents.
func TestDocumented(t *testing.T) {
	t.Parallel()
	answers := map[string]string{
		"/v1/sys/wrapping/unwrap": `{"request_id": "8e33c808-f86c-cff8-f30a-fbb3ac22c4a8", "lease_id": "", "lease_duration": 2592000,
			"renewable": false, "data": {"secret_id": "84896a0c-1347-aa90-a4f6-aca8b7558780"}, "warnings": null}`,
		"/v1/auth/approle/login": `{"auth": {"renewable": true, "lease_duration": 1200, "metadata": null, "token_policies": ["default"],
			"accessor": "fd6c9a00-d2dc-3b11-0be5-af7ae0e1d374", "client_token": "5b1a0318-679c-9c45-e5c6-d1b9a9035d49"},
			"warnings": null, "wrap_info": null, "data": null, "lease_duration": 0, "renewable": false, "lease_id": ""}`,
		"/v1/secret/data/my-secret": `{"data": {"data": {"foo": "bar"}, "metadata": {"created_time": "2018-03-22T02:24:06.945319214Z",
			"custom_metadata": {"owner": "jdoe", "mission_critical": "false"}, "deletion_time": "", "destroyed": false, "version": 2}}}`,
	}
	var said []string
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		said = append(said, r.Method+" "+r.URL.Path+" "+r.Header.Get("X-Vault-Token")+" "+string(body))
		_, _ = io.WriteString(w, answers[r.URL.Path])
	}))
	t.Cleanup(s.Close)
	id := filepath.Join(t.TempDir(), "id")
	if err := os.WriteFile(id, []byte("hvs.wrapping"), 0o600); err != nil {
		t.Fatal(err)
	}
	r := open(t, secret.VaultConfig{Address: s.URL, RoleID: "59d6d1ca-47bb-4e7e-a40b-8be3bc5a0ba8", SecretID: id}, t.TempDir())
	if got, err := r.Read(t.Context(), secret.Ref{Key: "k", From: "vault:secret/data/my-secret#foo"}); err != nil || string(got) != "bar" {
		t.Errorf("Read = %q, %v", got, err)
	}
	want := []string{
		"POST /v1/sys/wrapping/unwrap hvs.wrapping {}",
		`POST /v1/auth/approle/login  {"role_id":"59d6d1ca-47bb-4e7e-a40b-8be3bc5a0ba8","secret_id":"84896a0c-1347-aa90-a4f6-aca8b7558780"}`,
		"GET /v1/secret/data/my-secret 5b1a0318-679c-9c45-e5c6-d1b9a9035d49 ",
	}
	if strings.Join(said, "\n") != strings.Join(want, "\n") {
		t.Errorf("asked\n%s\nwant\n%s", strings.Join(said, "\n"), strings.Join(want, "\n"))
	}
}

func TestReadAsSaved(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ content, want, cause string }{
		{"\xff\xfeh\x00u\x00s\x00h\x00", "hush", ""},
		{"\uFEFFhush", "hush", ""},
		{"h\xfcsh", "h\xfcsh", ""},
		{"h\x00u\x00s\x00h\x00", "", "k: got text with a zero byte"},
	} {
		ref := secret.Ref{Key: "k", From: filepath.Join(t.TempDir(), "secret")}
		if err := os.WriteFile(ref.From, []byte(c.content), 0o600); err != nil {
			t.Fatal(err)
		}
		text, err := new(secret.Reader).Read(t.Context(), ref)
		if string(text) != c.want || (err == nil) != (c.cause == "") || err != nil && !strings.HasPrefix(err.Error(), c.cause) {
			t.Errorf("%q: got %q, %v; want %q, %s", c.content, text, err, c.want, c.cause)
		}
	}
}
