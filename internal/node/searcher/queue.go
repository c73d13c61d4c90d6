package searcher

import (
	"strings"
	"sync"
	"time"

	"github.com/causeway-sync/causeway/internal/search"
)

// A session gets its records when it has been quiet, so that a conversation does not add one with each message.
const (
	quiet     = 2 * time.Minute
	longest   = 30 * time.Minute // for a session that is never quiet
	maxQueued = 50_000
)

type name struct{ space, session string }

type waiting struct {
	due, latest time.Time // the earlier one counts
	anew        bool
}

// queue has the sessions whose records are out of date. A restart loses it; the next search finds those sessions again.
type queue struct {
	mu         sync.Mutex // guards what follows
	sessions   map[name]*waiting
	overflowed bool
}

// of returns the place of a session, or nil if the queue is full. The caller holds the lock.
func (q *queue) of(now time.Time, space, session string) *waiting {
	w := q.sessions[name{space, session}]
	switch {
	case w != nil:
	case len(q.sessions) >= maxQueued:
		q.overflowed = true
	default:
		if w = (&waiting{latest: now.Add(longest)}); q.sessions == nil {
			q.sessions = map[name]*waiting{}
		}
		q.sessions[name{strings.Clone(space), strings.Clone(session)}] = w // they may be parts of a long request
	}
	return w
}

func (q *queue) changed(now time.Time, space string, sessions []string) {
	q.mu.Lock()
	defer q.mu.Unlock()
	for _, session := range sessions {
		if w := q.of(now, space, session); w != nil {
			w.due = now.Add(quiet)
		}
	}
}

// missed makes sessions due at once.
func (q *queue) missed(space string, stale []search.Stale) {
	q.mu.Lock()
	defer q.mu.Unlock()
	for _, one := range stale {
		if w := q.of(time.Time{}, space, one.Session); w != nil {
			w.latest, w.anew = time.Time{}, w.anew || one.Anew
		}
	}
}

// take removes the sessions that are due, by space. overflowed says that the queue has refused sessions, and is short again.
func (q *queue) take(now time.Time) (due map[string][]search.Stale, overflowed bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	due = map[string][]search.Stale{}
	for n, w := range q.sessions {
		if !now.Before(w.due) || !now.Before(w.latest) {
			due[n.space] = append(due[n.space], search.Stale{Session: n.session, Anew: w.anew})
			delete(q.sessions, n)
		}
	}
	if len(q.sessions) == 0 {
		q.sessions = nil // a map keeps the memory of its largest size
	}
	if q.overflowed && len(q.sessions) < maxQueued/2 {
		overflowed, q.overflowed = true, false
	}
	return due, overflowed
}
