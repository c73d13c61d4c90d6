package loop

import (
	"time"

	"github.com/causeway-sync/causeway/session"
)

// eraseLabelled carries out requests to erase by label. Each node finishes the requests of its own clients. What
// arrives from other nodes is left to the core, so that not every edge writes the same erasures.
func (s *Sweep) eraseLabelled(then func()) {
	var due []session.DueErasure
	err := s.Host.View(func(r session.Reader) (err error) {
		due, err = session.DueErasures(r)
		return err
	})
	if err != nil {
		s.putOff(err)
	}
	waited := s.erasuresSince
	s.erasuresSince = make(map[string]time.Duration, len(due))
	each(due, func(d session.DueErasure, next func()) {
		since, waits := waited[d.Space]
		if !waits {
			since = s.Host.Ran()
		}
		s.erasuresSince[d.Space] = since
		switch {
		case d.Asked || s.judges(d.Space, since):
			s.more = true
			cmd := session.Command{Space: d.Space, Session: session.ErasureSession, Do: session.EraseDue{Arrived: !d.Asked}}
			s.try(func(then func(error)) { s.Host.Forget(cmd, then) }, next)
		case s.Whole == nil:
			s.inSteps(func(tx session.Tx) (bool, error) { return session.SkipArrived(tx, d.Space) }, next)
		default:
			next()
		}
	}, then)
}

// judges reports whether this node is now to check what has arrived in a space since a moment. Core nodes wait for
// different times, so usually one of them writes an erasure and the others find it.
func (s *Sweep) judges(space string, since time.Duration) bool {
	return s.Whole != nil && (s.Alone || s.Host.Ran() >= since+checkpointPause(s.Node)) && s.Whole(space) && s.Host.Level()
}
