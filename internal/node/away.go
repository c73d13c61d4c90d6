package node

import (
	"bytes"
	"fmt"

	"github.com/causeway-sync/causeway/internal/refusal"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/session"
	"github.com/causeway-sync/causeway/vclock"
)

// away returns [refusal.ErrSessionAway] if the store cannot show what this node wrote to a session: it was here
// ahead of its space in an earlier run, and the core has not been asked since.
func (f *fetched) away(space, id string) error {
	if id == "" || !f.mayHide(space) {
		return nil
	}
	return f.node.View(func(r session.Reader) error { return f.awayIn(r, space, id) })
}

// mayHide reports whether a session of the space may be away. What waits when all of the space is here does so
// for another reason.
func (f *fetched) mayHide(space string) bool { return f.owes.Load() && !f.whole(space) }

func (f *fetched) awayIn(r session.Reader, space, id string) error {
	if f.has(space, id) {
		return nil
	}
	held, err := session.Vector(r, space, id)
	if err != nil {
		return err
	}
	hidden, err := replica.Waiting(r, space, id, func(o vclock.Origin) bool { return held.IsEmpty() || f.wrote(o) })
	if err == nil && hidden {
		err = fmt.Errorf("session %s: %w", id, refusal.ErrSessionAway)
	}
	return err
}

// awayReader refuses the records of sessions that are away, for callers that do not name their sessions beforehand.
type awayReader struct {
	session.Reader
	ahead *fetched
	space string
}

func (r awayReader) Get(key []byte) ([]byte, error) {
	if rest, ok := bytes.CutPrefix(key, bytes.TrimSuffix(session.Prefix(r.space, ""), []byte{0})); ok {
		id, _, _ := bytes.Cut(rest, []byte{0})
		if err := r.ahead.awayIn(r.Reader, r.space, string(id)); err != nil {
			return nil, err
		}
	}
	return r.Reader.Get(key)
}
