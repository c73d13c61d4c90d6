package spec

import (
	"cmp"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/vclock"
)

// Session is what a client sees of a session. Times are milliseconds since 1970, and values are JSON.
type Session struct {
	Status Status // unless it is Visible, all other fields are empty

	Order     string
	State     string
	Labels    map[string]string
	CreatedAt uint64
	UpdatedAt uint64
	ExpiresAt uint64 // 0: never
	Owner     Owner

	Tree    []Message // depth first
	Listing []string  // the ids of the messages, in the order that people read
	Context string
	Texts   map[string]Text

	Claims    map[string][]Claim // by the key of a tool call; the first claim holds
	Approvals []Approval         // the oldest first

	Conflicts   []Conflict // sorted by [Conflict.Compare], each once
	WrittenWith []string   // the paths that conflicts name as written by only one of the rivals, sorted
	MissingOps  []string   // of each origin, the last op that an author had seen and that is not here
}

// Status says whether a session is shown.
type Status string

// The statuses.
const (
	Absent  Status = "absent"
	Visible Status = "visible"
	Expired Status = "expired"
	Erased  Status = "erased"
)

// Conflict is a write that has lost against a concurrent one. No such write vanishes: clients get a list of them.
type Conflict struct {
	Kind string // "open", "state", "label", "context", "message" or "tool"
	Path string // a path of the context, the id of a message, or the key of a label or a tool call
	Lost string // the value, or "" for a deletion; the origin of an opening; the id of a claim
}

// Compare orders conflicts by their fields.
func (c Conflict) Compare(d Conflict) int {
	return cmp.Or(cmp.Compare(c.Kind, d.Kind), cmp.Compare(c.Path, d.Path), cmp.Compare(c.Lost, d.Lost))
}

// Of returns the session that has these ops. Their order does not matter. Each op must be whole, and its Deps must
// list all that its author had seen; see [session.Widen]. Causes may be missing, as when a node has given up waiting
// for a lost op. Of returns an error for a kind of op that the specification does not know.
func Of(ops []session.Op) (Session, error) {
	h, err := newHistory(ops)
	if err != nil {
		return Session{}, err
	}
	s := Session{Status: h.status()}
	if s.Status != Visible {
		return s, nil
	}
	opening := s.setOpening(h)
	s.setState(h)
	s.setLabels(h, opening)
	s.setMessages(h, opening.Body.(session.Open).Order)
	s.setContext(h)
	s.setTexts(h)
	s.setClaims(h)
	s.setApprovals(h)
	s.setTimes(h, opening)
	for origin, seq := range h.missing().All() {
		s.MissingOps = append(s.MissingOps, vclock.Dot{Origin: origin, Seq: seq}.String())
	}
	slices.SortFunc(s.Conflicts, Conflict.Compare)
	s.Conflicts = slices.Compact(s.Conflicts)
	return s, nil
}

func (s *Session) addConflict(kind, path, lost string) {
	s.Conflicts = append(s.Conflicts, Conflict{kind, path, lost})
}

// status decides whether the session is shown. An erasure is final. An expiry holds only while nothing was written
// that it had not seen.
func (h history) status() Status {
	// Nodes empty the ops of an erased session, and such an op may arrive first. With an actor, it only stands in for
	// an op that is lost.
	emptied := where(h, func(o *op, _ session.Erased) bool { return o.Actor == "" })
	if len(all[session.Erase](h)) > 0 || len(emptied) > 0 {
		return Erased
	}
	if len(h.openings()) == 0 {
		return Absent
	}
	expiries := all[session.Expire](h)
	for _, o := range h {
		if !slices.Contains(expiries, o) && !expiries.saw(o) {
			return Visible
		}
	}
	return Expired
}

// missing covers the ops that authors had seen and that the history lacks.
func (h history) missing() vclock.Vector {
	var held, seen vclock.Vector
	for _, o := range h {
		held = held.With(o.Dot)
		seen = seen.Merge(o.Deps)
	}
	return seen.Beyond(held)
}
