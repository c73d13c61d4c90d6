package erasure

import (
	"cmp"
	"maps"
	"slices"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/internal/session"
)

// Undoing is what may be restored to undo one erasure.
type Undoing struct {
	Sessions []string // as they are stored; of each name the latest one that the erasure has reached
	Kept     []string // names that another request has erased too
	Shared   []string // names that have lost only the turns of one asker; a redaction cannot be undone
	Again    []*Entry // later requests for the same label
	// Labels says when each other label was last to be erased. Such a request does not meet a session that is erased already.
	Labels map[session.Digest]clocksync.Stamp
}

// Undo returns what may be restored to undo an erasure.
func (l *Log) Undo(e *Entry) Undoing {
	u := Undoing{Labels: map[session.Digest]clocksync.Stamp{}}
	latest, byName := map[string]uint64{}, map[string][]*Entry{}
	for _, p := range l.entries {
		name, generation := session.NameOf(p.Session)
		switch {
		case p.Session == "" && p.Label != l.request(e).Label && p.At.Compare(u.Labels[p.Label]) > 0:
			u.Labels[p.Label] = p.At
		case p.Session == "" && p.Label == l.request(e).Label && !p.repeats(l.request(e)) && p.At.Compare(l.request(e).At) >= 0:
			u.Again = append(u.Again, p)
		case p.Session == "":
		case p.Shared:
			if (p == e || e.Session == "" && l.request(p).repeats(e)) && !slices.Contains(u.Shared, name) {
				u.Shared = append(u.Shared, name)
			}
		case p == e || e.Session == "" && l.request(p).repeats(e):
			latest[name] = max(latest[name], generation)
		default:
			byName[name] = append(byName[name], p)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(latest)) {
		if slices.ContainsFunc(byName[name], func(other *Entry) bool {
			_, generation := session.NameOf(other.Session)
			same := l.request(other).repeats(l.request(e)) || slices.Contains(u.Again, l.request(other))
			return generation >= latest[name] && (generation == latest[name] || other.earlier) && !same
		}) {
			u.Kept = append(u.Kept, name)
		} else {
			u.Sessions = append(u.Sessions, session.SessionOf(name, latest[name]))
		}
	}
	return u
}

// request returns the erasure of a label for which a session was erased, or else the entry itself.
func (l *Log) request(e *Entry) *Entry {
	return cmp.Or(l.byDot[e.Cause], e)
}

// repeats reports whether two entries are one request, which several nodes may have taken.
func (e *Entry) repeats(other *Entry) bool {
	return e == other || e.retry != "" && e.retry == other.retry && e.Label == other.Label && e.Session == other.Session
}
