package modelview

import "github.com/causeway-sync/causeway/internal/session"

// PageWithin makes one attempt at a page, within so many runs at the end of the timeline. 0 is the whole timeline.
func PageWithin(r session.Reader, space, sessionID string, q session.Query, runs int) (session.ModelPage, error) {
	return viewForModel(r, space, sessionID, q, attempt{runs: runs})
}
