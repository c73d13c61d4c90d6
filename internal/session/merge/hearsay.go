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
	concurrent := !a.Op.Deps.Includes(a.before)
	mayMeet := a.Head.HasHearsay && (overlaps || concurrent)
	if !mayMeet && !a.concernsForks(concurrent) {
		return nil
	}
	return session.Unsettled{Space: a.Op.Space, Session: a.Op.Session, From: a.slot, To: a.slot}.Add(a.Tx)
}

// concernsForks reports whether the op may have brought a copy in a fork together with the redaction of its original. A concurrent
// op may have revived a fork, which could not be redacted while it was expired.
func (a *applier) concernsForks(concurrent bool) bool {
	if !session.IsChain(a.Op.Session) {
		return false
	}
	put, _ := a.Op.Body.(session.Put)
	return session.MayRedactOriginal(a.Op.Body) || session.MayNameOriginal(put.Metadata) || concurrent && a.Head.Expiry != nil
}
