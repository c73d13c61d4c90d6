package sweep

import (
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/storeread"
	"github.com/causeway-sync/causeway/protocol/replica"
)

// An edge without a core deletes expired content by itself. That is safe only in a store that no other node writes to, and
// whose operator has never relied on expired content. Releases before 0.9.0 kept that content at such an edge.

// AloneKey marks a store that an edge without a core has begun under 0.9.0 or later, and that has never had a core.
const AloneKey = "n/alone"

// BeganAlone reports whether a store should have the mark [AloneKey] after a start with or without a core, and whether it has
// the mark now. A damaged mark does not count.
func BeganAlone(r session.Reader, alone bool) (should, has bool, _ error) {
	mark, _, err := storeread.Optional(r, []byte(AloneKey))
	has = mark != nil
	if has || !alone || err != nil {
		return has && alone, has, err
	}
	for range replica.SpacesFrom(r, "") { // also if the spaces cannot be listed
		return false, false, nil
	}
	return true, false, nil
}

// MarkAlone sets or deletes the mark [AloneKey].
func MarkAlone(tx session.Tx, set bool) error {
	if set {
		return tx.Put([]byte(AloneKey), nil)
	}
	return tx.Delete([]byte(AloneKey))
}
