package node

import (
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/internal/session/waiting"
	"github.com/causeway-sync/causeway/internal/sync/arbiter"
	"github.com/causeway-sync/causeway/protocol"
)

// absentDecider returns an edge that is away, and without which an open call of a waiting session cannot be claimed.
// Only a core node knows who owns a space, so an edge names only the author of a call.
func absentDecider(r session.Reader, role Role, w *waiting.Waiter) (string, error) {
	for i := range w.Approvals {
		a := &w.Approvals[i]
		if a.Granted != nil {
			continue
		}
		author, err := views.AuthorOfOpenCall(r, w.Space, w.StoredID(), a.Call)
		if err != nil {
			return "", err
		}
		ask := protocol.ClaimAsk{Space: w.Space}
		arbiter.Call{CallAuthor: author}.Describe(&ask)
		edge := ask.Author
		if core, isCore := role.(CoreRole); isCore {
			edge = core.DeciderOf(ask)
		}
		if edge != "" && role.IsAway(edge) {
			return edge, nil
		}
	}
	return "", nil
}
