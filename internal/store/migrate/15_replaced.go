package migrate

import (
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/storeread"
)

// replacedKey is the sweep's mark that the store frees replaced values. Releases 0.4.0 to 0.7.0 did the work of migration 15
// once they began to free, and then stored allNoted there.
//
// HAZARD: the migration must not write this key. With free_replaced: auto, the node would then free values that its
// operator has kept.
var replacedKey = []byte("n/replaced")

const allNoted = "\xff"

// noteReplacedValues has the sweep look at each session that may have replaced values. Releases before 0.4.0 wrote no
// [session.Replacement].
func noteReplacedValues(h Host) error {
	mark, err := storeread.Value(h.View, func(r session.Reader) ([]byte, error) {
		mark, _, err := storeread.Optional(r, replacedKey)
		return mark, err
	})
	if err != nil || string(mark) == allNoted {
		return err
	}
	return changeSoundSessions(h, addReplacementNotice)
}

// addReplacementNotice gives a session with a context or a deadline an undated notice, unless the session has one.
func addReplacementNotice(tx session.Tx, space, id string) (records int, _ error) {
	m, err := session.HeadAt(tx, space, id)
	if err != nil || m == nil {
		return 0, err
	}
	hasValues := m.HasRegisters || m.HasCounters || m.HasSets || len(m.Deadlines) > 0
	if !hasValues || m.Gone() || m.Replacing {
		return 0, nil
	}
	m.Replacing = true // so that an erasure deletes the notice, which has the session's name
	if err := session.PutHead(tx, space, id, m); err != nil {
		return 0, err
	}
	return 2, tx.Put(session.Replacement{Space: space, Session: id}.Key(), nil)
}
