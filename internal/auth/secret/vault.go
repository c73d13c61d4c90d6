package secret

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/hashicorp/vault/api"

	"github.com/causeway-sync/causeway/internal/format/textfile"
	"github.com/causeway-sync/causeway/internal/run/config"
	"github.com/causeway-sync/causeway/internal/run/process"
)

// VaultConfig says where HashiCorp Vault is, and who asks (AppRole).
type VaultConfig struct {
	Address string `yaml:"address" arg:"URL" help:"address of HashiCorp Vault, for secret references that start with vault"`
	RoleID  string `yaml:"role_id" arg:"ID" help:"role id of this node's AppRole"`
	// SecretID may be wrapped: then it is unwrapped once.
	SecretID string `yaml:"secret_id" arg:"SECRET" help:"secret id of the AppRole, wrapped or not"`
	CA       string `yaml:"ca" arg:"FILE" help:"CA certificates to verify Vault with; the system's if not set"`

	Namespace    string `yaml:"namespace" arg:"NAME" help:"Vault namespace, such as admin at HCP Vault; the root namespace if not set"`
	AppRoleMount string `yaml:"approle_mount" arg:"PATH" help:"mount path of the AppRole method, without auth/; approle if not set"`
	TransitMount string `yaml:"transit_mount" arg:"PATH" help:"mount path of the transit engine; transit if not set"`
}

// SecretIDRef is the reference to the secret id.
func (c VaultConfig) SecretIDRef() Ref { return Ref{Key: "vault.secret_id", From: c.SecretID} }

// Validate reports everything that is wrong.
func (c VaultConfig) Validate() error {
	if c == (VaultConfig{}) {
		return nil
	}
	errs := []error{Check(false, c.SecretIDRef())}
	u, err := url.Parse(c.Address)
	switch {
	case err != nil || u.Host == "" || u.User != nil || u.RawQuery != "" || u.Fragment != "",
		u.Scheme != "https" && (u.Scheme != "http" || config.CheckListen("", u.Host, false) != nil):
		errs = append(errs, &config.FieldError{Path: "vault.address", Got: fmt.Sprintf("%q", c.Address),
			Rule: "https://HOST:PORT, or http://HOST:PORT on this machine"})
	}
	for _, f := range []struct{ path, text string }{{"vault.role_id", c.RoleID}, {"vault.secret_id", c.SecretID}} {
		if f.text == "" {
			errs = append(errs, &config.FieldError{Path: f.path, Got: `""`, Rule: "that of the node's AppRole"})
		}
	}
	for _, f := range []struct{ path, text string }{
		{"vault.namespace", c.Namespace}, {"vault.approle_mount", c.AppRoleMount}, {"vault.transit_mount", c.TransitMount},
	} {
		if f.text != "" && !validPath(f.text) {
			errs = append(errs, &config.FieldError{Path: f.path, Got: fmt.Sprintf("%q", f.text), Rule: "a path in Vault, such as team or team/shop"})
		}
	}
	return errors.Join(errs...)
}

// validPath reports whether text is a list of names with slashes between them, and perhaps around them.
func validPath(text string) bool {
	for name := range strings.SplitSeq(strings.Trim(text, "/"), "/") {
		if name == "" || name == "." || name == ".." || strings.ContainsFunc(name, func(r rune) bool { return r <= ' ' || r == 0x7f }) {
			return false
		}
	}
	return true
}

// AwayError says that Vault does not answer now: it is sealed, has no leader, or cannot be reached.
type AwayError struct {
	Address string
	Err     error
}

func (e *AwayError) Error() string {
	return fmt.Sprintf("Vault at %s does not answer: %v", e.Address, e.Err)
}

// Unwrap gives the cause.
func (e *AwayError) Unwrap() error { return e.Err }

// Away reports whether an error passes when Vault answers again.
func Away(err error) bool {
	_, away := errors.AsType[*AwayError](err)
	return away
}

// Vault asks HashiCorp Vault. Its methods may be called from any goroutine.
type Vault struct {
	cfg    VaultConfig
	data   string // the node's directory
	log    *slog.Logger
	client *api.Client // has no token; each call uses a copy

	mu        sync.Mutex // guards what follows; held while somebody logs in
	token     string     // empty: nobody has logged in
	renewable bool
	life      time.Duration // of the token, when it was given; 0: for ever
	opened    openedID
	refusal   refusal   // the latest
	down      error     // why the last login or renewal failed; nil: it did not
	since     time.Time // of down
}

const vaultTimeout = 10 * time.Second // one call

func newVault(c VaultConfig, data string, log *slog.Logger) (*Vault, error) {
	transport := process.OutboundTransport()
	transport.TLSClientConfig = &tls.Config{MinVersion: tls.VersionTLS12}
	if c.CA != "" {
		text, err := os.ReadFile(c.CA)
		if err == nil {
			text, err = textfile.Decode(text)
		}
		if err != nil {
			return nil, fmt.Errorf("vault.ca: %w", err)
		}
		transport.TLSClientConfig.RootCAs = x509.NewCertPool()
		if !transport.TLSClientConfig.RootCAs.AppendCertsFromPEM(text) {
			return nil, &config.FieldError{Path: "vault.ca", Got: c.CA, Rule: "a file with certificates in PEM"}
		}
	}
	c.Address = strings.TrimSuffix(c.Address, "/")
	c.AppRoleMount = cmp.Or(strings.Trim(c.AppRoleMount, "/"), "approle")
	c.TransitMount = cmp.Or(strings.Trim(c.TransitMount, "/"), "transit")
	client, err := newClient(&api.Config{Address: c.Address, HttpClient: &http.Client{
		Timeout: vaultTimeout, Transport: vaultTransport{transport},
		// The library follows a standby server to the leader itself, and never from HTTPS to HTTP.
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}})
	if err != nil {
		return nil, fmt.Errorf("set up the client of Vault: %w", err)
	}
	return &Vault{cfg: c, data: filepath.Clean(data), log: log, client: client}, nil
}

// newClient makes a client on which the VAULT_* environment variables have no effect.
func newClient(c *api.Config) (*api.Client, error) {
	client, err := api.NewClient(c)
	if err != nil {
		client, err = newClientWithoutEnvironment(c)
	}
	if err != nil {
		return nil, err
	}
	client.ClearToken()                                                  // VAULT_TOKEN
	client.SetHeaders(http.Header{api.RequestHeaderName: {"true"}})      // VAULT_HEADERS, VAULT_NAMESPACE
	client.SetWrappingLookupFunc(func(_, _ string) string { return "" }) // VAULT_WRAP_TTL
	return client, nil
}

// newClientWithoutEnvironment hides the VAULT_* variables while it makes a client. The library
// always parses them, and fails on a wrong one although it would not use the value.
func newClientWithoutEnvironment(c *api.Config) (client *api.Client, err error) {
	for _, entry := range os.Environ() {
		name, value, _ := strings.Cut(entry, "=")
		if !strings.HasPrefix(name, "VAULT_") {
			continue
		}
		if err := os.Unsetenv(name); err != nil {
			return nil, err
		}
		defer func() { err = errors.Join(err, os.Setenv(name, value)) }()
	}
	return api.NewClient(c)
}

// vaultTransport limits the size of answers, which the library reads whole. It also writes with
// POST, as Vault's documents do: Vault treats the library's PUT the same, but a proxy may not.
type vaultTransport struct{ next http.RoundTripper }

// RoundTrip implements [http.RoundTripper].
func (t vaultTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	if r.Method == http.MethodPut {
		r = r.Clone(r.Context())
		r.Method = http.MethodPost
	}
	resp, err := t.next.RoundTrip(r)
	if err == nil {
		resp.Body = http.MaxBytesReader(nil, resp.Body, 2*maxBytes)
	}
	return resp, err
}

// refusedError is Vault's no.
type refusedError struct {
	status int
	text   string
}

func (e *refusedError) Error() string { return fmt.Sprintf("Vault answers %d: %s", e.status, e.text) }

// refused reports whether Vault said no with one of these statuses.
func refused(err error, statuses ...int) bool {
	r, ok := errors.AsType[*refusedError](err)
	return ok && slices.Contains(statuses, r.status)
}

// call reads a path, or writes body to the path if body is not nil. An empty token is not sent.
func (v *Vault) call(ctx context.Context, path, token string, body map[string]any) (*api.Secret, error) {
	client := v.client.WithNamespace(v.cfg.Namespace)
	client.SetToken(token)
	var answer *api.Secret
	var err error
	if body == nil {
		answer, err = client.Logical().ReadWithContext(ctx, path)
	} else {
		answer, err = client.Logical().WriteWithContext(ctx, path, body)
	}
	switch {
	case err != nil && ctx.Err() != nil:
		return nil, ctx.Err()
	case err != nil:
		return nil, v.classify(err)
	case answer == nil: // the library reports 404 to a read in this way
		return nil, &refusedError{http.StatusNotFound, http.StatusText(http.StatusNotFound)}
	case answer.Data == nil && answer.Auth == nil && len(answer.Warnings) > 0: // 404 with advice
		return nil, &refusedError{http.StatusNotFound, oneLine(answer.Warnings)}
	}
	return answer, nil
}

// classify turns an error of the library into an [AwayError] or a refusal. It drops a body that
// is not Vault's: that may be anything that another program answers.
func (v *Vault) classify(err error) error {
	if r, ok := errors.AsType[*api.ResponseError](err); ok {
		says := oneLine(r.Errors)
		if r.RawError || says == "" {
			says = http.StatusText(r.StatusCode)
		}
		// 412 says that a write has not reached this server yet.
		if r.StatusCode < 500 && r.StatusCode != http.StatusTooManyRequests && r.StatusCode != http.StatusPreconditionFailed {
			return &refusedError{r.StatusCode, says}
		}
		return &AwayError{Address: v.cfg.Address, Err: errors.New(says)}
	}
	_, syntax := errors.AsType[*json.SyntaxError](err)
	if _, shape := errors.AsType[*json.UnmarshalTypeError](err); syntax || shape {
		return fmt.Errorf("%s answers with something else than Vault's JSON; is it Vault?", v.cfg.Address)
	}
	if _, large := errors.AsType[*http.MaxBytesError](err); large {
		return fmt.Errorf("the answer of Vault has more than %d bytes", 2*maxBytes)
	}
	if u, ok := errors.AsType[*url.Error](err); ok {
		err = u.Err
	}
	return &AwayError{Address: v.cfg.Address, Err: err}
}

// oneLine joins Vault's messages for a log.
func oneLine(messages []string) string {
	return strings.Join(strings.Fields(strings.Join(messages, "; ")), " ")
}

// ask makes a call as the node's AppRole. A token that counts no more is replaced.
func (v *Vault) ask(ctx context.Context, path string, body map[string]any) (*api.Secret, error) {
	token, err := v.login(ctx, "")
	if err != nil {
		return nil, err
	}
	a, err := v.call(ctx, path, token, body)
	if !refused(err, http.StatusForbidden) {
		return a, err
	}
	// Vault says the same of a token that ended and of a path that is not allowed.
	if token, err = v.login(ctx, token); err != nil {
		return nil, err
	}
	return v.call(ctx, path, token, body)
}

// field reads PATH#FIELD.
func (v *Vault) field(ctx context.Context, place string) ([]byte, error) {
	path, field, _ := strings.Cut(place, "#")
	a, err := v.ask(ctx, strings.Trim(path, "/"), nil)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	fields, ok := a.Data["data"].(map[string]any)
	if !ok {
		return nil, fmt.Errorf("%s: no secret of KV version 2; the path has data/ after that of the engine", path)
	}
	text, ok := fields[field].(string)
	if !ok || text == "" {
		return nil, fmt.Errorf("%s: no text in the field %s", path, field)
	}
	return []byte(text), nil
}
