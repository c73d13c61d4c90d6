package changelog

import (
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/vclock"
)

// A name can be opened again after its session has ended. Followers know sessions by name, so this file decides how they
// learn of the end of an earlier session.

// earlierTried bounds how many earlier sessions of a name [MissedEnd] looks at.
const earlierTried = 16

// MissedEnd returns the change that ended an earlier session of the name, if since is a version of that session.
func MissedEnd(r session.Reader, space, id string, since vclock.Vector) ([]session.Change, error) {
	name, generation := session.NameOf(id)
	if generation == 0 || since.IsEmpty() {
		return nil, nil
	}
	if knows, err := knowsSession(r, space, id, since.Covers); knows || err != nil {
		return nil, err
	}
	var earlier vclock.Vector
	var end []session.Change
	for back := range min(generation, earlierTried) {
		id := session.SessionOf(name, generation-1-back)
		m, err := session.HeadAt(r, space, id)
		if m != nil && end == nil {
			end, err = endOf(r, space, id, m)
		}
		if m == nil || err != nil {
			return nil, err
		}
		if earlier = earlier.Merge(m.Vector); end != nil && earlier.Includes(since) {
			end[0].Session, end[0].Version = name, since.String()
			return end, nil
		}
	}
	return nil, nil
}

// endOf returns one change that has erased or expired a session, or none. Such an op is the last one of its origin there.
func endOf(r session.Reader, space, id string, m *session.Head) ([]session.Change, error) {
	for _, dot := range session.DotsOf(m.Vector) {
		op, _, err := session.CoveredOp(r, space, id, dot)
		if err != nil {
			return nil, err
		}
		_, erases := op.Body.(session.Erase)
		if _, expires := op.Body.(session.Expire); erases || expires && !m.Gone() {
			return []session.Change{session.ChangeOf(&op)}, nil
		}
	}
	return nil, nil
}

// knowsSession reports whether a follower has been given an opening of a session that is not erased.
func knowsSession(r session.Reader, space, id string, given func(vclock.Dot) bool) (bool, error) {
	m, err := session.HeadAt(r, space, id)
	return m != nil && !m.Gone() && slices.ContainsFunc(m.Opens, func(o session.Opening) bool { return given(o.Rank.Dot) }), err
}

// endsEarlier reports whether a change ends a session whose name the follower already uses for a later one.
func (l *lister) endsEarlier(c *session.Change) (bool, error) {
	if c.Type != "erase" && c.Type != "expire" {
		return false, nil
	}
	name, _ := session.NameOf(c.Session)
	present, err := session.Locate(l.r, l.space, name)
	if err != nil || present == c.Session {
		return false, err
	}
	return knowsSession(l.r, l.space, present, l.given)
}

// name has the last change say what the follower calls its session.
func (l *lister) name() error {
	last := l.changes[len(l.changes)-1:]
	if earlier, err := l.endsEarlier(&last[0]); earlier || err != nil {
		last[0].Session = session.ExactName(last[0].Session)
		return err
	}
	return NameChanges(l.r, l.space, last)
}
