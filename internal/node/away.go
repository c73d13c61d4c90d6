package node

import (
	"cmp"
	"slices"

	"github.com/causeway-sync/causeway/internal/service"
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

// reportAllEdges adds the edges of the other regions to a core node's status. An edge that reports there is not unheard.
func (n *Node) reportAllEdges(st *service.Status) {
	core, isCore := n.role.(CoreRole)
	if !isCore || len(st.Regions) < 2 {
		return
	}
	st.Edges = core.Edges()
	st.Core.Unheard = slices.DeleteFunc(st.Core.Unheard, func(name string) bool {
		_, listed := slices.BinarySearchFunc(st.Edges, name, func(e service.EdgeStatus, name string) int { return cmp.Compare(e.Node, name) })
		return listed
	})
}
