package sweep

import (
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/hidden"
	"github.com/causeway-sync/causeway/vclock"
)

// Chores decides where a node writes ops that no client has sent. The zero value, which allows all, is for a core node and
// for an edge without a core.
//
// Many edges may carry a space that only one of them writes. The core does not take the ops of an edge that may only read,
// and it needs each expiry only once. So an edge expires only what its own clients have written to, and leaves the rest to
// the core. It hides such a session all the same; see package hidden.
type Chores struct {
	Edge string // the name of an edge with a core
	// Closed reports whether the edge may only read a space, or is giving it up. It may be nil.
	Closed func(space string) bool
}

// MayWrite reports whether the node may write anything of its own into a space.
func (c Chores) MayWrite(space string) bool { return c.Closed == nil || !c.Closed(space) }

// MayExpire reports whether the node writes the expiry of a session with this version, or of a Redis key in it.
func (c Chores) MayExpire(space string, version vclock.Vector) bool {
	return c.MayWrite(space) && (c.Edge == "" || hasOpOf(version, c.Edge))
}

func hasOpOf(version vclock.Vector, node string) bool {
	for origin := range version.All() {
		if origin.Node() == node {
			return true
		}
	}
	return false
}

// hideOverdue notes the sessions that the node leaves to the core, and returns the others.
func (s *Sweep) hideOverdue(due []session.Due) (others []session.Due) {
	var fresh []session.Due
	for _, d := range due {
		if !d.Idle || s.Chores.MayExpire(d.Space, d.Version) {
			others = append(others, d)
		} else if !lookUp(s, func(r session.Reader) (bool, error) { return hidden.Has(r, d.Space, d.Session, d.Version) }) {
			fresh = append(fresh, d)
		}
	}
	fresh = slices.DeleteFunc(fresh, func(d session.Due) bool { return d.Expires > s.Host.Cutoff() }) // see [Sweep.expireOne]
	if len(fresh) == 0 {
		return others
	}
	s.repeatIfFull(len(fresh) + len(others))
	s.commit(func(tx session.Tx) error {
		for _, d := range fresh {
			if err := hidden.Note(tx, d.Space, d.Session, d.Version); err != nil {
				return err
			}
		}
		return nil
	})
	return others
}

// dropHiddenNotes looks at the next batch of those notes, and deletes each whose session has changed, as by the core's expiry.
func (s *Sweep) dropHiddenNotes() {
	if s.Chores.Edge == "" {
		return
	}
	outdated := lookUp(s, func(r session.Reader) (keys [][]byte, err error) {
		keys, s.hiddenFrom, err = hidden.Outdated(r, s.hiddenFrom, SweepBatch)
		return keys, err
	})
	if len(outdated) == 0 {
		return
	}
	s.repeatIfFull(len(outdated))
	s.commit(func(tx session.Tx) error {
		for _, key := range outdated {
			if err := tx.Delete(key); err != nil {
				return err
			}
		}
		return nil
	})
}
