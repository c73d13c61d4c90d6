package migrate

import "github.com/causeway-sync/causeway/internal/session/merge"

// listMessages stores the listing of each session whose tree has a message before one that its author had seen. Earlier
// releases listed the tree. It runs before the node serves, because each write builds on the stored listing.
func listMessages(update Update) error { return changeSoundSessions(update.host(), merge.Relist) }
