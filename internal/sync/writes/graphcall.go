package writes

import (
	"encoding/json"
	"errors"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/views"
)

// graphTool is the tool under which the clients' ToolClaims claim a call of a LangGraph graph.
const graphTool = "langgraph.call"

// graphCall is the arguments of a claim of [graphTool]. They name the calling message, so the call has the same
// decider as in a claim by its id. The key of the claim is a digest of the arguments, so all claims of that key name
// the same message.
type graphCall struct {
	ID      string `json:"call"`
	Message string `json:"of"`
}

// graphCallOf returns the call that a claim of [graphTool] names. ok is false for any other claim, and if the calling
// message has no id.
func graphCallOf(do *session.ClaimTool) (call graphCall, ok bool) {
	ok = do.Tool == graphTool && json.Unmarshal(do.Arguments, &call) == nil
	return call, ok && call.ID != "" && call.Message != "" && max(len(call.ID), len(call.Message)) <= session.MaxToolBytes
}

// offlineAuthor returns the edge that wrote the claimed call while it was cut off, or "" if none did.
func (w Write) offlineAuthor(r session.Reader, do *session.ClaimTool, key string) (string, error) {
	if call, ok := graphCallOf(do); ok {
		key = session.CallName(call.Message, 0) // all calls of a message have one author
	}
	return views.OfflineAuthor(r, w.Cmd.Space, w.Cmd.Session, key)
}

// isPastGraphCall reports whether a claim names a graph's call that is not open in the session. The author of such a
// call cannot rule out a run elsewhere: a subgraph's messages are stored only when it ends, and until then other nodes
// grant its calls without knowing an author.
func (w Write) isPastGraphCall(r session.Reader, do *session.ClaimTool) (bool, error) {
	call, ok := graphCallOf(do)
	if !ok {
		return false, nil
	}
	tool, err := views.ToolOf(r, w.Cmd.Space, w.Cmd.Session, session.ClaimTool{Call: call.ID})
	if errors.Is(err, session.ErrNoCall) {
		return true, nil
	}
	return tool.Status != views.ToolOpen || session.CallerOf(tool.Key) != call.Message, err
}
