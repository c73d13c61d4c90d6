package sweep

import "github.com/causeway-sync/causeway/vclock"

// Chores decides where a node writes ops that no client has sent. The zero value, which allows all, is for a core node and
// for an edge without a core.
//
// Many edges may carry a space that only one of them writes. The core does not take the ops of an edge that may only read,
// and it needs each expiry only once. So an edge expires only what its own clients have written to, and leaves the rest to
// the core. It hides such a session all the same; see [Idle.Overdue].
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
