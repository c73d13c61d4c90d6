package client

import (
	"maps"

	"github.com/causeway-sync/causeway/session"
)

// rememberedWrites is how many changes with a key a follower remembers, at least.
const rememberedWrites = 1024

// keyedWrite names what the changes of one request have in common.
type keyedWrite struct{ session, key, kind, message string }

// repeats finds the retried writes that a follower gets again after it has moved to a node that lacks the first try.
// Nodes find all other repeats themselves. The zero value is ready.
type repeats struct {
	recent, older map[keyedWrite]firstTry
}

type firstTry struct{ op, origin string }

// mark returns the change, or one of the type [session.ChangeRepeat] if its write was seen before as another op.
func (r *repeats) mark(c session.Change) session.Change {
	name := keyedWrite{session: c.Session, key: c.Key, kind: c.Type}
	if c.Message != nil {
		name.message = c.Message.ID
	}
	first, seen := r.recent[name]
	if !seen {
		first, seen = r.older[name]
	}
	if seen && first.origin != c.Origin {
		return session.Change{
			Type: session.ChangeRepeat, Session: c.Session, Dot: c.Dot, Version: c.Version, At: c.At, Origin: c.Origin, Repeats: first.op,
		}
	}
	if c.Type == "erase" || c.Type == "expire" || c.Type == "clear" { // keys may be used again from here on
		ended := func(w keyedWrite, _ firstTry) bool { return w.session == c.Session }
		maps.DeleteFunc(r.recent, ended)
		maps.DeleteFunc(r.older, ended)
	} else if c.Key != "" {
		if r.recent == nil || len(r.recent) == rememberedWrites {
			r.older, r.recent = r.recent, map[keyedWrite]firstTry{}
		}
		r.recent[name] = firstTry{c.Dot, c.Origin}
	}
	return c
}
