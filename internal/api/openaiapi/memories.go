package openaiapi

import (
	"cmp"

	"github.com/causeway-sync/causeway/internal/session"
)

// addMemories gives a turn the memories of its person. A side request gets them only if it names the session that it is for.
// The names that a turn has from the sessions that it cites do not count, because a customer may have labelled those.
func (e *Endpoint) addMemories(c *Call, t *turn) (err error) {
	if t.mixed || c.headers.task && c.headers.forSession == "" {
		return nil
	}
	id := t.forSession
	if t.exists {
		id = t.cmd.Session
	}
	stated := fieldsOf(t.request["metadata"]).text(session.UserLabel)
	asker := cmp.Or(c.headers.user, stated, t.request.text(session.SafetyLabel), t.request.text("user"))
	t.view.memories, err = e.node.MemoriesForModel(c.ctx(), c.space(), id, asker)
	return err
}
