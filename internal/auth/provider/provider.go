// Package provider checks the tokens of identity providers (OpenID Connect). It fetches their public keys, and keeps a
// copy on the disk so that a node which starts without a network still takes their tokens.
package provider

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/url"
	"strings"

	"github.com/causeway-sync/causeway/internal/auth/token"
	"github.com/causeway-sync/causeway/internal/run/config"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/service/refusal"
)

// Config names an identity provider (OpenID Connect) whose tokens are taken.
type Config struct {
	Issuer   string `yaml:"issuer"`   // as its tokens name it, https://login.example
	Keys     string `yaml:"keys"`     // file or URL of its public keys, a JWK Set
	Audience string `yaml:"audience"` // as whom causeway is known there
	Subject  string `yaml:"subject"`  // name or dotted path of the claim that says who it is; empty: sub
	Groups   string `yaml:"groups"`   // name or dotted path of the claim with the groups of a person; empty: groups
	// Scopes says what each group may do.
	Scopes map[string]string `yaml:"scopes"`
	// OAuthScopes says what each word in the claim scope or scp allows.
	OAuthScopes map[string]string `yaml:"oauth_scopes"`
	// Subjects says what each subject may do.
	Subjects map[string]string `yaml:"subjects"`
	// Emails says what each verified address may do; *@DOMAIN stands for all of a domain.
	Emails map[string]string `yaml:"emails"`
}

// rules gives the provider without its keys, and the entries that are wrong.
func (c *Config) rules(path string) (p token.Provider, errs []error) {
	parse := func(key string, entries map[string]string) map[string]token.Scope {
		scopes := map[string]token.Scope{}
		for name, text := range entries {
			var err error
			if scopes[name], err = token.ParseScope(text); err != nil {
				errs = append(errs, &config.FieldError{Path: path + "." + key + "." + name, Got: fmt.Sprintf("%q", text), Rule: "a scope: " + err.Error()})
			}
		}
		return scopes
	}
	p = token.Provider{Issuer: c.Issuer, Audience: c.Audience, Subject: c.Subject, Groups: c.Groups,
		ByGroup: parse("scopes", c.Scopes), ByOAuthScope: parse("oauth_scopes", c.OAuthScopes),
		BySubject: parse("subjects", c.Subjects), ByEmail: parse("emails", c.Emails)}
	return p, errs
}

// Validate returns all that is wrong with the entry at a path of the configuration.
func (c *Config) Validate(path string) (errs []error) {
	bad := func(key, got, rule string) {
		errs = append(errs, &config.FieldError{Path: path + "." + key, Got: fmt.Sprintf("%q", got), Rule: rule})
	}
	if c.Issuer == "" {
		bad("issuer", "", "the issuer that its tokens name")
	}
	if c.Audience == "" {
		bad("audience", "", "as whom causeway is known there: else the tokens of all its programs would count")
	}
	if u, err := url.Parse(c.Keys); c.Keys == "" || err != nil || u.Scheme == "http" && config.CheckListen("", hostPort(u), false) != nil {
		bad("keys", c.Keys, "a file, or an https URL")
	}
	for entry := range c.Emails {
		if name, domain, _ := strings.Cut(entry, "@"); name == "" || domain == "" || strings.Contains(strings.TrimPrefix(entry, "*@"), "*") {
			bad("emails", entry, "an address, or *@DOMAIN")
		}
	}
	_, wrong := c.rules(path)
	return append(errs, wrong...)
}

func hostPort(u *url.URL) string {
	if u.Port() == "" {
		return u.Host + ":80"
	}
	return u.Host
}

// Set has the providers whose tokens are taken, by issuer.
type Set map[string]*Provider

// Provider checks the tokens of one identity provider.
type Provider struct {
	rules token.Provider // without keys
	keys  *providerKeys
}

// Open reads the keys that earlier runs have kept in dir.
func Open(cfg []Config, dir string, log *slog.Logger) (Set, error) {
	all := Set{}
	for i := range cfg {
		rules, errs := cfg[i].rules(fmt.Sprintf("tokens.issuers[%d]", i))
		if len(errs) > 0 {
			return nil, errors.Join(errs...)
		}
		all[rules.Issuer] = &Provider{rules, openProviderKeys(&cfg[i], dir, log)}
	}
	return all, nil
}

// Of gives the provider that a token says it is from.
func (all Set) Of(text string) (*Provider, bool) {
	if len(all) == 0 {
		return nil, false
	}
	p, ok := all[token.IssuerOf(text)]
	return p, ok
}

// Run keeps the keys of all providers up to date until ctx ends.
func (all Set) Run(ctx context.Context) error {
	var parts []lifecycle.Part
	for issuer, p := range all {
		parts = append(parts, lifecycle.Part{Name: "keys of " + issuer, Run: p.keys.Run})
	}
	return lifecycle.Run(ctx, parts...)
}

// Check reads a token of the provider. If no known key signed the token, Check waits up to
// [KeysWait] for the current keys. Errors are those of [token.Provider.Check], and
// [refusal.ErrUnavailable] if the node lacks the keys to decide.
func (p *Provider) Check(text, cluster string, now token.Clock) (token.Claims, error) {
	rules := p.rules
	rules.Keys, _ = p.keys.known()
	c, err := rules.Check(text, cluster, now)
	if !errors.Is(err, token.ErrUnknownKey) {
		return c, err
	}
	answered := p.keys.refresh()
	keys, current := p.keys.known()
	rules.Keys = keys
	c, err = rules.Check(text, cluster, now)
	switch {
	case !errors.Is(err, token.ErrUnknownKey), answered && current:
		return c, err
	case len(keys) == 0:
		return c, fmt.Errorf("this node has no keys of the identity provider %s, and cannot fetch them now: %w",
			rules.Issuer, refusal.ErrUnavailable)
	default:
		return c, fmt.Errorf("this node does not have the key of this token, and cannot fetch the keys of the identity provider %s now: %w",
			rules.Issuer, refusal.ErrUnavailable)
	}
}
