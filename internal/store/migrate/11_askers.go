package migrate

import "github.com/causeway-sync/causeway/internal/session/merge"

// indexAskers lets an erasure of "user=NAME" find the shared sessions in which that person has asked. An earlier release
// stores their labels, but does not know them as names. So it has not carried out the requests for those names either.
func indexAskers(update Update) error { return changeSoundSessions(update.host(), merge.IndexAskers) }
