package token

import (
	"cmp"
	"encoding/base64"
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

// Provider is a company's identity provider (OpenID Connect) whose tokens count as ours.
type Provider struct {
	Issuer   string // as its tokens name it
	Audience string // as whom we are known there
	Subject  string // name or dotted path of the claim that says who it is, such as email; empty: sub
	Groups   string // name or dotted path of the claim with the groups of a person; empty: groups
	Keys     []ProviderKey

	// A token has the rights of all entries that match it.
	ByGroup      map[string]Scope
	ByOAuthScope map[string]Scope // by a word in the claim scope or scp
	BySubject    map[string]Scope
	ByEmail      map[string]Scope // by verified address, or *@DOMAIN
}

// IssuerOf gives who a token says that it is from. Nobody has checked that.
func IssuerOf(text string) string {
	if len(text) > MaxProviderBytes || strings.Count(text, ".") != 2 {
		return ""
	}
	b, err := base64.RawURLEncoding.DecodeString(strings.Split(text, ".")[1])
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

// Check reads a token of the provider. Errors are [ErrInvalid] and [ErrExpired]; an
// [ErrUnknownKey] may pass when the provider's keys were fetched again.
func (p *Provider) Check(text, cluster string, now Clock) (Claims, error) {
	said, err := p.verify(text)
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
	name := cmp.Or(p.Subject, "sub")
	if err := said.find(name).into(name, &c.Subject); err != nil {
		return Claims{}, err
	}
	if name == "email" && said.says("email_verified", "false") {
		return Claims{}, invalid("the provider has not verified the address %.60q", c.Subject)
	}
	if c.Scope, err = p.rights(said, c.Subject); err != nil {
		return Claims{}, err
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

// rights gives what the entries that match a token allow together.
func (p *Provider) rights(said members, subject string) (Scope, error) {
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
	verified := said.says("email_verified", "true")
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
	name := cmp.Or(p.Groups, "groups")
	found := said.find(name)
	elsewhere := len(said.find("_claim_names."+name)) > 0 || name == "groups" && said.says("hasgroups", "true")
	if len(found) == 0 && elsewhere && len(p.ByGroup) > 0 {
		return nil, invalid("the provider left the claim %s out, as Entra does for a person in too many groups (group overage); "+
			"have it send only the groups that are assigned to the application, or use app roles", name)
	}
	return found.list(name)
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
		if raw, there := inner.find(path[i+1:])[path[i+1:]]; there {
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

// says reports whether a member is the word true or false. Some providers write it as a string.
func (m members) says(name, word string) bool {
	text := ""
	return string(m[name]) == word || json.Unmarshal(m[name], &text) == nil && text == word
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
	for _, p := range other.places {
		if !slices.Contains(both.places, p) {
			both.places = append(both.places, p)
		}
	}
	return both
}

// Exchanged gives the claims of our token that takes the place of a provider's, and lives so long.
func (c *Claims) Exchanged(now time.Time, life time.Duration) (Claims, error) {
	if c.Provider == "" {
		return Claims{}, fmt.Errorf("only tokens of an identity provider are exchanged: %w", ErrMore)
	}
	if words := len(strings.Fields(c.Scope.String())); words > MaxWords {
		return Claims{}, fmt.Errorf("your rights have %d words, a token of the cluster at most %d: %w", words, MaxWords, ErrMore)
	}
	own := *c
	own.Lineage = c.ChildLineage()
	own.Provider, own.Issued, own.Expires = "", now.Truncate(time.Second), now.Truncate(time.Second).Add(min(life, MaxExchanged))
	return own, nil
}

// MaxExchanged is how long a token lives that was made for one of a provider.
const MaxExchanged = 30 * 24 * time.Hour
