package search

import (
	"bytes"
	"errors"
	"math"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/listing"
	"github.com/causeway-sync/causeway/internal/session/said"
	"github.com/causeway-sync/causeway/internal/session/views"
)

// Answer is one page of a search.
type Answer struct {
	Hits     []Hit    `json:"hits"`
	Next     string   `json:"next,omitempty" doc:"goes back in as after; a page may be short or empty before the end"`
	Complete bool     `json:"complete" doc:"nothing was omitted; an empty, complete answer means that this node has no further match"`
	Omitted  []string `json:"omitted,omitempty" doc:"why text was not searched: budget, history_away, file_away, large, behind or record_damaged"`

	Stale  []Stale `json:"-"`
	Work   int64   `json:"-"` // see [Budget]
	Damage error   `json:"-"` // one of the damaged records that were passed over
}

// Hit is a message with a term.
type Hit struct {
	Session string      `json:"session"`
	Message string      `json:"message,omitempty" doc:"for a result in the ledger the message that made the call; absent if no message did"`
	Role    string      `json:"role"`
	At      time.Time   `json:"at"`
	Score   float64     `json:"score" doc:"BM25 among the messages that this call has searched"`
	Snippet string      `json:"snippet" doc:"a part of the text as it was written; … marks a cut"`
	Ranges  [][2]int    `json:"ranges" doc:"the matches in the snippet, each from and to, in code points; to is not included"`
	Before  []Neighbour `json:"before,omitempty" doc:"with around: the messages before the hit, in the session's order"`
	After   []Neighbour `json:"after,omitempty" doc:"with around: the messages behind it"`
}

// Neighbour is a message beside a hit.
type Neighbour struct {
	Message string    `json:"message"`
	Role    string    `json:"role"`
	At      time.Time `json:"at"`
	Text    string    `json:"text" doc:"its first 500 characters; … follows if there are more"`
}

// Lengths in code points.
const (
	leadRunes      = 80  // of a snippet, before the match
	trailRunes     = 160 // behind it
	neighbourRunes = 500
)

// confirm makes a hit of the message itself, so that no text of a record is ever shown. It returns nil if the message
// has no term, or must not be shown.
func (r *running) confirm(c *candidate) (*Hit, error) {
	if r.Overdue != nil {
		if overdue, err := r.Overdue(c.session); overdue || err != nil {
			return nil, err
		}
	}
	if r.Withheld != nil {
		if withheld, err := r.Withheld(c.session); withheld || err != nil {
			r.omitted |= omitBehind
			return nil, err
		}
	}
	shown, err := r.readerOf(c.session)
	if err != nil {
		return nil, err
	}
	t, err := listing.TranscriptOf(shown, r.Source.Space, c.session)
	if t == nil {
		return nil, err
	}
	m, _, err := t.At(c.slot)
	if m == nil || err != nil {
		return nil, err
	}
	if withdrawn, err := t.Withdrawn(m); withdrawn || err != nil {
		return nil, err
	}
	text, omitted, err := r.textOf(c.session, m)
	r.omitted |= omitted
	hit := &Hit{Message: m.ID, Role: m.Role, At: m.At, Score: math.Round(r.score(c)*1e4) / 1e4}
	hit.Snippet, hit.Ranges = snippet(text, r.terms, r.weights())
	if hit.Ranges == nil || err != nil {
		return nil, err
	}
	hit.Session, err = session.ShownName(r, r.Source.Space, c.session)
	return hit, err
}

func (r *running) addNeighbours(hit *Hit, id string) (err error) {
	if r.q.Around == 0 || hit.Message == "" {
		return nil
	}
	if hit.Before, err = r.neighbours(id, session.Query{Before: hit.Message}); err == nil {
		hit.After, err = r.neighbours(id, session.Query{After: hit.Message})
	}
	return err
}

// neighbourPages bounds the reads for one side of a hit, where messages that say nothing or are excluded are passed over.
const neighbourPages = 32

// neighbours returns the messages before or behind a hit. It reads no further than it must, since older messages may be at the core.
func (r *running) neighbours(id string, q session.Query) (list []Neighbour, _ error) {
	shown, err := r.readerOf(id)
	if err != nil {
		return nil, r.omit(err)
	}
	for range neighbourPages {
		q.Limit = r.q.Around - len(list)
		page, next, err := views.Messages(shown, r.Source.Space, id, q)
		if errors.Is(err, session.ErrNoMessage) { // the key of a claim only looked like a call
			return nil, nil
		}
		var found []Neighbour
		for i := 0; i < len(page) && err == nil; i++ {
			found, err = r.appendNeighbour(found, id, &page[i])
		}
		if q.Before != "" {
			list, q.Before = slices.Concat(found, list), next
		} else {
			list, q.After = slices.Concat(list, found), next
		}
		if err != nil || next == "" || len(list) == r.q.Around {
			return list, r.omit(err)
		}
	}
	return list, nil
}

// appendNeighbour passes over closing messages, bare reasoning and the roles that the query leaves out. A message whose
// content is withheld keeps its place.
func (r *running) appendNeighbour(list []Neighbour, id string, m *session.Message) ([]Neighbour, error) {
	if said.Hidden(m.ID) || !r.q.admitsNeighbour(m.Role) {
		return list, nil
	}
	whole, omitted, err := r.expanded(id, *m)
	var text string
	if whole != nil {
		text = said.Of(whole).Without(modelapi.PieceReasoning).Text()
		if text == "" && omitted == 0 {
			return list, nil
		}
	}
	return append(list, Neighbour{m.ID, m.Role, m.At, excerpt(text, span{0, forward(text, 0, neighbourRunes)})}), err
}

// snippet cuts out what stands around the best cluster of terms, and finds all terms in that.
func snippet(text string, terms [][]byte, weights []int) (_ string, ranges [][2]int) {
	first, found := bestCluster(Fold(text), terms, weights)
	if !found {
		return "", nil
	}
	shown := unfold(text, []span{first})[0]
	for range leadRunes {
		_, size := utf8.DecodeLastRuneInString(text[:shown.from])
		shown.from -= size
	}
	shown.to = forward(text, shown.to, trailRunes)
	part, ellipsis := text[shown.from:shown.to], min(shown.from, 1)
	for _, s := range unfold(part, occurrences(Fold(part), terms)) {
		from, to := ellipsis+utf8.RuneCountInString(part[:s.from]), ellipsis+utf8.RuneCountInString(part[:s.to])
		if n := len(ranges); n > 0 && from <= ranges[n-1][1] { // one character was folded to several
			ranges[n-1][1] = to
		} else {
			ranges = append(ranges, [2]int{from, to})
		}
	}
	return excerpt(text, shown), ranges
}

// occurrences returns the stretches of a folded text that terms cover, in order.
func occurrences(folded []byte, terms [][]byte) (all []span) {
	for at := range folded {
		for _, term := range terms {
			switch n := len(all); {
			case !bytes.HasPrefix(folded[at:], term):
			case n > 0 && at <= all[n-1].to:
				all[n-1].to = max(all[n-1].to, at+len(term))
			default:
				all = append(all, span{at, at + len(term)})
			}
		}
	}
	return all
}

// unfold returns where ordered stretches of the folded text stand in the text itself.
func unfold(text string, folded []span) []span {
	spans := make([]span, len(folded))
	begun, ended, end := 0, 0, 0
	for original, piece := range foldedPieces(text) {
		for end += len(piece); begun < len(folded) && folded[begun].from < end; begun++ {
			spans[begun].from = original.from
		}
		for ; ended < begun && folded[ended].to <= end; ended++ {
			spans[ended].to = original.to
		}
		if ended == len(folded) {
			break
		}
	}
	return spans
}

// forward returns the place so many code points behind another, or the end of the text.
func forward(text string, at, runes int) int {
	for range runes {
		_, size := utf8.DecodeRuneInString(text[at:])
		at += size
	}
	return at
}

// excerpt copies a part of a text, and marks the cuts.
func excerpt(text string, s span) string {
	part := strings.Clone(text[s.from:s.to])
	if s.from > 0 {
		part = "…" + part
	}
	if s.to < len(text) {
		part += "…"
	}
	return part
}
