package sweep

import (
	"cmp"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/author"
	"github.com/causeway-sync/causeway/internal/session/erase"
	"github.com/causeway-sync/causeway/protocol/replica"
)

// carryLate finds this node's writes to sessions that were cleared meanwhile, and copies them to the next sessions.
func (s *Sweep) carryLate() {
	late := lookUp(s, func(r session.Reader) ([]session.LateDot, error) {
		return author.LateCleared(r, s.Node, SweepBatch)
	})
	for _, l := range late {
		if !s.Chores.MayWrite(l.Space) {
			continue
		}
		cmd := session.Command{Space: l.Space, Session: l.Session, Actor: s.Node, Do: session.CarryLate{}}
		if err := s.Host.WriteInReserve(cmd); err != nil {
			s.putOff(err)
		}
	}
}

// continuedPatience is how long a purge waits for the session that continues an erased one. Its opening is the next op of a feed.
const continuedPatience = time.Minute

// eraseContinued extends an erasure to the sessions that concurrent clearings have begun; see [erase.Continued].
// ready says that the purge may begin. watch says that each commit of the purge must ask [isContinued] first.
func (s *Sweep) eraseContinued(g replica.Gone) (ready, watch bool) {
	if !s.Erases {
		return true, false
	}
	var cmds []session.Command
	var waits bool
	err := s.Host.View(func(r session.Reader) (err error) {
		cmds, waits, err = erase.Continued(r, g.Space, g.Session)
		return err
	})
	if err != nil {
		s.putOff(err)
		waits = true
	}

	name := g.Space + "/" + g.Session
	began := cmp.Or(s.continuing[name], s.Host.Ran())
	if waits && s.Host.Ran() < began+continuedPatience {
		session.Assign(&s.continuing, name, began)
		return false, false
	}
	delete(s.continuing, name)

	for _, cmd := range cmds {
		if err := s.Host.WriteInReserve(cmd); err != nil {
			s.putOff(err)
		}
	}
	return len(cmds) == 0, !waits
}

// isContinued reports whether an erasure has yet to be carried on. A clearing can arrive at any moment of a purge, and the end of
// the purge deletes the note that brings the sweep back to the session.
func isContinued(r session.Reader, g replica.Gone) (bool, error) {
	cmds, waits, err := erase.Continued(r, g.Space, g.Session)
	return len(cmds) > 0 || waits, err
}
