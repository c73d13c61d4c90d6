package purge

import (
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/writes"
	"github.com/causeway-sync/causeway/protocol/replica"
)

// Step removes a part of what an erased session left behind, the answers kept
// for retries included, and reports whether there is more. The last part notes the [Note].
func Step(tx session.Tx, g replica.Gone) (more bool, err error) {
	if more, err = writes.DropAnswers(tx, g, PurgeBatch); more || err != nil {
		return more, err
	}
	if more, err = replica.Purge(tx, g, PurgeBatch); more || err != nil {
		return more, err
	}
	return false, noteIfErased(tx, g)
}
