package sim

import (
	"errors"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/completeness"
	"github.com/causeway-sync/causeway/sim/check"
	"github.com/causeway-sync/causeway/sim/ledger"
	"github.com/causeway-sync/causeway/sim/observe"
)

// gaps gives what a node knows of writes that it lacks, for a call that is about to be served. Unlike the API, it does
// not wait for what the client's version names. stale says that the space is a guest's old copy.
func (n *node) gaps(c *check.Call, stale bool) completeness.Gaps {
	var g completeness.Gaps
	if stale {
		g.Seen = time.UnixMilli(1)
	}
	if c.Do == check.ReadAll {
		return g
	}
	g.Filling = n.half.loop.Availability.MayLack(c.Space, c.Session) || n.core != nil && !n.core.caughtUp()
	if c.Last != "" {
		last, _ := versionOf(c.Last)
		whole := false
		err := n.inspect(func(r session.Reader) (err error) {
			whole, err = n.half.ahead.Covers(r, c.Space, c.Session, last)
			return err
		})
		g.Behind = !whole || err != nil // what is damaged cannot be shown to be there
		c.Reused = !g.Behind && n.w.reusesNumber(c.Space, last)
	}
	return g
}

// judgeAbsence notes what the client of a call is told if err says that something is not there. The history keeps
// what the store said too, so that a node is still found out which forgets what it has shown.
func (n *node) judgeAbsence(id int, g completeness.Gaps, err error) {
	c := &n.w.history.Calls[id]
	if c.Seen != nil && c.Seen.Gone == observe.Gone(session.ErrNoSession) {
		err = session.ErrNoSession
	}
	_, c.Away = errors.AsType[*completeness.AwayError](g.Judge(err))
	if c.Away {
		n.w.facts["told_away"]++
	} else if errors.Is(err, session.ErrNoSession) {
		if c.Reused {
			n.w.excusedInRun[ledger.ReadInFork.Name]++
		}
		n.checkRefilled(c)
	}
}

// checkRefilled is an oracle: a core node that alone lost its storage does not deny a session that was acknowledged at
// level core before that, and that all other core nodes show.
func (n *node) checkRefilled(c *check.Call) {
	if n.core == nil || n.fell == 0 || len(n.area.cores) == 1 {
		return
	}
	for _, other := range n.area.cores {
		if other != n && !other.hasSession(c.Space, c.Session) {
			return
		}
	}
	n.w.judged["a node that is refilled denies no session"]++
	for i := range n.w.history.Calls {
		if o := &n.w.history.Calls[i]; o.Core && o.End < n.fell && o.Space == c.Space && o.Session == c.Session {
			sourceHarmed := func(other *node) bool {
				return other != n && (other.lost > 0 || other.lostOrRotted(topic{c.Space, c.Session}))
			}
			if slices.ContainsFunc(n.area.cores, sourceHarmed) && n.w.except(sessionHarmed, n.lane, c.ID) {
				return
			}
			n.w.problem("a node that is refilled denies no session", n.lane, "%s of %s is denied; call %d had it at level core at %v",
				c.Session, c.Space, i, o.End)
			return
		}
	}
}

// hasSession reports whether a node's store has something of a session.
func (n *node) hasSession(space, id string) (yes bool) {
	err := n.inspect(func(r session.Reader) error {
		v, err := session.Vector(r, space, id)
		yes = !v.IsEmpty()
		return err
	})
	return yes && err == nil
}
