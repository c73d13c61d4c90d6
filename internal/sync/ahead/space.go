package ahead

import (
	"errors"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/listing"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// Changes is [views.ChangesIn] for the changes of a whole space, which are read from the store r. It also hides what
// is erased or redacted by ops that r has not applied: those of the set, and those of the node itself that wait in r.
func (s *Set) Changes(r session.Reader, node string) func(*session.Op) (session.Change, error) {
	stored, inMemory := views.ChangesIn(r), views.ChangesIn(s.Over(r))
	waiting := map[[2]string][]session.Op{}
	return func(op *session.Op) (session.Change, error) {
		c, err := stored(op)
		hidden := c.Type == "erased" || c.Message != nil && c.Message.Redacted
		if err == nil && !hidden && s.Of(op.Space, op.Session) != nil {
			c, err = inMemory(op)
		}
		name := [2]string{op.Space, op.Session}
		own, known := waiting[name]
		if err == nil && !known {
			own, err = ownRemovals(r, node, op.Space, op.Session)
			waiting[name] = own
		}
		for i := range own {
			c.Hide(op, &own[i])
		}
		return c, err
	}
}

// List is [listing.List] for what clients see over the store r. It leaves out what the node itself has erased or
// redacted by ops that wait in r.
func (s *Set) List(r session.Reader, node, space string, q listing.ListQuery) (docs []session.Document, next string, err error) {
	alive, err := s.alive(r, space)
	if err != nil {
		return nil, "", err
	}
	if s.Of(space, "") != nil { // the index of r lacks the conflicts that these sessions have in memory
		q.Contested = false
	}
	docs = []session.Document{}
	for limit := q.Limit; ; q.Limit = limit - len(docs) {
		var page []session.Document
		if page, q.After, err = listing.List(alive.Over(r), space, q); err != nil {
			return nil, "", err
		}
		for _, doc := range page {
			own, err := ownRemovals(r, node, space, doc.ID)
			if err != nil {
				return nil, "", err
			}
			ended := s.Of(space, doc.ID) != nil && alive.Of(space, doc.ID) == nil
			if !ended && !slices.ContainsFunc(own, erases) {
				doc.Conflicts = slices.DeleteFunc(doc.Conflicts, func(c session.Conflict) bool { return redacted(own, c) })
				docs = append(docs, doc)
			}
		}
		// A short page has used up its bounds. A full one is topped up if something of it was left out.
		if q.After == "" || len(page) != q.Limit || len(docs) == limit || len(docs) > 0 && q.Allowance.Spent() {
			return docs, q.After, nil
		}
	}
}

// alive leaves out the sessions of a space that are erased or have expired. The index of the store r may still list
// them, and that would look like damage.
func (s *Set) alive(r session.Reader, space string) (*Set, error) {
	rest := s
	for _, one := range s.All() {
		if one.Space != space {
			continue
		}
		_, err := views.ViewWithin(s.Over(r), space, one.ID, 0)
		if errors.Is(err, session.ErrSessionErased) || errors.Is(err, session.ErrSessionExpired) {
			rest = rest.Without(space, one.ID)
		} else if err != nil && !errors.Is(err, session.ErrNoSession) {
			return nil, err
		}
	}
	return rest, nil
}

// redacted reports whether a conflict is about a message that one of the ops redacts.
func redacted(ops []session.Op, c session.Conflict) bool {
	return c.Kind == "message" && slices.ContainsFunc(ops, func(op session.Op) bool {
		x, ok := op.Body.(session.Redact)
		return ok && x.Message == c.Path
	})
}

func erases(op session.Op) bool {
	_, yes := op.Body.(session.Erase)
	return yes
}

// RemovalWaits reports whether the store r still shows something of a session that the node itself has erased or redacted.
func (s *Set) RemovalWaits(r session.Reader, node, space, id string) (bool, error) {
	if s.Of(space, id) != nil { // the set has applied those ops
		return false, nil
	}
	own, err := ownRemovals(r, node, space, id)
	return len(own) > 0, err
}

// ownRemovals lists the erasures and redactions that a node wrote to a session and that wait in the store r.
func ownRemovals(r session.Reader, node, space, id string) (list []session.Op, err error) {
	waits, err := replica.Waiting(r, space, id, func(o vclock.Origin) bool { return o.Node() == node })
	if !waits || err != nil {
		return nil, err
	}
	dots, err := New(space, id).lacks(r, node)
	if err != nil {
		return nil, err
	}
	for _, dot := range dots {
		rec, held, err := session.RecordAt(r, space, dot)
		if err != nil {
			return nil, err
		}
		if !held || rec.Fold != nil {
			continue
		}
		op, err := session.DecodeOp(rec.Known())
		if err != nil {
			return nil, err
		}
		if _, redacts := op.Body.(session.Redact); redacts || erases(op) {
			list = append(list, op)
		}
	}
	return list, nil
}
