package node

import (
	"slices"

	"github.com/causeway-sync/causeway/vclock"
)

// awayWriters returns the edges that have ops in a session's version and are known to be away, sorted by name.
func (n *Node) awayWriters(version vclock.Vector) (names []string) {
	for origin := range version.All() {
		if n.role.IsAway(origin.Node()) {
			names = append(names, origin.Node())
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}
