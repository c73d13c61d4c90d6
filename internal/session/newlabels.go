package session

import (
	"errors"
	"fmt"
	"maps"
)

// A program gives the same labels each time it opens a session. Only those that the session has never had may be added
// then. Otherwise the next opening would undo a removal, and an erasure by the removed label would take the session.

// AddingLabels returns a patch that sets only those of the labels that are new when it is written; see [NewLabels].
func AddingLabels(labels map[string]string) PatchLabels { return PatchLabels{Set: labels, adds: true} }

// IsAdding reports whether [AddingLabels] made the patch.
func IsAdding(do PatchLabels) bool { return do.adds }

// NewLabels returns those of the labels whose keys the session does not have, and that nobody has removed from it. The
// removal of a key counts even if the session lacked that key. An expired name that is opened again begins afresh.
//
// The head forgets a key that one change has set and another has removed. So for a key that the head does not know,
// NewLabels reads the session's log from the end, but not its messages.
func NewLabels(r Reader, space, session string, labels map[string]string) (map[string]string, error) {
	m, err := ShownHead(r, space, session)
	if err != nil {
		return nil, err
	}
	fresh := maps.Clone(labels)
	drop := func(keys []string) {
		for _, key := range keys {
			delete(fresh, key)
		}
	}
	drop(SortedKeys(m.AllLabels()))
	for i := range m.Opens {
		drop(m.Opens[i].Replaced)
	}
	if len(fresh) == 0 {
		return fresh, nil
	}
	for e, err := range r.Scan(NamedKey(space, session, RecLog, ""), nil, true) {
		var body Body
		if err == nil {
			body, err = bodyUnlessMessage(r, space, e)
		}
		if err != nil {
			return nil, fmt.Errorf("read earlier labels of session %s: %w", session, err)
		}
		if x, relabels := body.(Relabel); relabels {
			drop(x.Remove)
		}
		if x, opens := body.(Open); opens && x.After == AfterExpiry || len(fresh) == 0 {
			break
		}
	}
	return fresh, nil
}

// bodyUnlessMessage returns the body of the op in an entry of a session's log, or nil for a message.
func bodyUnlessMessage(r Reader, space string, stored Entry) (Body, error) {
	e, err := DecodeLogEntry(stored.Key, stored.Value)
	if err != nil || e.Message {
		return nil, err
	}
	op, _, err := OutlineAt(r, space, e.Dot)
	if errors.Is(err, ErrHistoryAway) { // only messages are left at the core
		return nil, nil
	}
	return op.Body, err
}
