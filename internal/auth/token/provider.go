package token

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"
)

// MaxProviderBytes bounds a token of an identity provider. One with 200 group ids of Entra has
// about 12 KiB. The bound leaves 8 KiB of a request's header for the other fields.
const MaxProviderBytes = 24 << 10

// ProviderLeeway is how long before its nbf a provider's token is accepted. Most providers set nbf to the moment
// of the login, so a node whose clock is a little behind would refuse each new token. The expiry has no leeway.
const ProviderLeeway = time.Minute

// Provider is a company's identity provider (OpenID Connect) whose tokens count as ours.
type Provider struct {
	Issuer        string        // as its tokens name it
	Audiences     []string      // as whom we are known there; a token must name one of them
	AudienceClaim string        // the claim that names the audience: aud, azp or client_id; empty: aud
	Subject       string        // name or dotted path of the claim that says who it is, such as email; empty: sub
	Groups        string        // name or dotted path of the claim with the groups of a person; empty: groups
	VerifiedClaim string        // name or dotted path of a claim that counts like email_verified; empty: none
	TrustEmails   bool          // an address counts as verified unless the token denies that
	MaxExchange   time.Duration // see [Claims.MaxExchange]
	Keys          []ProviderKey

	// A token has the rights of all entries that match it.
	ByGroup      map[string]Scope
	ByOAuthScope map[string]Scope // by a word in the claim scope or scp
	BySubject    map[string]Scope
	ByEmail      map[string]Scope // by verified address, or *@DOMAIN
}

// Unverified is what a token says before anybody has checked its signature. It only serves to choose the provider.
type Unverified struct{ said members }

// Peek reads a token without checking it. Text that is no token says nothing.
func Peek(text string) Unverified {
	if len(text) > MaxProviderBytes {
		return Unverified{}
	}
	_, said, _, err := split(text)
	if err != nil {
		return Unverified{}
	}
	return Unverified{said}
}

// Issuer gives the claim iss. It is empty for the tokens that nodes make.
func (u Unverified) Issuer() string { return u.said.word("iss") }

// IsFor reports whether the token names the issuer of p, and one of its audiences.
func (u Unverified) IsFor(p *Provider) bool {
	return u.Issuer() == p.Issuer && u.said.isFor(cmp.Or(p.AudienceClaim, "aud"), p.Audiences...)
}

// WrongIssuer is the [ErrInvalid] for a token whose issuer is not configured.
func (u Unverified) WrongIssuer() error {
	return invalid("iss is %.200q, and no entry of tokens.issuers has exactly that issuer", u.Issuer())
}

// WrongAudience is the [ErrInvalid] for a token of a configured issuer that is for none of its audiences.
func (u Unverified) WrongAudience() error {
	found := []string{"aud is " + u.said.shown("aud")}
	for _, claim := range []string{"azp", "client_id"} {
		if u.said[claim] != nil {
			found = append(found, claim+" is "+u.said.shown(claim))
		}
	}
	return invalid("%s, and no entry of tokens.issuers for this issuer has a matching audience and audience_claim", strings.Join(found, ", "))
}

// Check reads a token of the provider. Errors are [ErrInvalid] and [ErrExpired]; an
// [ErrUnknownKey] may pass when the provider's keys were fetched again.
func (p *Provider) Check(text, cluster string, now Clock) (Claims, error) {
	said, err := p.verify(text)
	if err != nil {
		return Claims{}, err
	}
	said = said.withoutNulls()
	if u := (Unverified{said}); u.Issuer() != p.Issuer {
		return Claims{}, u.WrongIssuer()
	} else if !u.IsFor(p) {
		return Claims{}, u.WrongAudience()
	}
	c := Claims{Cluster: cluster, Provider: p.Issuer, MaxExchange: p.MaxExchange}
	name := cmp.Or(p.Subject, "sub")
	subject := said.find(name)
	if len(subject) == 0 {
		return Claims{}, invalid("the claim %s is missing, which tokens.issuers has as the subject", name)
	}
	if err := subject.into(name, &c.Subject); err != nil {
		return Claims{}, err
	}
	verified, denied := p.verifiedEmail(said)
	if name == "email" && denied {
		return Claims{}, invalid("the provider has not verified the address %.60q", c.Subject)
	}
	if c.Scope, err = p.rights(said, c.Subject, verified); err != nil {
		return Claims{}, err
	}
	if c.Issued, err = said.date("iat"); err == nil {
		c.Expires, err = said.date("exp")
	}
	if err == nil {
		err = c.Validate()
	}
	if err != nil {
		return Claims{}, err
	}
	return c, said.dated(&c, now, ProviderLeeway)
}

// verifiedEmail reports whether the token's address counts as verified, and whether the token says that it is not.
func (p *Provider) verifiedEmail(said members) (verified, denied bool) {
	verified, denied = said.says("email_verified", "true"), said.says("email_verified", "false")
	if name := p.VerifiedClaim; name != "" { // Entra writes xms_edov as true or as "1"
		other := said.find(name)
		verified = verified || other.says(name, "true") || other.says(name, "1")
		denied = denied || other.says(name, "false") || other.says(name, "0")
	}
	return (verified || p.TrustEmails) && !denied, denied
}

// rights gives what the entries that match a token allow together.
func (p *Provider) rights(said members, subject string, verified bool) (Scope, error) {
	groups, err := p.groups(said)
	if err != nil {
		return Scope{}, err
	}
	all := Scope{}.granted(p.ByGroup, func(group string) bool { return slices.Contains(groups, group) })
	if len(p.ByOAuthScope) > 0 {
		for _, name := range []string{"scope", "scp"} {
			list, err := said.list(name)
			if err != nil {
				return Scope{}, err
			}
			words := strings.Fields(strings.Join(list, " "))
			all = all.granted(p.ByOAuthScope, func(word string) bool { return slices.Contains(words, word) })
		}
	}
	// At some providers a person can enter any address, so only a verified one gives rights.
	if p.Subject != "email" || verified {
		all = all.with(p.BySubject[subject])
	}
	if len(p.ByEmail) > 0 && verified {
		address := ""
		if err := said.into("email", &address); err != nil {
			return Scope{}, err
		}
		all = all.granted(p.ByEmail, func(entry string) bool { return matchesEmail(entry, address) })
	}
	return all, nil
}

// groups gives the groups that a token names. It refuses a token from which Entra has left out
// the groups because there are too many: the person would lack rights without being told why.
func (p *Provider) groups(said members) ([]string, error) {
	if len(p.ByGroup) == 0 {
		return nil, nil
	}
	name := cmp.Or(p.Groups, "groups")
	found := said.find(name)
	elsewhere := len(said.find("_claim_names."+name)) > 0 || name == "groups" && said.says("hasgroups", "true")
	if len(found) == 0 && elsewhere {
		return nil, invalid("the provider left the claim %s out, as Entra does for a person in too many groups (group overage); "+
			"have it send only the groups that are assigned to the application, or use app roles", name)
	}
	var roles members
	if roles.UnmarshalJSON(found[name]) != nil {
		return found.list(name)
	}
	// Zitadel sends an object, which has for each role the organizations that grant it.
	var granted []string
	for _, role := range slices.Sorted(maps.Keys(roles.withoutNulls())) {
		var by members
		isObject := by.UnmarshalJSON(roles[role]) == nil
		switch {
		case len(by) > 0, roles.says(role, "true"):
			granted = append(granted, role)
		case !isObject && !roles.says(role, "false"):
			return nil, invalid("%s is %s, want a list of groups; groups in tokens.issuers may be a path with dots", name, found.shown(name))
		}
	}
	return granted, nil
}

// withoutNulls gives the members that have a value. Some providers write null for a claim that a person lacks.
func (m members) withoutNulls() members {
	kept := maps.Clone(m)
	maps.DeleteFunc(kept, func(_ string, raw json.RawMessage) bool { return string(raw) == "null" })
	return kept
}

// matchesEmail reports whether an entry, ADDRESS or *@DOMAIN, names the address. Only the case of
// ASCII letters is ignored: Unicode folding would make different addresses equal.
func matchesEmail(entry, address string) bool {
	lower := func(r rune) rune {
		if 'A' <= r && r <= 'Z' {
			return r - 'A' + 'a'
		}
		return r
	}
	entry, address = strings.Map(lower, entry), strings.Map(lower, address)
	if domain, all := strings.CutPrefix(entry, "*@"); all {
		return strings.HasSuffix(address, "@"+domain)
	}
	return entry == address
}

// find gives the member at a dotted path, under the path as its name; nothing if there is none.
// Names may contain dots themselves, as the URLs that Auth0 uses for claims do.
func (m members) find(path string) members {
	if raw, there := m[path]; there {
		return members{path: raw}
	}
	for i := range len(path) {
		var inner members
		if path[i] != '.' || inner.UnmarshalJSON(m[path[:i]]) != nil {
			continue
		}
		if raw, there := inner.withoutNulls().find(path[i+1:])[path[i+1:]]; there {
			return members{path: raw}
		}
	}
	return nil
}

// list decodes a member that is a list of strings or one string, if it is there.
func (m members) list(name string) ([]string, error) {
	one, many := "", []string(nil)
	if m[name] != nil && m.into(name, &one) == nil {
		return []string{one}, nil
	}
	err := m.into(name, &many)
	return many, err
}

// says reports whether a member is a word such as true. Some providers write it as a string.
func (m members) says(name, word string) bool {
	return string(m[name]) == word || m.word(name) == word
}

// granted gives s with the rights of the entries whose names match.
func (s Scope) granted(entries map[string]Scope, matches func(name string) bool) Scope {
	for _, name := range slices.Sorted(maps.Keys(entries)) {
		if matches(name) {
			s = s.with(entries[name])
		}
	}
	return s
}

// with gives what either allows.
func (s Scope) with(other Scope) Scope {
	both := Scope{places: slices.Clone(s.places), Status: s.Status || other.Status, Admin: s.Admin || other.Admin}
	for _, p := range slices.Concat(s.models, other.models) {
		if !slices.Contains(both.models, p) {
			both.models = append(both.models, p)
		}
	}
	for _, p := range other.places {
		if !slices.Contains(both.places, p) {
			both.places = append(both.places, p)
		}
	}
	return both
}

// Exchanged gives the claims of our token that takes the place of a provider's. It lives for life,
// or for c.MaxExchange if that is shorter.
func (c *Claims) Exchanged(now time.Time, life time.Duration) (Claims, error) {
	if c.Provider == "" {
		return Claims{}, fmt.Errorf("only tokens of an identity provider are exchanged: %w", ErrMore)
	}
	if c.MaxExchange <= 0 {
		return Claims{}, fmt.Errorf("this node does not exchange this token of %s (max_exchange is never): %w", c.Provider, ErrMore)
	}
	if words := len(strings.Fields(c.Scope.String())); words > MaxWords {
		return Claims{}, fmt.Errorf("your rights have %d words, a token of the cluster at most %d: %w", words, MaxWords, ErrMore)
	}
	own := *c
	own.Lineage = c.ChildLineage()
	own.Provider, own.MaxExchange, own.Issued = "", 0, now.Truncate(time.Second)
	own.Expires = own.Issued.Add(min(life, c.MaxExchange))
	return own, nil
}

// MaxExchanged is the default of [Claims.MaxExchange], and the most that can be configured.
const MaxExchanged = 30 * 24 * time.Hour
