package ahead

import (
	"bytes"
	"cmp"
	"fmt"
	"iter"
	"slices"

	"github.com/causeway-sync/causeway/internal/refusal"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// MaxSessions bounds a [Set].
const MaxSessions = 64

// Set is the sessions of a node that are here ahead of their spaces. The nil one is empty.
type Set struct{ sessions []*Session }

// All gives the sessions.
func (s *Set) All() []*Session {
	if s == nil {
		return nil
	}
	return s.sessions
}

// Of gives a session, nil if it is not in the set. Without an id any session of the space will do.
func (s *Set) Of(space, id string) *Session {
	for _, one := range s.All() {
		if one.Space == space && (id == "" || one.ID == id) {
			return one
		}
	}
	return nil
}

// With has a session in the place of the one of its name.
func (s *Set) With(one *Session) *Set {
	return &Set{append(slices.Clip(s.Without(one.Space, one.ID).All()), one)}
}

// Without gives the others; nil if there are none.
func (s *Set) Without(space, id string) *Set {
	others := slices.DeleteFunc(slices.Clone(s.All()), func(t *Session) bool { return t.Space == space && t.ID == id })
	if len(others) == 0 {
		return nil
	}
	return &Set{others}
}

// Room is how many bytes a further session may have.
func (s *Set) Room() int {
	if len(s.All()) >= MaxSessions {
		return 0
	}
	return max(min(MaxBytes, MaxSetBytes-s.Bytes()), 0)
}

// Bytes is the size of all ops.
func (s *Set) Bytes() (size int) {
	for _, one := range s.All() {
		size += one.bytes
	}
	return size
}

// Covers is [replica.Shows] for what clients see over the store r.
func (s *Set) Covers(r session.Reader, space, id string, since vclock.Vector) (bool, error) {
	if one := s.Of(space, id); one != nil && id != "" {
		if one.held.Includes(since) {
			return true, nil
		}
		if stored, err := session.Vector(r, space, id); err != nil || !one.held.Includes(stored) {
			return false, err // what the store has more is not shown yet
		}
	}
	return replica.Shows(r, space, id, since)
}

// Away returns [refusal.ErrSessionAway] if clients would see a session without something that the node wrote to it:
// that waits in the store r for the rest of the session.
func (s *Set) Away(r session.Reader, node, space, id string) error {
	lacking, err := cmp.Or(s.Of(space, id), New(space, id)).lacks(r, node)
	if err == nil && len(lacking) > 0 {
		err = fmt.Errorf("session %s: %w", id, refusal.ErrSessionAway)
	}
	return err
}

// Guarded is [Set.Over] for callers that do not name their sessions beforehand. It refuses the records of those that
// are away.
func (s *Set) Guarded(r session.Reader, node, space string) session.Reader {
	return guarded{s.Over(r), bytes.TrimSuffix(session.Prefix(space, ""), []byte{0}), func(id string) error {
		if s.Of(space, id) != nil {
			return nil
		}
		return s.Away(r, node, space, id)
	}}
}

type guarded struct {
	session.Reader
	sessions []byte // prefix of their records
	away     func(id string) error
}

func (g guarded) Get(key []byte) ([]byte, error) {
	if rest, ok := bytes.CutPrefix(key, g.sessions); ok {
		id, _, _ := bytes.Cut(rest, []byte{0})
		if err := g.away(string(id)); err != nil {
			return nil, err
		}
	}
	return g.Reader.Get(key)
}

// Over shows the sessions over what the store has.
func (s *Set) Over(r session.Reader) session.Reader {
	if s == nil {
		return r
	}
	return over{r, s.sessions}
}

type over struct {
	session.Reader
	sessions []*Session
}

var opPrefix = []byte("o/")

func (o over) Get(key []byte) ([]byte, error) {
	for _, s := range o.sessions {
		if bytes.HasPrefix(key, s.prefix) {
			return s.records.Get(key)
		}
	}
	if bytes.HasPrefix(key, opPrefix) {
		for _, s := range o.sessions {
			if b, err := s.records.Get(key); b != nil || err != nil {
				return b, err
			}
		}
	}
	return o.Reader.Get(key)
}

func (o over) Scan(prefix, from []byte, reverse bool) iter.Seq2[session.Entry, error] {
	for _, s := range o.sessions {
		if bytes.HasPrefix(prefix, s.prefix) {
			return s.records.Scan(prefix, from, reverse)
		}
		if bytes.HasPrefix(prefix, session.WaitPrefix(s.Space, s.ID)) {
			return none{}.Scan(prefix, from, reverse) // what waits in the store is here
		}
	}
	return o.Reader.Scan(prefix, from, reverse)
}
