package migrate

import "github.com/causeway-sync/causeway/internal/session/merge"

// markConflicts marks what has a conflict in each session, and lists those sessions. It also marks open approvals. It runs
// before the node serves, because a view shows only what is marked.
func markConflicts(update Update) error {
	return changeSoundSessions(update.host(), merge.FindConflicts)
}
