package token

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/causeway-sync/causeway/internal/region"
	"github.com/causeway-sync/causeway/internal/session"
)

// Bounds of tokens.
const (
	MaxBytes = 8 << 10
	MaxLife  = 90 * 24 * time.Hour
	maxList  = 64 // roles and names of actors
	maxID    = 128
)

// Claims are what a token says.
type Claims struct {
	ID      string // by which the token can be revoked
	Subject string // who it is: the actor of what is written with it
	Scope   Scope
	Say     []string // roles that messages may have; nil: all
	Actors  []string // other names under which may be written; a trailing * stands for any end
	Cluster string   // for which it holds
	Issued  time.Time
	Expires time.Time
	// Order places the token among the revocations of its subject; see [Revocation]. 0: its date does that.
	Order int64
	// Provider is the identity provider that made the token; empty: a node of the cluster.
	Provider string
	// MaxExchange is the longest life of a token that is given in exchange for this one; 0: none is given.
	MaxExchange time.Duration
	// Lineage has the tokens from which this one was made, the oldest first. It ends with any of them that is revoked.
	Lineage []Ancestor
	// Outsider is set if the node that has checked the token holds pinned spaces for which the token does not count.
	Outsider *Outsider
}

// Outsider says which region has made a token, and which spaces are pinned against that region.
type Outsider struct {
	Region string
	Map    *region.Map
}

// Bars returns [ErrMore] for a space that is pinned to other regions. The empty name stands for the whole node. o may be nil.
func (o *Outsider) Bars(space string) error {
	switch {
	case o == nil:
		return nil
	case space == "":
		return fmt.Errorf("this node has pinned spaces, and the token was made in region %s; use one of this region: %w", o.Region, ErrMore)
	case !o.Map.Entitles(o.Region, space):
		return fmt.Errorf("the space is pinned, and the token was made in region %s: %w", o.Region, ErrMore)
	}
	return nil
}

// BarsSame reports whether two checks of a token have barred the same spaces. Either may be nil.
func (o *Outsider) BarsSame(other *Outsider) bool {
	if o == nil || other == nil {
		return o == other
	}
	return o.Map == other.Map || !slices.ContainsFunc(slices.Concat(o.Map.Rules, other.Map.Rules), func(r region.Rule) bool {
		return o.Map.Entitles(o.Region, r.Pattern) != other.Map.Entitles(other.Region, r.Pattern)
	})
}

// Errors of checks, wrapped with what was found.
var (
	ErrNeeded  = errors.New("token is needed")
	ErrInvalid = errors.New("token is not valid")
	ErrExpired = errors.New("token has expired")
	ErrRevoked = errors.New("token was revoked")
	ErrMore    = errors.New("token does not allow it") // also of a new token that would allow more than yours
	ErrRole    = errors.New("token does not allow the role")
	ErrActor   = errors.New("token does not allow the name")
)

func invalid(format string, args ...any) error {
	return fmt.Errorf(format+": %w", append(args, ErrInvalid)...)
}

// Anybody gives the claims of a client without a token where none is needed.
func Anybody() *Claims { return &Claims{Scope: Everything(), Actors: []string{"*"}} }

// MaySay reports whether messages may have the role.
func (c *Claims) MaySay(role string) bool { return c.Say == nil || slices.Contains(c.Say, role) }

// MayBe reports whether may be written under the name.
func (c *Claims) MayBe(name string) bool {
	return name == c.Subject || slices.ContainsFunc(c.Actors, func(a string) bool { return patternOf(a).matches(name) })
}

func patternOf(s string) pattern {
	text, open := strings.CutSuffix(s, "*")
	return pattern{text, open}
}

// Validate says what is wrong with claims whoever signed them.
func (c *Claims) Validate() error {
	switch {
	case !text(c.Subject):
		return invalid("sub is %.60q, want 1 to %d bytes of text without control characters", c.Subject, session.MaxActorBytes)
	case c.Issued.IsZero():
		return invalid("iat is missing")
	case c.Expires.IsZero():
		return invalid("exp is missing")
	case !c.Expires.After(c.Issued):
		return invalid("exp is not after iat")
	case c.Expires.Sub(c.Issued) > MaxLife:
		return invalid("it lives for %v, want at most %v", c.Expires.Sub(c.Issued), MaxLife)
	case len(c.ID) > maxID:
		return invalid("jti is longer than %d bytes", maxID)
	case len(c.Say) > maxList || len(c.Actors) > maxList:
		return invalid("say and actors may have %d members", maxList)
	}
	for _, name := range c.Actors {
		if !text(name) {
			return invalid("actors has %.60q", name)
		}
	}
	for _, role := range c.Say {
		if role == "" || len(role) > session.MaxRoleBytes {
			return invalid("say has %.60q", role)
		}
	}
	return checkLineage(c.Lineage)
}

// Narrower says whether the owner of c may make a token with the claims of want: these must
// not allow more in scope, roles and names, nor live longer. Errors are [ErrMore].
func (c *Claims) Narrower(want *Claims) error {
	more := func(format string, args ...any) error {
		return fmt.Errorf(format+": %w", append(args, ErrMore)...)
	}
	switch {
	case c.Outsider != nil: // the new token would count as one of this region
		return c.Outsider.Bars("")
	case c.Scope.Admin:
		return nil
	case !c.Scope.Covers(want.Scope):
		return more("scope is %q, yours is %q", want.Scope, c.Scope)
	case want.Expires.After(c.Expires):
		return more("it would live until %s, yours until %s", want.Expires.Format(time.RFC3339), c.Expires.Format(time.RFC3339))
	case c.Say != nil && want.Say == nil:
		return more("all roles, yours are %s", strings.Join(c.Say, ", "))
	case !c.MayBe(want.Subject):
		return more("subject is %.60q, want %.60q or one of actors", want.Subject, c.Subject)
	}
	for _, role := range want.Say {
		if !c.MaySay(role) {
			return more("role %.60q, yours are %s", role, strings.Join(c.Say, ", "))
		}
	}
	names := []pattern{{text: c.Subject}}
	for _, name := range c.Actors {
		names = append(names, patternOf(name))
	}
	for _, name := range want.Actors {
		if !slices.ContainsFunc(names, func(have pattern) bool { return have.covers(patternOf(name)) }) {
			return more("%.60q in actors", name)
		}
	}
	return nil
}

// text reports whether s can be the name of somebody who writes.
func text(s string) bool {
	return s != "" && len(s) <= session.MaxActorBytes && utf8.ValidString(s) && !strings.ContainsFunc(s, unicode.IsControl)
}
