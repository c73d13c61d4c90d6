package merge

import "github.com/causeway-sync/causeway/internal/session"

// noteMemories leaves a note for package memories if a memory may now differ from its source. The memory and the change of
// its source may arrive in either order, so each leaves a note in its own session.
func (a *applier) noteMemories() error {
	note := session.Unsettled{Space: a.Op.Space, Session: a.Op.Session, From: a.slot, To: a.slot}
	if session.HoldsMemories(a.Op.Session) {
		return note.Add(a.Tx)
	}
	x, erases := a.Op.Body.(session.Erase)
	_, redacts := a.Op.Body.(session.Redact)
	_, edits := a.Op.Body.(session.Edit)
	if !(erases && !x.Forget || redacts || edits) {
		return nil
	}
	holders, err := session.MemoriesFrom(a.Tx, a.Op.Space, a.Op.Session)
	if len(holders) == 0 {
		return err
	}
	a.remembered = true
	return note.Add(a.Tx)
}
