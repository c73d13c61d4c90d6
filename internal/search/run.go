package search

import (
	"cmp"
	"encoding/base64"
	"encoding/json"
	"errors"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/listing"
	"github.com/causeway-sync/causeway/vclock"
)

// Space is what a search reads.
type Space struct {
	Source                // as clients see it
	Stored session.Reader // without the sessions in Ahead; nil if there are none
	Ahead  []string       // sessions that have come ahead of the space, which no index lists yet
	Held   vclock.Vector  // see [listing.ListQuery]
	Behind bool           // the node has yet to get parts of the space
	// Withheld reports whether a session must not be shown, because an erasure or a redaction waits for other ops. It may be nil.
	Withheld func(session string) (bool, error)
	// Overdue reports whether the time of a session is over, although no op says so yet. It may be nil.
	Overdue func(session string) (bool, error)
	// Hiding returns a reader in which messages of a session are redacted, although no op says so. It returns nil for a session
	// without such messages. It may be nil.
	Hiding func(id string) (session.Reader, error)
}

// cursor says where the next page begins: in a session, or behind it. That is always a session which the client may read.
type cursor struct {
	List    string `json:"l,omitempty"` // empty among the sessions that are ahead
	Session string `json:"s"`
	At      int64  `json:"t,omitempty"` // of the last hit
	Slot    uint64 `json:"n,omitempty"` // of that hit; 0 if the session has no more
}

func errCursor() error { return &QueryError{Field: "after", Want: "next of an earlier answer"} }

func parseCursor(text string) (c cursor, _ error) {
	b, err := base64.RawURLEncoding.DecodeString(text)
	if text != "" && (err != nil || json.Unmarshal(b, &c) != nil || !session.ValidName(c.Session)) {
		return c, errCursor()
	}
	return c, nil
}

// running is one call.
type running struct {
	*Space
	ranking
	q      *Query
	filter listing.ListQuery
	front  front // memory for [scan.run]

	found   []candidate
	omitted omission
	stale   []Stale
	damage  error
	last    func() cursor // behind what was searched; nil if nothing was
	ended   bool          // before the last session
}

// Run answers a query that has passed [Query.Check].
func (s *Space) Run(q Query) (Answer, error) {
	q.Limit = cmp.Or(q.Limit, defaultHits)
	r := running{Space: s, q: &q, filter: listing.ListQuery{Label: q.Label, From: q.From, WithCopies: q.Session != "", Held: &s.Held},
		terms: q.terms()}
	r.having = make([]int, len(r.terms))
	if s.Behind {
		r.omitted = omitBehind
	}
	after, err := parseCursor(q.After)
	if err == nil {
		err = r.walk(after)
	}
	if err != nil {
		return Answer{}, err
	}
	return r.answer()
}

// walk searches the rest of the cursor's session, then the sessions that are named or ahead, and then the list.
func (r *running) walk(after cursor) error {
	named := slices.Sorted(slices.Values(r.Ahead))
	if r.q.Session != "" {
		id, err := session.Locate(r, r.Source.Space, r.q.Session)
		if err != nil {
			return err
		}
		named = []string{id}
		if after.Session != id {
			after.Slot = 0
		}
	}
	if after.Slot != 0 {
		if err := r.searchNamed(after); err != nil {
			return err
		}
	}
	for _, id := range named {
		if after.List == "" && id > after.Session && r.goesOn() {
			if err := r.searchNamed(cursor{Session: id}); err != nil {
				return err
			}
		}
	}
	if r.q.Session != "" || r.ended {
		return nil
	}
	list, stored := r.filter, r.Reader
	list.After = after.List
	if r.Stored != nil {
		stored = r.Stored
	}
	err := listing.Transcripts(stored, r.Source.Space, list, r.visit)
	if errors.Is(err, session.ErrInvalid) && !errors.Is(err, session.ErrCorrupt) {
		return errCursor()
	}
	return err
}

// visit takes the next session of the list.
func (r *running) visit(t *listing.Transcript) (more bool, err error) {
	r.work += sessionWork
	if t == nil || !r.readable(t.Session()) || slices.Contains(r.Ahead, t.Session()) {
		return r.work < Budget || r.goesOn(), nil // a full page ends only where there is more for this client
	}
	if !r.goesOn() {
		return false, nil
	}
	err = r.search(t, cursor{}, t.Next)
	return !r.ended, err
}

// goesOn reports whether the call may begin another session, and else ends it.
func (r *running) goesOn() bool {
	if r.q.Order != ByRelevance && len(r.found) == r.q.Limit {
		r.ended = true
	} else if r.work >= Budget {
		r.ended, r.omitted = true, r.omitted|omitBudget
	}
	return !r.ended
}

func (r *running) readable(id string) bool { return r.q.Readable == nil || r.q.Readable(id) }

func (r *running) searchNamed(at cursor) error {
	if !r.readable(at.Session) {
		return nil
	}
	t, err := listing.TranscriptOf(r, r.Source.Space, at.Session)
	if t == nil || !t.Matches(r.filter) {
		return err
	}
	return r.search(t, at, func() string { return at.List })
}

// search takes the hits of a session that are behind a cursor. next gives the place in the list behind the session.
func (r *running) search(t *listing.Transcript, after cursor, next func() string) error {
	found, err := r.candidates(t, after)
	var cut candidate
	if room := r.q.Limit - len(r.found); r.q.Order != ByRelevance {
		found = r.best(found, ByRecent, room+1)
		if len(found) > room {
			found, cut, r.ended = found[:room], found[room-1], true
		}
	}
	r.found = r.add(r.found, r.q.Order, found...)
	r.last = func() cursor { return cursor{next(), t.Session(), cut.at, cut.slot} }
	return err
}

// candidates scans a session.
func (r *running) candidates(t *listing.Transcript, after cursor) (found []candidate, _ error) {
	if !searched(t) {
		return nil, nil
	}
	before, given := slices.Clone(r.having), candidate{session: t.Session(), slot: after.Slot, at: after.At}
	hidden := hiddenMatches{space: r.Space, id: t.Session()}
	s := scan{Source: &r.Source, t: t, terms: r.terms, visit: func(e *entry) {
		if e.omitted != omitHistory && !r.q.admits(e) {
			return
		}
		r.omitted |= e.omitted
		if e.length == 0 || len(e.counts) > 0 && hidden.has(e.slot) {
			return
		}
		r.work += int64(e.length) * int64(len(r.terms)/4)
		r.note(e)
		c := candidate{session: t.Session(), slot: e.slot, at: e.at, length: e.length, counts: e.counts}
		if len(c.counts) > 0 && (r.q.Words == nil || len(c.counts) == len(r.terms)) && (after.Slot == 0 || newestFirst(given, c) < 0) {
			found = r.add(found, r.q.Order, c)
		}
	}}
	whole, err := s.run(&r.front)
	if err = cmp.Or(err, hidden.err); err != nil {
		return nil, r.omit(err)
	}
	if !whole {
		r.omitted |= omitLarge
	}
	if s.stale {
		r.stale = append(r.stale, Stale{t.Session(), s.anew})
	}
	for i := range before {
		if r.having[i] == before[i] && r.q.Match != MatchAny {
			return nil, nil
		}
	}
	return found, nil
}

func (r *running) answer() (Answer, error) {
	a := Answer{Hits: []Hit{}, Stale: r.stale}
	if r.q.Order == ByRelevance {
		r.found = r.best(r.found, ByRelevance, r.q.Limit)
	} else if r.ended && r.last != nil {
		b, err := json.Marshal(r.last())
		if err != nil {
			return a, err
		}
		a.Next = base64.RawURLEncoding.EncodeToString(b)
	}
	if err := r.orderTies(); err != nil {
		return a, err
	}
	var sessions []string // of the hits
	for _, c := range r.found {
		hit, err := r.confirm(&c)
		if err := r.omit(err); err != nil {
			return a, err
		}
		if hit != nil && err == nil {
			a.Hits, sessions = append(a.Hits, *hit), append(sessions, c.session)
		}
	}
	for i, id := range sessions { // last, so that the hits get the budget for large values
		if err := r.addNeighbours(&a.Hits[i], id); err != nil {
			return a, err
		}
	}
	a.Complete, a.Omitted, a.Work, a.Damage = r.omitted == 0, r.omitted.names(), r.work, r.damage
	return a, nil
}

// omit notes an error that is about one session only, and returns any other.
func (r *running) omit(err error) error {
	switch {
	case errors.Is(err, session.ErrHistoryAway):
		r.omitted |= omitHistory
	case errors.Is(err, session.ErrCorrupt):
		r.omitted, r.damage = r.omitted|omitDamage, err
	default:
		return err
	}
	return nil
}
