package said

import (
	"fmt"

	"github.com/causeway-sync/causeway/internal/session"
)

// CountClosing returns the number of a session's closing messages. It reads their ids, and no message. So it misses
// those in a [session.Stub], which has only hashes of ids.
func CountClosing(r session.Reader, space, sessionID string) (count int, _ error) {
	for _, prefix := range closingPrefixes() {
		key := session.NamedKey(space, sessionID, session.RecMessage, prefix)
		for e, err := range r.Scan(key, nil, false) {
			if err != nil {
				return 0, fmt.Errorf("count the closing messages of session %s: %w", sessionID, err)
			}
			if IsClosing(prefix + string(e.Key[len(key):])) {
				count++
			}
		}
	}
	return count, nil
}
