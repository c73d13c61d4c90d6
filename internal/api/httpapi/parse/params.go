package parse

import (
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/causeway-sync/causeway/internal/api/httpapi/problem"
	"github.com/causeway-sync/causeway/internal/run/config"
)

// HeaderIgnored names the query parameters that a call does not have, and the hints that the OpenAI endpoint has dropped.
const HeaderIgnored = "Causeway-Ignored"

// Bounds of that header.
const (
	maxIgnored      = 16 // names
	maxIgnoredBytes = 64 // of one name, before it is escaped
)

// CheckParams refuses a query parameter that is nearly one of the known. It
// takes out all others that are not known and names them in the answer, so a
// handler sees what the description has and nothing else.
func CheckParams(w http.ResponseWriter, r *http.Request, known []string) (*http.Request, error) {
	if allKnown(r.URL.RawQuery, known) {
		return r, nil
	}
	values, err := url.ParseQuery(r.URL.RawQuery)
	if err != nil {
		return r, nil // refused by the calls that have parameters: see NewQuery
	}
	var ignored []string
	for _, name := range slices.Sorted(maps.Keys(values)) {
		if slices.Contains(known, name) {
			continue
		}
		if right := MeantParam(name, known); right != "" {
			p := problem.New("bad_query", "there is no parameter %.60q here", name).At(name)
			p.Hint = "use " + right
			return r, p
		}
		ignored = append(ignored, name)
		delete(values, name)
	}
	if len(ignored) == 0 {
		return r, nil
	}
	TellIgnored(w, ignored)
	cleaned := *r
	cleaned.URL = new(*r.URL)
	cleaned.URL.RawQuery = values.Encode()
	return &cleaned, nil
}

// paramsThatMayBeEmpty select nothing. They say where a page begins or what form an answer has, and an empty value stands
// for the default. Any other parameter may be a filter, and its empty value an unset variable.
var paramsThatMayBeEmpty = strings.Fields(`after before offset since through limit wait at compaction
	view for files branch repair last tokens step system explain tail missing brief signals sort preview readable each past
	partial unconfirmed streamed durability`)

// CheckValues refuses what a handler would otherwise ignore: a second value of a known parameter, and an empty filter.
func CheckValues(query string, known []string) error {
	if _, value, _ := strings.Cut(query, "="); query == "" || value != "" && !strings.Contains(query, "&") {
		return nil // nearly all writes
	}
	values, err := url.ParseQuery(query)
	if err != nil && len(known) > 0 {
		return problem.New("bad_query", "%v", err)
	}
	for _, name := range known {
		switch given := values[name]; {
		case len(given) > 1:
			return problem.New("bad_query", "%s is given more than once, but takes one value", name).At(name)
		case len(given) == 1 && given[0] == "" && !slices.Contains(paramsThatMayBeEmpty, name):
			return problem.New("bad_query", "%s is empty; give it a value, or leave it out", name).At(name)
		}
	}
	return nil
}

// HeaderAway names the edges that are cut off from the core, and may have writes which an answer lacks.
const HeaderAway = "Causeway-Away"

// TellAway sets [HeaderAway] if an edge is away.
func TellAway(w http.ResponseWriter, edges []string) {
	if len(edges) > 0 {
		w.Header().Set(HeaderAway, strings.Join(edges, ", "))
	}
}

// TellIgnored sets [HeaderIgnored].
func TellIgnored(w http.ResponseWriter, names []string) {
	names = slices.Compact(slices.Sorted(slices.Values(names)))
	names = names[:min(len(names), maxIgnored)]
	for i, name := range names {
		names[i] = url.QueryEscape(name[:min(len(name), maxIgnoredBytes)])
	}
	w.Header().Set(HeaderIgnored, strings.Join(names, ", "))
}

// allKnown reports whether a query has only known parameters, without decoding it. An escaped name counts as unknown.
func allKnown(query string, known []string) bool {
	for pair := range strings.SplitSeq(query, "&") {
		if name, _, _ := strings.Cut(pair, "="); pair != "" && !slices.Contains(known, name) {
			return false
		}
	}
	return true
}

// MeantParam returns the known parameter of which name is a misspelling, or
// nothing. Case and punctuation do not count; one letter may be wrong in names
// of four letters or more, two in those of six or more. Short names are near
// to too much that browsers and proxies add, such as "t" and "ts".
func MeantParam(name string, known []string) string {
	name = lettersOf(name)
	best, least := "", 3
	for _, k := range known {
		letters := lettersOf(k)
		allowed := 0
		switch {
		case len(letters) >= 6:
			allowed = 2
		case len(letters) >= 4:
			allowed = 1
		}
		if len(name) > len(letters)+allowed {
			continue
		}
		if d := config.Distance(name, letters); d <= allowed && d < least {
			best, least = k, d
		}
	}
	return best
}

// lettersOf returns the ASCII letters and digits of a name, in lower case.
func lettersOf(name string) string {
	return strings.Map(func(c rune) rune {
		switch {
		case 'A' <= c && c <= 'Z':
			return c + 'a' - 'A'
		case 'a' <= c && c <= 'z', '0' <= c && c <= '9':
			return c
		}
		return -1
	}, name)
}
