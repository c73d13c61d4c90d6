package httpapi

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/internal/api/httpapi/parse"
	"github.com/causeway-sync/causeway/internal/api/httpapi/problem"
	"github.com/causeway-sync/causeway/internal/search"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
)

// What one call looks at when it searches; then it gives the page that it has, and where to go on.
const (
	maxSearched  = 1000              // sessions
	maxListWork  = search.Budget / 3 // as for about 10,000 messages without search records
	listedAtOnce = 250               // sessions that are in memory
)

// MaxSearchWords bounds the words of a search: each is looked for in every message.
const MaxSearchWords = search.MaxTerms

// listSearch says which sessions of a list are wanted.
type listSearch struct {
	phrase    string // the words as they were given, which may be a name or a label
	words     []string
	given     func(*session.Document) bool // reports whether an earlier step has listed the session; may be nil
	from, til time.Time
	conflicts bool
	pending   bool
}

// foundMessage is where the words of a search stand.
type foundMessage struct {
	Session string `json:"session"`
	Message string `json:"message"`
	Text    string `json:"text" doc:"what stands around one of the words"`

	incomplete bool // nothing was found, but text that was not searched may have the words
}

func readListSearch(q *parse.Query) *listSearch {
	phrase := strings.TrimSpace(q.String("words"))
	s := &listSearch{phrase: phrase, words: strings.Fields(phrase), from: q.Time("from"), til: q.Time("until"),
		conflicts: q.Flag("conflicts"), pending: q.Flag("pending")}
	if q.Values.Has("words") && phrase == "" {
		q.Fail("words", "at least one word")
	}
	if len(s.words) > MaxSearchWords {
		q.Fail("words", fmt.Sprintf("at most %d words", MaxSearchWords))
	}
	if phrase != "" && len(bytes.TrimSpace(search.Fold(phrase))) == 0 { // invisible characters would match every session
		q.Fail("words", "a word")
	}
	if len(s.words) == 0 && s.from.IsZero() && s.til.IsZero() && !s.conflicts && !s.pending {
		return nil
	}
	return s
}

// A search by words has three steps: the session of that name, the sessions with that label, and then all others. If one
// of the first two finds something, each token of the search begins with its step. No token of a list has a dot.
const (
	labelStep = "label."
	restStep  = "rest."
)

// searchSessions gives a page of the sessions that are wanted. Exact matches come first, from the indexes and on
// pages of their own, so they do not wait for a search through messages.
func (a *api) searchSessions(ctx context.Context, space string, lq service.ListQuery, s *listSearch) (*sessionsPage, error) {
	lq.From, lq.Until, lq.Contested = s.from, s.til, s.conflicts
	first := lq.After == ""
	if s.phrase == "" || lq.ByName || !first && !strings.Contains(lq.After, ".") {
		return a.scanSessions(ctx, space, lq, s)
	}
	key, _, isLabel := strings.Cut(s.phrase, "=")
	isLabel = isLabel && key != "" && lq.Label == "" // the list of another label is short already
	named := func(doc *session.Document) bool { return doc.ID == s.phrase }
	step := func(q service.ListQuery, within, then string) (*sessionsPage, error) {
		page, err := a.scanSessions(ctx, space, q, s)
		if err != nil {
			return nil, err
		}
		page.Exact = within != restStep
		if page.Next != "" {
			then = within + page.Next
		}
		page.Next = then
		return page, nil
	}
	if first && session.CheckSessionName(s.phrase) == nil {
		q, then := lq, restStep
		q.Name = s.phrase
		if isLabel {
			then = labelStep
		}
		if page, err := step(q, "", then); err != nil || len(page.Sessions) > 0 {
			return page, err
		}
	}
	if after, ok := strings.CutPrefix(lq.After, labelStep); isLabel && (ok || first) {
		q := lq
		q.Label, q.After, s.given = s.phrase, after, named
		if page, err := step(q, labelStep, restStep); err != nil || !first || len(page.Sessions) > 0 {
			return page, err
		}
	}
	after, ok := strings.CutPrefix(lq.After, restStep)
	s.given = nil
	if !ok { // nothing matched exactly; or the token is bad, which the list will say
		return a.scanSessions(ctx, space, lq, s)
	}
	lq.After, s.given = after, func(doc *session.Document) bool {
		return named(doc) || isLabel && session.HasLabel(doc.Labels, s.phrase)
	}
	return step(lq, restStep, "")
}

// scanSessions goes through a list and takes the sessions that are wanted. The page is full, or the list has ended,
// or the call has looked at as much as it may.
func (a *api) scanSessions(ctx context.Context, space string, lq service.ListQuery, s *listSearch) (*sessionsPage, error) {
	page := &sessionsPage{Sessions: []session.Document{}}
	limit, work := lq.Limit, int64(0)
	for looked := 0; looked < maxSearched && work < maxListWork && len(page.Sessions) < limit; {
		lq.Limit = listedAtOnce
		docs, next, err := a.svc.Sessions(ctx, space, lq)
		if err != nil {
			return nil, badPage(err)
		}
		for i := 0; i < len(docs); i++ {
			found, ok, err := a.wants(ctx, s, &docs[i], &work)
			if err != nil {
				return nil, err
			}
			if ok {
				page.Sessions = append(page.Sessions, docs[i])
			}
			if found.incomplete {
				page.Incomplete = append(page.Incomplete, docs[i].ID)
			}
			if found.Message != "" {
				page.Found = append(page.Found, found)
			}
			if (work >= maxListWork || len(page.Sessions) == limit) && i+1 < len(docs) {
				lq.Limit = i + 1 // the next call goes on behind this one
				if docs, next, err = a.svc.Sessions(ctx, space, lq); err != nil {
					return nil, badPage(err)
				}
			}
		}
		looked += len(docs)
		lq.After, page.Next = next, next
		if next == "" || len(docs) < lq.Limit || lq.Allowance.Spent() {
			break
		}
	}
	return page, nil
}

// wants reports whether a session is one of those that are searched, and where the words stand.
func (a *api) wants(ctx context.Context, s *listSearch, doc *session.Document, work *int64) (
	found foundMessage, ok bool, err error,
) {
	if s.given != nil && s.given(doc) || s.conflicts && len(doc.Conflicts) == 0 {
		return found, false, nil
	}
	if s.pending {
		id, err := a.svc.Locate(ctx, doc.Space, doc.ID)
		if err != nil {
			return found, false, err
		}
		if st, err := a.svc.SessionStatus(ctx, doc.Space, id); err != nil || st.Backlog == 0 {
			return found, false, gone(err)
		}
	}
	if s.stand(nameAndLabels(doc)) {
		return found, true, nil
	}
	answer, err := a.svc.Search(ctx, doc.Space, search.Query{Words: s.words, Session: doc.ID, Limit: 1})
	*work += answer.Work
	if len(answer.Hits) == 0 {
		return foundMessage{incomplete: len(slices.DeleteFunc(answer.Omitted, func(why string) bool { return why == search.Behind })) > 0}, false, err
	}
	hit := &answer.Hits[0]
	return foundMessage{Session: doc.ID, Message: hit.Message, Text: lineOf(hit)}, true, err
}

// nameAndLabels returns the name of a session and its labels, each on a line.
func nameAndLabels(doc *session.Document) string {
	about := []string{doc.ID}
	for name, value := range doc.Labels {
		about = append(about, name+"="+value)
	}
	return strings.Join(about, "\n")
}

// lineOf returns the line of a snippet that has its first match.
func lineOf(hit *search.Hit) string {
	at := len(string([]rune(hit.Snippet)[:hit.Ranges[0][0]]))
	line, _, _ := strings.Cut(hit.Snippet[strings.LastIndexByte(hit.Snippet[:at], '\n')+1:], "\n")
	return strings.TrimSpace(strings.Trim(line, "…"))
}

// gone passes over a session that went while it was searched.
func gone(err error) error {
	if p := problem.From(err); err != nil && (p.Status == 404 || p.Status == 410) {
		return nil
	}
	return err
}

// stand reports whether all words stand in a text.
func (s *listSearch) stand(text string) bool {
	folded := search.Fold(text)
	return !slices.ContainsFunc(s.words, func(word string) bool { return !bytes.Contains(folded, search.Fold(word)) })
}
