package migrate

import (
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/sweep"
	"github.com/causeway-sync/causeway/protocol/replica"
)

// markUpgraded marks a store that has ops before this migration has run. A release before 0.8.0 has written those, and it
// kept expired content. A store whose spaces cannot be listed is marked too.
func markUpgraded(update Update) error {
	return update(func(tx session.Tx) error {
		for range replica.SpacesFrom(tx, "") {
			return sweep.MarkUpgraded(tx)
		}
		return nil
	})
}
