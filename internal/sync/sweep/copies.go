package sweep

import (
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/copies"
	"github.com/causeway-sync/causeway/internal/sync/storeread"
)

// settleCopies works on the next batch of sessions in which hearsay has met concurrent writes. It runs before the steps that
// erase and empty messages, because it compares their texts.
func (s *Sweep) settleCopies() {
	notes := lookUp(s, func(r session.Reader) ([]session.Unsettled, error) {
		return session.UnsettledFrom(r, s.settleFrom, SweepBatch)
	})
	s.repeatIfFull(len(notes))
	s.settleFrom = nil
	if len(notes) == SweepBatch { // sessions that must wait hold up no others
		s.settleFrom = append(notes[SweepBatch-1].Key(), 0)
	}
	var done []session.Unsettled
	for _, n := range notes {
		if !s.Settles || s.settleOne(n) {
			done = append(done, n)
		}
	}
	if len(done) == 0 {
		return
	}
	s.commit(func(tx session.Tx) error {
		for _, n := range done {
			if err := n.Drop(tx); err != nil {
				return err
			}
		}
		return nil
	})
}

// settleOne takes the next step in one session, and reports whether there was none left.
func (s *Sweep) settleOne(n session.Unsettled) (done bool) {
	cmds, err := storeread.Value(s.Host.View, func(r session.Reader) ([]session.Command, error) { return copies.Next(r, n, s.Node) })
	for i := 0; i < len(cmds) && err == nil; i++ {
		err = s.Host.Write(cmds[i])
	}
	switch {
	case Settled(err): // the session has changed meanwhile, so the next sweep looks again
	case err != nil:
		s.putOff(err)
	case len(cmds) > 0:
		s.more = true
	}
	return err == nil && len(cmds) == 0
}
