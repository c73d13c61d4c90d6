package session

import (
	"github.com/causeway-sync/causeway/vclock"
)

// A removal takes the retries of a write that its author had seen, and the key of that write tells which ops these are. If all
// copies of the write are lost, so is the key. But the removal also names its messages, and the id of a message usually follows
// from its key. A node that has given up waiting for the lost op notes those ids. The core then removes such a message by an op
// of its own, which holds at every node, whether or not the lost op ever arrives.

// IDKey returns the idempotency key that the client libraries make of the id of a message.
func IDKey(id string) string { return "message:" + id }

// NamedByKey reports whether an op puts a message whose id follows from its key. All such puts of one id are tries of one write.
func NamedByKey(op *Op) bool {
	x, puts := op.Body.(Put)
	return puts && op.Key != "" && (x.ID == "" || op.Key == IDKey(x.ID))
}

// LostRemoval is a message that is still shown, although a client has removed a lost try of it.
type LostRemoval struct {
	ID      string
	Redacts bool // the client has only redacted the message
}

// LostRemovals lists the messages of a session that the core is to remove or redact for that reason.
func LostRemovals(r Reader, space, session string) (list []LostRemoval, _ error) {
	m, err := HeadAt(r, space, session)
	if m == nil || m.Gone() || !m.HasHoles {
		return nil, err
	}
	named, err := ScanNamed(r, space, session, RecNamedLost, DotsDecoder)
	if err != nil {
		return nil, err
	}
	rd := Source{Reader: r, Space: space, Session: session, Head: m}
	for _, id := range SortedKeys(named) {
		var removes, redacts bool
		for _, dot := range named[id] {
			removal, _, err := OutlineAt(r, space, dot)
			if err != nil {
				return nil, err
			}
			fate, missed, err := rd.missedRetry(id, dot)
			if err != nil {
				return nil, err
			}
			removes = removes || missed && is[Remove](removal.Body)
			redacts = redacts || missed && fate == Intact
		}
		if removes || redacts {
			list = append(list, LostRemoval{ID: id, Redacts: !removes})
		}
	}
	return list, nil
}

// missedRetry reports whether the session has a message with an id, and all its puts are retries that did not know of a removal.
func (rd *Source) missedRetry(id string, removal vclock.Dot) (fate Fate, missed bool, _ error) {
	at, live, err := LocateMessage(rd.Reader, rd.Space, rd.Session, rd.Head, id)
	if !live || err != nil {
		return fate, false, err
	}
	for _, dot := range at.Puts {
		put, err := WideAt(rd.Reader, rd.Space, dot)
		if err != nil || !NamedByKey(&put) || put.Deps.Covers(removal) {
			return fate, false, err
		}
		fate, err = rd.FateOf(&put)
		if err != nil {
			return fate, false, err
		}
	}
	return fate, true, nil
}
