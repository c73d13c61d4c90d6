package sweep

import (
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/author"
	"github.com/causeway-sync/causeway/internal/sync/storeread"
	"github.com/causeway-sync/causeway/protocol/replica"
)

// keepOtherTurns copies one batch of other askers' turns out of an erased session; see [session.OtherTurns]. The purge of
// that session waits for the last batch.
func (s *Sweep) keepOtherTurns(g replica.Gone) {
	if !lookUp(s, func(r session.Reader) (bool, error) { return hasOtherTurnsNote(r, g) }) {
		return
	}
	do := session.CarryLate{AllNodes: s.Erases || s.Alone}
	found, err := storeread.Value(s.Host.View, func(r session.Reader) (bool, error) {
		return author.HasOtherTurns(r, g.Space, g.Session, s.Node, do)
	})
	switch {
	case err != nil:
	case found && s.Chores.MayWrite(g.Space):
		s.more = true
		err = s.Host.WriteInReserve(session.Command{Space: g.Space, Session: g.Session, Actor: s.Node, Do: do})
	default: // an edge that has lost the right to write must still carry out the erasure
		err = s.Host.Update(func(tx session.Tx) error { return tx.Delete(session.OtherTurnsKey(g.Space, g.Session)) })
	}
	if err != nil {
		s.putOff(err)
	}
}

func hasOtherTurnsNote(r session.Reader, g replica.Gone) (bool, error) {
	note, err := session.OtherTurnsAt(r, g.Space, g.Session)
	return note != nil, err
}
