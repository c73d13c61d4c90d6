package search

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode"
)

// Limits of a query.
const (
	MaxTerms      = 64
	MaxQueryBytes = 2048
	MaxRoles      = 16
	MaxAround     = 5
	MaxHits       = 100
	defaultHits   = 20
)

// Values of [Query].Match and [Query].Order.
const (
	MatchAll    = "all"
	MatchAny    = "any"
	ByRecent    = "recent"
	ByRelevance = "relevance"
)

// Query is a search as a client asks for it.
type Query struct {
	Query   string    `json:"query" doc:"up to 64 terms, each found also within a word; double quotes make a phrase"`
	Match   string    `json:"match,omitempty" enum:"all,any" doc:"all (default): each term occurs somewhere in the session; any: one is enough"`
	Order   string    `json:"order,omitempty" enum:"recent,relevance" doc:"recent (default): by the session's last activity, then by time; relevance: by score, in one page"`
	Label   string    `json:"label,omitempty" doc:"only sessions with this key=value"`
	Session string    `json:"session,omitempty" doc:"only this session"`
	Roles   []string  `json:"roles,omitempty" maxItems:"16" doc:"only messages with one of these roles"`
	From    time.Time `json:"from,omitzero" doc:"only messages of this time or later"`
	Until   time.Time `json:"until,omitzero" doc:"only messages of this time or earlier"`
	Around  int       `json:"around,omitempty" minimum:"0" maximum:"5" doc:"neighbouring messages on each side of a hit"`
	Limit   int       `json:"limit,omitempty" minimum:"0" maximum:"100" doc:"hits; 20 if absent or 0"`
	After   string    `json:"after,omitempty" doc:"next of the answer before"`

	ExceptRoles []string `json:"except_roles,omitempty" maxItems:"16" doc:"no messages with one of these roles"`

	// Words stand in place of Query, for the list of sessions. They have no syntax, and must all be in one message.
	Words []string `json:"-"`
	// Readable reports whether the client may read a session; nil allows all.
	Readable func(session string) bool `json:"-"`
}

// QueryError refuses a field of a query. It never quotes the field, because errors are logged.
type QueryError struct {
	Field, Want string
	Limit       int // that was exceeded, or 0
}

func (e *QueryError) Error() string { return fmt.Sprintf("%s: want %s", e.Field, e.Want) }

func atMost(field string, limit int, what string) error {
	return &QueryError{field, fmt.Sprintf("at most %d %s", limit, what), limit}
}

// Check returns a *[QueryError] for a query that cannot be run.
func (q *Query) Check() error {
	key, _, isLabel := strings.Cut(q.Label, "=")
	switch {
	case len(q.Query) > MaxQueryBytes:
		return atMost("query", MaxQueryBytes, "bytes")
	case len(q.split()) > MaxTerms:
		return atMost("query", MaxTerms, "terms")
	case len(q.terms()) == 0:
		return &QueryError{Field: "query", Want: "a word or a phrase"}
	case !slices.Contains([]string{"", MatchAll, MatchAny}, q.Match):
		return &QueryError{Field: "match", Want: "all or any"}
	case !slices.Contains([]string{"", ByRecent, ByRelevance}, q.Order):
		return &QueryError{Field: "order", Want: "recent or relevance"}
	case q.Label != "" && (!isLabel || key == ""):
		return &QueryError{Field: "label", Want: "key=value"}
	case len(q.Roles) > MaxRoles:
		return atMost("roles", MaxRoles, "roles")
	case len(q.ExceptRoles) > MaxRoles:
		return atMost("except_roles", MaxRoles, "roles")
	case q.Around < 0 || q.Around > MaxAround:
		return atMost("around", MaxAround, "messages, and 0 or more")
	case q.Limit < 0 || q.Limit > MaxHits:
		return atMost("limit", MaxHits, "hits, and 0 or more")
	case q.After != "" && q.Order == ByRelevance:
		return &QueryError{Field: "after", Want: "none, because the order relevance has one page"}
	}
	return nil
}

// word is a term as it was written.
type word struct {
	text   string
	phrase bool
}

// split returns the words and phrases of the query. A quote that is not closed ends with the query.
func (q *Query) split() (words []word) {
	for _, text := range q.Words {
		words = append(words, word{text, true})
	}
	for i, part := range strings.Split(q.Query, `"`) {
		if i%2 == 1 {
			words = append(words, word{part, true})
			continue
		}
		for text := range strings.FieldsSeq(part) {
			words = append(words, word{text, false})
		}
	}
	return words
}

// terms returns what is looked for, folded and without repeats.
func (q *Query) terms() (terms [][]byte) {
	var typed [][]byte
	for _, w := range q.split() {
		folded := bytes.TrimSpace(Fold(w.text))
		typed = append(typed, folded)
		switch {
		case w.phrase:
			terms = append(terms, folded)
		case q.Match == MatchAny:
			terms = append(terms, loosened(folded)...)
		default:
			terms = append(terms, trimmed(folded))
		}
	}
	if !slices.ContainsFunc(terms, func(term []byte) bool { return len(term) > 0 }) { // the query is only punctuation
		terms = typed
	}
	slices.SortFunc(terms, bytes.Compare)
	return slices.DeleteFunc(slices.CompactFunc(terms, bytes.Equal), func(term []byte) bool { return len(term) == 0 })
}

// trimmed returns a word without the punctuation that a sentence puts around it. C#, 50%, -5 and .env stay whole.
func trimmed(word []byte) []byte {
	encloses := func(r rune) bool {
		return r == '¿' || r == '¡' || unicode.In(r, unicode.Quotation_Mark, unicode.Ps, unicode.Pe)
	}
	ends := func(r rune) bool { return encloses(r) || unicode.Is(unicode.Terminal_Punctuation, r) }
	if !bytes.ContainsFunc(word, func(r rune) bool { return !unicode.Is(unicode.Pd, r) }) { // a dash between words
		return nil
	}
	return bytes.TrimRightFunc(bytes.TrimLeftFunc(word, encloses), ends)
}

// loosened returns the terms for a word of a whole question: without the punctuation around it, and with overlapping
// pairs of characters for the scripts that have no spaces.
func loosened(word []byte) (terms [][]byte) {
	for runes := bytes.Runes(word); len(runes) > 0; {
		n, pairs := 1, unspaced(runes[0])
		for n < len(runes) && unspaced(runes[n]) == pairs {
			n++
		}
		if !pairs || n == 1 {
			terms = append(terms, bytes.TrimFunc([]byte(string(runes[:n])), unicode.IsPunct))
		}
		for i := 1; pairs && i < n; i++ {
			terms = append(terms, []byte(string(runes[i-1:i+1])))
		}
		runes = runes[n:]
	}
	return terms
}

func unspaced(r rune) bool {
	return r == 'ー' || unicode.In(r, unicode.Han, unicode.Hiragana, unicode.Katakana, unicode.Thai, unicode.Lao, unicode.Khmer, unicode.Myanmar)
}

// admits reports whether an entry passes the filters of messages.
func (q *Query) admits(e *entry) bool {
	at := time.UnixMilli(e.at)
	has := func(role string) bool { return role == string(e.role) }
	return !at.Before(q.From) && (q.Until.IsZero() || !at.After(q.Until)) &&
		(len(q.Roles) == 0 || slices.ContainsFunc(q.Roles, has)) && !slices.ContainsFunc(q.ExceptRoles, has)
}

// admitsNeighbour reports whether a message with a role may be shown beside a hit. The messages of users and assistants
// are the context of any hit, so only ExceptRoles leaves them out.
func (q *Query) admitsNeighbour(role string) bool {
	wanted := len(q.Roles) == 0 || slices.Contains(q.Roles, role) || role == "user" || role == "assistant"
	return wanted && !slices.Contains(q.ExceptRoles, role)
}
