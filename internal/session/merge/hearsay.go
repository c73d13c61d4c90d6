package merge

import (
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/said"
)

// noteHearsay leaves a note for package copies if the op may have met its copy or its original.
func (a *applier) noteHearsay() error {
	var overlaps bool // messages reached the op's node while the model answered
	if x, puts := a.Op.Body.(session.Put); puts {
		doubts := said.IsClosing(x.ID) && said.HasDoubt(x.Metadata)
		overlaps = doubts && said.HasUnseen(x.Metadata)
		a.Head.HasHearsay = a.Head.HasHearsay || doubts || session.IsHearsay(x.ID)
	}
	if x, removes := a.Op.Body.(session.Remove); removes {
		a.Head.HasHearsay = a.Head.HasHearsay || x.Scope == session.AllReplaced
	}
	if !a.Head.HasHearsay || !overlaps && a.Op.Deps.Includes(a.before) {
		return nil
	}
	return session.Unsettled{Space: a.Op.Space, Session: a.Op.Session, From: a.slot, To: a.slot}.Add(a.Tx)
}
