// Package provider checks the tokens of identity providers (OpenID Connect). It fetches their public keys, and keeps a
// copy on the disk so that a node which starts without a network still takes their tokens.
package provider

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"

	"github.com/causeway-sync/causeway/internal/auth/token"
	"github.com/causeway-sync/causeway/internal/refusal"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
)

// Set has the entries of the configuration, in their order. Several may have the same issuer.
type Set []*Provider

// Provider checks the tokens of one entry.
type Provider struct {
	rules token.Provider // without keys
	keys  *providerKeys  // shared by the entries with the same issuer and source of keys
}

// Open reads the keys that earlier runs have kept in dir.
func Open(cfg []Config, dir string, log *slog.Logger) (Set, error) {
	WarnOfRepeats(cfg, log)
	var all Set
	keys := map[[2]string]*providerKeys{}
	for i := range cfg {
		rules, errs := cfg[i].rules(fmt.Sprintf("tokens.issuers[%d]", i))
		if len(errs) > 0 {
			return nil, errors.Join(errs...)
		}
		source := [2]string{cfg[i].Issuer, cfg[i].Keys}
		if keys[source] == nil {
			keys[source] = openProviderKeys(&cfg[i], dir, log)
		}
		all = append(all, &Provider{rules, keys[source]})
	}
	return all, nil
}

// Check reads a token with the last entry that has the token's issuer and audience. Errors are those of
// [Provider.Check]. A token whose issuer no entry has goes to checkOwn, which reads the tokens of the cluster.
func (all Set) Check(text, cluster string, now token.Clock, checkOwn func() (token.Claims, error)) (token.Claims, error) {
	said := token.Peek(text)
	for _, p := range slices.Backward(all) {
		if said.IsFor(&p.rules) {
			return p.Check(text, cluster, now)
		}
	}
	issuer := said.Issuer()
	if slices.ContainsFunc(all, func(p *Provider) bool { return p.rules.Issuer == issuer }) {
		return token.Claims{}, said.WrongAudience()
	}
	c, err := checkOwn()
	if issuer != "" && errors.Is(err, token.ErrInvalid) {
		return token.Claims{}, said.WrongIssuer()
	}
	return c, err
}

// Run keeps the keys of all providers up to date until ctx ends.
func (all Set) Run(ctx context.Context) error {
	var parts []lifecycle.Part
	started := map[*providerKeys]bool{}
	for _, p := range all {
		if !started[p.keys] {
			started[p.keys] = true
			parts = append(parts, lifecycle.Part{Name: "keys of " + p.rules.Issuer, Run: p.keys.Run})
		}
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

// KeyChanges returns a number that grows whenever the keys of a provider change.
func (all Set) KeyChanges() (changes uint64) {
	for _, p := range all {
		changes += p.keys.changes.Load()
	}
	return changes
}
