package writes

import (
	"errors"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/views"
)

// offlineAuthor returns the edge that wrote the claimed call while it was cut off, or "" if none did.
func (w Write) offlineAuthor(r session.Reader, do *session.ClaimTool, key string) (string, error) {
	if call, ok := do.FrameworkCall(); ok {
		key = session.CallName(call.Message, 0) // all calls of a message have one author
	}
	return views.OfflineAuthor(r, w.Cmd.Space, w.Cmd.Session, key)
}

// isPastGraphCall reports whether a claim names a graph's call that is not open in the session. The author of such a
// call cannot rule out a run elsewhere: a subgraph's messages are stored only when it ends, and until then other nodes
// grant its calls without knowing an author.
func (w Write) isPastGraphCall(r session.Reader, do *session.ClaimTool) (bool, error) {
	call, ok := do.FrameworkCall()
	if !ok {
		return false, nil
	}
	tool, err := views.ToolOf(r, w.Cmd.Space, w.Cmd.Session, session.ClaimTool{Call: call.ID})
	if errors.Is(err, session.ErrNoCall) {
		return true, nil
	}
	return tool.Status != views.ToolOpen || session.CallerOf(tool.Key) != call.Message, err
}
