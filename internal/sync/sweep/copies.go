package sweep

import (
	"errors"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/copies"
	"github.com/causeway-sync/causeway/internal/sync/storeread"
	"github.com/causeway-sync/causeway/protocol/replica"
)

// settleCopies works on the next batch of sessions in which copies may have met their originals. It runs before the steps that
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
	if err != nil {
		s.putOff(err)
		return false
	}
	for _, cmd := range cmds {
		switch err := s.Host.Write(cmd); {
		case err == nil:
			s.more = true
		case Settled(err), errors.Is(err, session.ErrMessageRedacted): // the session has changed, so the next sweep looks again
		default:
			s.putOff(err)
			return false
		}
	}
	return len(cmds) == 0
}

// settleBeforeEmptying compares the copies of a session whose removed texts are about to go. A removal and its copy may have
// arrived since [Sweep.settleCopies].
func (s *Sweep) settleBeforeEmptying(g replica.Gone) {
	if !s.Settles {
		return
	}
	n := lookUp(s, func(r session.Reader) (*session.Unsettled, error) { return session.UnsettledAt(r, g.Space, g.Session) })
	if n != nil {
		s.settleOne(*n)
	}
}
