package sweep

import (
	"cmp"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/author"
	"github.com/causeway-sync/causeway/internal/session/erase"
	"github.com/causeway-sync/causeway/internal/sync/callback"
	"github.com/causeway-sync/causeway/protocol/replica"
)

// carry brings what this node wrote to sessions that were cleared meanwhile to the next ones.
func (s *Sweep) carry(then func()) {
	late := lookUp(s, func(r session.Reader) ([]session.LateDot, error) {
		return author.LateCleared(r, s.Node, SweepBatch)
	})
	callback.Each(late, func(l session.LateDot, next func()) {
		cmd := session.Command{Space: l.Space, Session: l.Session, Actor: s.Node, Do: session.CarryLate{}}
		s.try(func(then func(error)) { s.Host.Forget(cmd, then) }, next)
	}, then)
}

// continuedPatience is how long a purge waits for the session that continues an erased one. Its opening is the next op of a feed.
const continuedPatience = time.Minute

// eraseContinued carries an erasure on over concurrent clearings; see [erase.Continued]. done says that the purge may begin.
// watch says that each commit of the purge must ask [isContinued] first.
func (s *Sweep) eraseContinued(g replica.Gone, then func(done, watch bool)) {
	var cmds []session.Command
	var waits bool
	if !s.Erases {
		then(true, false)
		return
	}
	err := s.Host.View(func(r session.Reader) (err error) {
		cmds, waits, err = erase.Continued(r, g.Space, g.Session)
		return err
	})
	if err != nil {
		s.putOff(err)
	}
	name := g.Space + "/" + g.Session
	if began := cmp.Or(s.continuing[name], s.Host.Ran()); (waits || err != nil) && s.Host.Ran() < began+continuedPatience {
		session.Assign(&s.continuing, name, began)
		then(false, false)
		return
	}
	delete(s.continuing, name)
	callback.Each(cmds, func(cmd session.Command, next func()) {
		s.try(func(then func(error)) { s.Host.Forget(cmd, then) }, next)
	}, func() { then(len(cmds) == 0, !waits && err == nil) })
}

// isContinued reports whether an erasure has yet to be carried on. A clearing can arrive at any moment of a purge, and the end of
// the purge deletes the note that brings the sweep back to the session.
func isContinued(r session.Reader, g replica.Gone) (bool, error) {
	cmds, waits, err := erase.Continued(r, g.Space, g.Session)
	return len(cmds) > 0 || waits, err
}
