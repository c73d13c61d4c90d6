package sweep

import (
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/health"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
)

// relabelWaits has the time, by [Host.Ran], at which the sweep first met each [session.AwaitedRelabel]. before has the
// entries of the previous pass, and now has those of this pass.
type relabelWaits struct {
	before, now map[session.AwaitedRelabel]time.Duration
}

// endRelabelWaits deletes each [session.AwaitedRelabel] whose op has come, or will never come. In the second case an erasure by
// label goes on with the session.
func (s *Sweep) endRelabelWaits() {
	s.relabels = relabelWaits{before: s.relabels.now, now: map[session.AwaitedRelabel]time.Duration{}}
	over := lookUp(s, func(r session.Reader) (over []session.AwaitingSession, _ error) {
		all, err := session.AwaitingSessions(r, "")
		for i := 0; i < len(all) && len(over) < SweepBatch && err == nil; i++ {
			var changed bool
			_, changed, err = s.stillAwaited(r, all[i])
			if changed {
				over = append(over, all[i])
			}
		}
		return over, err
	})
	if len(over) == 0 {
		return
	}
	s.repeatIfFull(len(over))
	s.commit(func(tx session.Tx) error {
		for _, at := range over {
			left, _, err := s.stillAwaited(tx, at)
			if err == nil {
				err = session.PutAwaitedRelabels(tx, at.Space, at.Session, left)
			}
			if err != nil {
				return err
			}
		}
		return nil
	})
}

// stillAwaited returns the ops that may still come for a session, and whether its record has to change.
func (s *Sweep) stillAwaited(r session.Reader, at session.AwaitingSession) (left []session.AwaitedRelabel, changed bool, _ error) {
	missing, err := session.AwaitedRelabels(r, at.Space, at.Session)
	if err != nil {
		return nil, false, err
	}
	now := s.Host.Cutoff()
	for _, a := range missing {
		head, err := replica.HeadOf(r, protocol.Feed{Space: at.Space, Origin: a.Write.Origin})
		if err != nil {
			return nil, false, err
		}
		stored := head.Seq >= a.Write.Seq // otherwise the feed was cut back, or the space has left the node
		wait := FreeingWait{Seen: s.awaitedFor(a), Stored: time.Duration(now-min(now, a.Since)) * time.Millisecond}
		if stored && s.maySend(a.By.Origin.Node(), wait) {
			left = append(left, a)
		}
	}
	return left, len(left) == 0 || len(left) < len(missing), nil
}

// awaitedFor returns how long ago the sweep first met an entry.
func (s *Sweep) awaitedFor(a session.AwaitedRelabel) time.Duration {
	first, met := s.relabels.before[a]
	if !met {
		first = s.Host.Ran()
	}
	s.relabels.now[a] = first
	return s.Host.Ran() - first
}

// maySend is [Backlogs.MaySend]. An edge has no reports, and so waits for as long as a core node does without one.
func (s *Sweep) maySend(node string, wait FreeingWait) bool {
	if s.Backlogs.MaySend == nil {
		return wait.MaySend(health.Heard{}, false, time.Time{})
	}
	return s.Backlogs.MaySend(node, wait)
}

// awaitsRelabel reports whether a session awaits a change of a label. An erasure may have hidden it, and that op revives it.
func (s *Sweep) awaitsRelabel(o session.Over) bool {
	return lookUp(s, func(r session.Reader) (bool, error) {
		missing, err := session.AwaitedRelabels(r, o.Space, o.Session)
		return len(missing) > 0 || err != nil, err
	})
}
