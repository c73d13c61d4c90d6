package migrate

import "github.com/causeway-sync/causeway/internal/session/merge"

// listMessages sorts the listing of each session anew. Releases before 0.8.0 listed the tree, and 0.8.0 could store a wrong
// listing. It runs before the node serves, because each write builds on the stored listing.
func listMessages(update Update) error { return changeSoundSessions(update.host(), merge.Relist) }
