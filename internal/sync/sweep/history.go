package sweep

import (
	"cmp"
	"errors"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/internal/rollout"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/retention"
	"github.com/causeway-sync/causeway/internal/sync/backlog"
	"github.com/causeway-sync/causeway/internal/sync/callback"
	"github.com/causeway-sync/causeway/internal/sync/purge"
	"github.com/causeway-sync/causeway/internal/sync/storeread"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// The longest pauses between two rounds through all sessions.
const (
	leaveOutEvery = time.Hour
	leaveOutAgain = 5 * time.Minute // if the core stores had to be asked, or a space was not current
)

// leaveOut replaces the messages of idle sessions by stubs and outlines; see [Sweep.Settings].
func (s *Sweep) leaveOut(then func()) {
	if s.Settings.History == 0 || s.Alone || s.Host.Ran() < s.nextRound {
		then()
		return
	}
	before := SweepCutoff(s.Host.Cutoff(), s.Settings.History)
	var list []Idling
	var end bool
	err := s.Host.View(func(r session.Reader) error {
		var damage, err error
		list, end, damage, err = s.idle.Next(r, before, func(space string, d vclock.Dot) bool {
			stored := s.Host.Holds(space, d) && s.Host.Stored(space, d)
			s.unsure = s.unsure || !stored
			return stored
		})
		return errors.Join(err, damage)
	})
	if err != nil {
		s.putOff(err)
	}
	if s.more = s.more || !end; end {
		pause := min(s.Settings.History/4, leaveOutEvery)
		if s.unsure {
			pause = min(pause, leaveOutAgain)
		}
		s.nextRound, s.unsure = s.Host.Ran()+pause, false
	}
	callback.Each(list, func(one Idling, next func()) {
		s.inSteps(func(tx session.Tx) (bool, error) {
			return retention.Shed(tx, one.Space, one.Session, one.Version, before, purge.PurgeBatch)
		}, next)
	}, then)
}

// StaysWhole reports whether a session keeps its contents at every edge: applications need the versions of a
// rollout without the core, however old they are.
func StaysWhole(id string) bool { return strings.HasPrefix(id, rollout.Prefix) }

// Idling is a session whose contents an edge may leave out.
type Idling struct {
	Space, Session string
	Version        vclock.Vector // the core has all of it
}

// IdleSessions goes through the sessions of a store. The zero value begins.
type IdleSessions struct{ space, session string } // the last one that was looked at

// Next looks at [SweepBatch] sessions, and lists those for [retention.Shed]. holds tells what the core has, as
// for [Purgeable]. After the last session it begins again, and says so. A damaged session is passed over.
func (s *IdleSessions) Next(r session.Reader, before uint64, holds func(space string, d vclock.Dot) bool) (
	list []Idling, end bool, damage, err error,
) {
	spaces, err := replica.Spaces(r)
	left := SweepBatch
	for i := 0; i < len(spaces) && err == nil; i++ {
		space := spaces[i]
		if space < s.space {
			continue
		}
		if space > s.space {
			*s = IdleSessions{space: space}
		}
		var names []string
		names, err = session.SessionNames(r, space, s.session, left)
		for _, s.session = range names {
			version, err := retention.Outlinable(r, space, s.session, before)
			bad, err := storeread.SplitDamage(err)
			if err != nil {
				return nil, false, nil, err
			}
			if damage = cmp.Or(damage, bad); !version.IsEmpty() && !StaysWhole(s.session) && backlog.HoldsAll(space, version, holds) {
				list = append(list, Idling{space, s.session, version})
			}
		}
		if left -= len(names); left == 0 {
			return list, false, damage, err
		}
	}
	*s = IdleSessions{}
	return list, true, damage, err
}
