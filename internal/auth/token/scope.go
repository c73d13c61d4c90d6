package token

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/causeway-sync/causeway/internal/session"
)

// Right is what a token allows in a place. Each includes those before it.
type Right uint8

// The rights.
const (
	None Right = iota
	Read
	Write
	Erase
)

var rights = []string{"", "read", "write", "erase"}

// String is the word of the right in a scope.
func (r Right) String() string { return rights[r] }

// MaxWords bounds a scope.
const MaxWords = 64

// ErrScope says that a scope cannot be read.
var ErrScope = errors.New("scope cannot be read")

// Scope is what a token allows. The zero value allows nothing.
//
// Its text has words with spaces between them: read:, write: and erase:, each with SPACE or
// SPACE/SESSION, then ask:MODEL, status and admin. A space, a session or a model may end with *, for all names that
// begin so. Characters of a session's name beyond letters, digits and -._~:@ are written as in
// an address: %20.
//
// Only the end may be open, so that [Scope.Covers] is exact.
type Scope struct {
	places []place
	models []pattern // that may be called
	Status bool      // the state of the node, its clock and its counters
	Admin  bool      // everything, and the acts of administrators
}

type place struct {
	right   Right
	space   pattern
	inside  bool // session counts; else the place is the whole space
	session pattern
}

// pattern is a name, or the beginning of names.
type pattern struct {
	text string
	open bool
}

func (p pattern) matches(name string) bool {
	if p.open {
		return strings.HasPrefix(name, p.text)
	}
	return name == p.text
}

// matchesSession is [pattern.matches] for the name of a session. A long name also stands for its [session.ShortName].
func (p pattern) matchesSession(name string) bool {
	return p.matches(name) || !p.open && session.IsCalled(name, p.text)
}

// covers reports whether everything that q matches matches p.
func (p pattern) covers(q pattern) bool {
	if p.open {
		return strings.HasPrefix(q.text, p.text)
	}
	return p == q
}

// Everything but the acts of administrators.
func Everything() Scope {
	return Scope{Status: true, models: []pattern{{open: true}}, places: []place{{right: Erase, space: pattern{open: true}}}}
}

// ParseScope reads a scope. Errors are [ErrScope].
func ParseScope(scope string) (Scope, error) {
	var s Scope
	words := strings.Fields(scope)
	if len(words) > MaxWords {
		return s, fmt.Errorf("%d words, want at most %d: %w", len(words), MaxWords, ErrScope)
	}
	for _, word := range words {
		switch word {
		case "status":
			s.Status = true
			continue
		case "admin":
			s.Admin = true
			continue
		}
		if model, asks := strings.CutPrefix(word, "ask:"); asks {
			p := patternOf(model)
			if !text(model) || strings.Contains(p.text, "*") {
				return Scope{}, fmt.Errorf("%.80q: that is no model: %w", word, ErrScope)
			}
			if !slices.Contains(s.models, p) {
				s.models = append(s.models, p)
			}
			continue
		}
		p, err := parsePlace(word)
		if err != nil {
			return Scope{}, err
		}
		if !slices.Contains(s.places, p) {
			s.places = append(s.places, p)
		}
	}
	return s, nil
}

func parsePlace(word string) (place, error) {
	bad := func(why string) (place, error) {
		return place{}, fmt.Errorf("%.80q: %s: %w", word, why, ErrScope)
	}
	name, rest, found := strings.Cut(word, ":")
	right := slices.Index(rights, name)
	if !found || right <= 0 {
		return bad("want read:, write: or erase: with SPACE or SPACE/SESSION, ask:MODEL, status, or admin")
	}
	p := place{right: Right(right)}
	space, inner, inside := strings.Cut(rest, "/")
	p.space.text, p.space.open = strings.CutSuffix(space, "*")
	if !session.ValidName(p.space.text) && (p.space.text != "" || !p.space.open) {
		return bad("that is no space")
	}
	p.inside = inside
	if !inside {
		return p, nil
	}
	inner, p.session.open = strings.CutSuffix(inner, "*")
	var ok bool
	p.session.text, ok = unescaped(inner)
	if !ok || p.session.text == "" && !p.session.open {
		return bad("that is no session; characters other than letters, digits and -._~:@ are written like %20")
	}
	if p.session.text != "" && session.CheckSessionName(p.session.text) != nil && !p.session.open {
		return bad("that is no name of a session")
	}
	return p, nil
}

const hexDigits = "0123456789ABCDEF"

func plain(c byte) bool {
	return 'a' <= c && c <= 'z' || 'A' <= c && c <= 'Z' || '0' <= c && c <= '9' || strings.IndexByte("-._~:@", c) >= 0
}

// unescaped reads a name; ok is false if it was not written as [Escaped] does.
func unescaped(s string) (name string, ok bool) {
	b := make([]byte, 0, len(s))
	for i := 0; i < len(s); i++ {
		c := s[i]
		if c == '%' {
			if i+2 >= len(s) {
				return "", false
			}
			n, err := strconv.ParseUint(s[i+1:i+3], 16, 8)
			if err != nil {
				return "", false
			}
			c, i = byte(n), i+2
		} else if !plain(c) {
			return "", false
		}
		b = append(b, c)
	}
	return string(b), true
}

// Escaped is the name of a session as a scope has it.
func Escaped(name string) string {
	var b strings.Builder
	for i := range len(name) {
		if c := name[i]; plain(c) {
			b.WriteByte(c)
		} else {
			b.Write([]byte{'%', hexDigits[c>>4], hexDigits[c&15]})
		}
	}
	return b.String()
}

// String is the scope as [ParseScope] reads it.
func (s Scope) String() string {
	var words []string
	for _, p := range s.places {
		word := p.right.String() + ":" + p.space.text
		if p.space.open {
			word += "*"
		}
		if p.inside {
			word += "/" + Escaped(p.session.text)
		}
		if p.inside && p.session.open {
			word += "*"
		}
		words = append(words, word)
	}
	for _, p := range s.models {
		word := "ask:" + p.text
		if p.open {
			word += "*"
		}
		words = append(words, word)
	}
	if s.Status {
		words = append(words, "status")
	}
	if s.Admin {
		words = append(words, "admin")
	}
	return strings.Join(words, " ")
}

// Allows reports whether a right is given in a session, by its client's name, or in the whole
// space for session "".
func (s Scope) Allows(r Right, space, name string) bool {
	return s.Admin || slices.ContainsFunc(s.places, func(p place) bool {
		return p.right >= r && p.space.matches(space) && (!p.inside || name != "" && p.session.matchesSession(name))
	})
}

// Names is [Scope.Allows] for a session whose name begins with a reserved prefix. A place for some sessions of a space
// counts only if it spells out the prefix.
func (s Scope) Names(r Right, space, name, prefix string) bool {
	return s.Admin || slices.ContainsFunc(s.places, func(p place) bool {
		return p.right >= r && p.space.matches(space) &&
			(!p.inside || p.session.matchesSession(name) && strings.HasPrefix(p.session.text, prefix))
	})
}

// Prefix returns the first prefix of session names for which the right is given in a space, or "".
func (s Scope) Prefix(r Right, space string) string {
	for _, p := range s.places {
		if p.right >= r && p.space.matches(space) && p.session.open {
			return p.session.text
		}
	}
	return ""
}

// Enters reports whether the right is given somewhere in the space.
func (s Scope) Enters(r Right, space string) bool {
	return s.Admin || slices.ContainsFunc(s.places, func(p place) bool { return p.right >= r && p.space.matches(space) })
}

// AllowsSomeSpace reports whether the right is given in at least one whole space.
func (s Scope) AllowsSomeSpace(r Right) bool {
	return s.Admin || slices.ContainsFunc(s.places, func(p place) bool { return p.right >= r && !p.inside })
}

// MayAsk reports whether a model may be called.
func (s Scope) MayAsk(model string) bool {
	return s.Admin || slices.ContainsFunc(s.models, func(p pattern) bool { return p.matches(model) })
}

// MayStatus reports whether the node's state may be seen.
func (s Scope) MayStatus() bool { return s.Status || s.Admin }

// Covers reports whether s allows everything that narrower does. Several places of s are not
// taken together.
func (s Scope) Covers(narrower Scope) bool {
	if s.Admin {
		return true
	}
	if narrower.Admin || narrower.Status && !s.Status {
		return false
	}
	for _, want := range narrower.models {
		if !slices.ContainsFunc(s.models, func(have pattern) bool { return have.covers(want) }) {
			return false
		}
	}
	for _, want := range narrower.places {
		if !slices.ContainsFunc(s.places, func(have place) bool { return have.covers(want) }) {
			return false
		}
	}
	return true
}

func (p place) covers(q place) bool {
	return p.right >= q.right && p.space.covers(q.space) && (!p.inside || q.inside && p.session.covers(q.session))
}

// IsEmpty reports whether nothing is allowed.
func (s Scope) IsEmpty() bool {
	return len(s.places) == 0 && len(s.models) == 0 && !s.Status && !s.Admin
}
