package httpapi

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/causeway-sync/causeway/internal/api/httpapi/access"
	"github.com/causeway-sync/causeway/internal/api/httpapi/exchange"
	"github.com/causeway-sync/causeway/internal/api/httpapi/parse"
	"github.com/causeway-sync/causeway/internal/api/httpapi/problem"
	"github.com/causeway-sync/causeway/internal/auth/token"
	"github.com/causeway-sync/causeway/internal/refusal"
	"github.com/causeway-sync/causeway/internal/search"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
)

const (
	latestNames    = 100              // sessions of a space that names=latest compares
	comparedAtOnce = 25               // sessions that are in memory
	maxSpaces      = 500              // that one call searches
	maxCompared    = 20 * maxSearched // sessions after which a call begins no further space
)

// spaceSearch asks which spaces are worth a search or a list. A client merges the results of those spaces, and asks a
// space only when its first match is due.
type spaceSearch struct {
	Query       string    `json:"query,omitempty" doc:"as in the search of a space; without it, label alone selects"`
	Match       string    `json:"match,omitempty" enum:"all,any"`
	Order       string    `json:"order,omitempty" enum:"recent,relevance"`
	Label       string    `json:"label,omitempty" doc:"only sessions with this key=value"`
	ExceptRoles []string  `json:"except_roles,omitempty" maxItems:"16"`
	From        time.Time `json:"from,omitzero"`
	Until       time.Time `json:"until,omitzero"`
	Names       string    `json:"names,omitempty" enum:"latest,all" doc:"also compare the names and labels of the latest 100 sessions of each space, or of all"`
	Space       string    `json:"space,omitempty" doc:"only this space"`
	After       string    `json:"after,omitempty" doc:"next of the answer before"`
}

type spaceMatches struct {
	Spaces  []spaceMatch `json:"spaces" doc:"by name; a space without a match is left out"`
	Omitted []string     `json:"omitted,omitempty" doc:"why text was not searched, as in the search of a space"`
	Older   bool         `json:"older,omitempty" doc:"names=latest has left out sessions"`
	Next    string       `json:"next,omitempty" doc:"more spaces follow"`
}

type spaceMatch struct {
	Space      string    `json:"space"`
	HitAt      time.Time `json:"hit_at,omitzero" doc:"the time of the first hit in messages"`
	Score      float64   `json:"score,omitempty" doc:"of that hit"`
	Unfinished bool      `json:"unfinished,omitempty" doc:"the space has more text than one call searches, and no hit so far"`
	LabelledAt time.Time `json:"labelled_at,omitzero" doc:"the last activity of the sessions that have query, or else label, as a whole label"`
	NamedAt    time.Time `json:"named_at,omitzero" doc:"no later session has the words in its name and labels; names=all stops at the 1,000th session"`
	ExactAt    time.Time `json:"exact_at,omitzero" doc:"with names: the last activity of the session whose whole name is query"`
	Failed     string    `json:"failed,omitempty" doc:"why the space was not searched"`
}

func (s *spaceSearch) inMessages() search.Query {
	return search.Query{Query: s.Query, Match: s.Match, Order: s.Order, Label: s.Label, ExceptRoles: s.ExceptRoles, From: s.From, Until: s.Until, Limit: 1}
}

func readSpaceSearch(b []byte) (s spaceSearch, err error) {
	err = readSearchFields(b, map[string]searchField{
		"query": {&s.Query, wantText}, "match": {&s.Match, wantText}, "order": {&s.Order, wantText}, "label": {&s.Label, wantText},
		"except_roles": {&s.ExceptRoles, wantTexts}, "from": {&s.From, wantMoment}, "until": {&s.Until, wantMoment},
		"names": {&s.Names, wantText}, "space": {&s.Space, wantText}, "after": {&s.After, wantText},
	})
	if err != nil {
		return s, err
	}
	if !slices.Contains([]string{"", "latest", "all"}, s.Names) {
		return s, parse.WrongType("names", "latest or all")
	}
	if s.Space != "" && !session.ValidName(s.Space) {
		return s, parse.WrongType("space", "the name of a space")
	}
	q := s.inMessages()
	q.Query = cmp.Or(s.Query, s.Label) // one of them is needed
	return s, q.Check()
}

// spaceFinder is one call of POST /v1/search.
type spaceFinder struct {
	*api
	asked    spaceSearch
	answer   spaceMatches
	work     int64 // in the unit of [search.Budget]
	compared int   // sessions
}

func (a *api) findSpaces(w http.ResponseWriter, r *http.Request) error {
	body, err := exchange.ReadBody(w, r)
	if err != nil {
		return err
	}
	asked, err := readSpaceSearch(body)
	if err != nil {
		return badSearch(err)
	}
	spaces, leave, err := a.spacesToSearch(r.Context(), asked.Space)
	if err != nil {
		return err
	}
	defer leave()
	spaces = slices.DeleteFunc(spaces, func(space string) bool { return space <= asked.After })
	f := spaceFinder{api: a, asked: asked, answer: spaceMatches{Spaces: []spaceMatch{}}}
	audited := access.DetailsOf(r.Context())
	for i, space := range spaces {
		if i == maxSpaces || f.work >= search.Budget || f.compared >= maxCompared {
			f.answer.Next = spaces[i-1]
			break
		}
		match := spaceMatch{Space: space}
		err := f.searchMessagesOf(r.Context(), &match)
		if err == nil {
			err = f.compareNamesOf(service.WithAsStored(r.Context()), &match)
		}
		if err != nil && (r.Context().Err() != nil || errors.Is(err, refusal.ErrOverloaded)) {
			return err
		}
		if err != nil {
			match = spaceMatch{Space: space, Failed: problem.From(err).Title}
		}
		if match != (spaceMatch{Space: space}) {
			f.answer.Spaces, audited.Spaces = append(f.answer.Spaces, match), append(audited.Spaces, space)
		}
	}
	return exchange.Reply(w, http.StatusOK, &f.answer)
}

// spacesToSearch returns the spaces that the client may read, by name. If only names a space, an edge fetches it.
func (a *api) spacesToSearch(ctx context.Context, only string) (spaces []string, leave func(), err error) {
	if only == "" {
		spaces, err = a.svc.Spaces(ctx)
		slices.Sort(spaces)
		return spaces, func() {}, err
	}
	if err := service.Check(ctx, service.Enter{Right: token.Read, Space: only}); err != nil {
		return nil, nil, err
	}
	stay, err := a.visit(ctx, only, "")
	return []string{only}, stay.leave, err
}

func (f *spaceFinder) searchMessagesOf(ctx context.Context, match *spaceMatch) error {
	if f.asked.Query == "" {
		return nil
	}
	found, err := f.svc.Search(ctx, match.Space, f.asked.inMessages())
	if err != nil {
		return err
	}
	f.work += found.Work
	if len(found.Hits) > 0 {
		match.HitAt, match.Score = found.Hits[0].At, found.Hits[0].Score
		return nil
	}
	if found.Next != "" {
		match.Unfinished = true
		return nil
	}
	for _, why := range found.Omitted { // for a space with hits, the client's own search reports this
		if !slices.Contains(f.answer.Omitted, why) {
			f.answer.Omitted = append(f.answer.Omitted, why)
		}
	}
	return nil
}

func (f *spaceFinder) compareNamesOf(ctx context.Context, match *spaceMatch) (err error) {
	asked, space := &f.asked, match.Space
	if asked.Names != "" && session.CheckSessionName(asked.Query) == nil && service.Check(ctx, service.Read{Space: space, Session: asked.Query}) == nil {
		match.ExactAt, err = f.lastActivity(ctx, space, asked.Query)
	}
	if err != nil || service.Check(ctx, service.Read{Space: space}) != nil { // a token for single sessions cannot list
		return err
	}
	list := service.ListQuery{Label: cmp.Or(asked.Query, asked.Label), From: asked.From, Until: asked.Until, Limit: 1}
	if key, _, isLabel := strings.Cut(list.Label, "="); isLabel && key != "" {
		match.LabelledAt, _, err = f.findLatestMatch(ctx, space, list, maxSearched, &listSearch{})
	}
	if err != nil || asked.Names == "" || asked.Query == "" {
		return err
	}
	list.Label, list.Limit = asked.Label, comparedAtOnce
	var wanted listSearch
	for word := range strings.FieldsSeq(asked.Query) {
		wanted.words = append(wanted.words, cmp.Or(strings.TrimFunc(word, unicode.IsPunct), word))
	}
	if asked.Names == "all" {
		match.NamedAt, _, err = f.findLatestMatch(ctx, space, list, maxSearched, &wanted)
		return err
	}
	at, stopped, err := f.findLatestMatch(ctx, space, list, latestNames, &wanted)
	if stopped {
		f.answer.Older = true
	} else {
		match.NamedAt = at
	}
	return err
}

// lastActivity returns the zero time if the node has no conversation of that name in the time that was asked for.
func (f *spaceFinder) lastActivity(ctx context.Context, space, name string) (time.Time, error) {
	id, err := f.svc.Locate(ctx, space, name)
	if err != nil {
		return time.Time{}, gone(err)
	}
	doc, err := f.svc.Session(ctx, space, id)
	if err != nil {
		if problem.From(err).Code == "session_away" {
			return time.Time{}, nil
		}
		return time.Time{}, gone(err)
	}
	late := !f.asked.Until.IsZero() && doc.UpdatedAt.After(f.asked.Until)
	if late || doc.UpdatedAt.Before(f.asked.From) || service.HoldsOwnState(doc.ID, doc.Labels) {
		return time.Time{}, nil
	}
	return doc.UpdatedAt, nil
}

// findLatestMatch returns the last activity of the first conversation in a list whose name and labels have the wanted
// words, or the zero time. The parameter most bounds the sessions that are compared. If the list is longer, stopped is
// true, and at is the time of the last compared session.
func (f *spaceFinder) findLatestMatch(ctx context.Context, space string, list service.ListQuery, most int, wanted *listSearch) (
	at time.Time, stopped bool, _ error,
) {
	for compared := 0; compared < most; {
		docs, next, err := f.svc.Sessions(ctx, space, list)
		if err != nil {
			return time.Time{}, false, err
		}
		compared += len(docs)
		f.compared += len(docs)
		for i := range docs {
			at = docs[i].UpdatedAt
			if !service.HoldsOwnState(docs[i].ID, docs[i].Labels) && wanted.stand(nameAndLabels(&docs[i])) {
				return at, false, nil
			}
		}
		if next == "" {
			return time.Time{}, false, nil
		}
		list.After = next
	}
	return at, true, nil
}
