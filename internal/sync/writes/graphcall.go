package writes

import (
	"errors"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/internal/sync/arbiter"
)

// callOf returns what the store knows of the call that a claim names. key is that of the claim.
func (w Write) callOf(r session.Reader, do *session.ClaimTool, key string) (call arbiter.Call, err error) {
	message := session.CallerOf(key)
	graph, ofGraph := do.FrameworkCall()
	if ofGraph {
		message = graph.Message
	}
	call.CallAuthor, err = views.AuthorOfCalls(r, w.Cmd.Space, w.Cmd.Session, message)
	if !ofGraph || !call.Stored || err != nil {
		return call, err
	}
	tool, err := views.ToolOf(r, w.Cmd.Space, w.Cmd.Session, session.ClaimTool{Call: graph.ID})
	call.Past = err != nil || tool.Status != views.ToolOpen || session.CallerOf(tool.Key) != graph.Message
	if errors.Is(err, session.ErrNoCall) {
		return call, nil
	}
	return call, err
}
