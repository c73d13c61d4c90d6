package migrate

import "github.com/causeway-sync/causeway/internal/session/merge"

// recheckConflicts mends the index of conflicts of release 0.8.0. That index lacked the sessions with concurrent labels, and had
// sessions without a conflict in which a retried claim was taken over.
func recheckConflicts(update Update) error {
	return changeSoundSessions(update.host(), merge.RecheckConflicts)
}
