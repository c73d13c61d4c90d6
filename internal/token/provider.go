package token

import (
	"crypto"
	"crypto/ecdsa"
	"crypto/ed25519"
	"crypto/elliptic"
	"crypto/rsa"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"maps"
	"math/big"
	"slices"
	"strings"
	"time"
)

// Provider is a company's identity provider (OpenID Connect) whose tokens count as ours.
type Provider struct {
	Issuer   string // as its tokens name it
	Audience string // as whom we are known there
	Subject  string // the claim that says who it is, such as email; empty: sub
	Groups   string // the claim with the groups of a person; empty: groups
	Scopes   map[string]Scope
	Keys     []crypto.PublicKey
}

// IssuerOf gives who a token says that it is from. Nobody has checked that.
func IssuerOf(text string) string {
	parts := strings.Split(text, ".")
	if len(text) > MaxBytes || len(parts) != 3 {
		return ""
	}
	b, err := base64.RawURLEncoding.DecodeString(parts[1])
	if err != nil {
		return ""
	}
	var said members
	issuer := ""
	if said.UnmarshalJSON(b) != nil || said.into("iss", &issuer) != nil {
		return ""
	}
	return issuer
}

// Check reads a token of the provider. Its scope is that of all groups of the person.
func (p *Provider) Check(text, cluster string, now Clock) (Claims, error) {
	said, err := verify(text, p.Keys)
	if err != nil {
		return Claims{}, err
	}
	issuer := ""
	if err := said.into("iss", &issuer); err != nil || issuer != p.Issuer {
		return Claims{}, invalid("iss is %.60q, want %q", issuer, p.Issuer)
	}
	if err := said.audience(p.Audience); err != nil {
		return Claims{}, err
	}
	c := Claims{Cluster: cluster, Provider: issuer}
	name, groups := p.Subject, p.Groups
	if name == "" {
		name = "sub"
	}
	if groups == "" {
		groups = "groups"
	}
	if err := said.into(name, &c.Subject); err != nil {
		return Claims{}, err
	}
	if name == "email" && string(said["email_verified"]) == "false" {
		return Claims{}, invalid("the provider has not verified the address %.60q", c.Subject)
	}
	var of []string
	if said[groups] != nil {
		if err := said.into(groups, &of); err != nil {
			return Claims{}, err
		}
	}
	for _, group := range slices.Sorted(maps.Keys(p.Scopes)) {
		if slices.Contains(of, group) {
			c.Scope = c.Scope.with(p.Scopes[group])
		}
	}
	if c.Issued, err = said.date("iat"); err == nil {
		c.Expires, err = said.date("exp")
	}
	if err == nil {
		err = c.check()
	}
	if err != nil {
		return Claims{}, err
	}
	return c, said.dated(&c, now)
}

// with gives what either allows.
func (s Scope) with(other Scope) Scope {
	return Scope{places: append(slices.Clone(s.places), other.places...), Status: s.Status || other.Status, Admin: s.Admin || other.Admin}
}

// Exchanged gives the claims of our token that takes the place of a provider's, and lives so long.
func (c *Claims) Exchanged(now time.Time, life time.Duration) (Claims, error) {
	if c.Provider == "" {
		return Claims{}, fmt.Errorf("only tokens of an identity provider are exchanged: %w", ErrMore)
	}
	own := *c
	own.Lineage = c.ChildLineage()
	own.Provider, own.Issued, own.Expires = "", now.Truncate(time.Second), now.Truncate(time.Second).Add(min(life, MaxExchanged))
	return own, nil
}

// MaxExchanged is how long a token lives that was made for one of a provider.
const MaxExchanged = 30 * 24 * time.Hour

// maxKeys bounds the keys of a provider.
const maxKeys = 64

// ParseKeys reads the public keys of a provider, a JWK Set (RFC 7517). Keys that are none for
// signatures of a kind that is taken are left out; it is an error if none is left.
func ParseKeys(text []byte) ([]crypto.PublicKey, error) {
	var set struct {
		Keys []struct{ Kty, Use, Crv, X, Y, N, E string }
	}
	if err := json.Unmarshal(text, &set); err != nil {
		return nil, fmt.Errorf("keys of an identity provider: %w", err)
	}
	var keys []crypto.PublicKey
	for _, k := range set.Keys[:min(len(set.Keys), maxKeys)] {
		var key crypto.PublicKey
		x, y, n, e := number(k.X), number(k.Y), number(k.N), number(k.E)
		switch {
		case k.Use != "" && k.Use != "sig":
			continue
		case k.Kty == "EC" && k.Crv == "P-256" && len(x) == 32 && len(y) == 32:
			point, err := ecdsa.ParseUncompressedPublicKey(elliptic.P256(), slices.Concat([]byte{4}, x, y))
			if err != nil {
				continue
			}
			key = point
		case k.Kty == "OKP" && k.Crv == "Ed25519" && len(x) == ed25519.PublicKeySize:
			key = ed25519.PublicKey(x)
		case k.Kty == "RSA" && len(n) <= 1024 && 0 < len(e) && len(e) <= 4:
			key = &rsa.PublicKey{N: new(big.Int).SetBytes(n), E: int(new(big.Int).SetBytes(e).Int64())}
		default:
			continue
		}
		if _, err := algorithm(key); err == nil {
			keys = append(keys, key)
		}
	}
	if len(keys) == 0 {
		return nil, fmt.Errorf("keys of an identity provider: none of %d is for signatures by ES256, RS256 or EdDSA", len(set.Keys))
	}
	return keys, nil
}

// number reads base64url; nil if it is none.
func number(s string) []byte {
	b, err := base64.RawURLEncoding.DecodeString(s)
	if err != nil {
		return nil
	}
	return b
}
