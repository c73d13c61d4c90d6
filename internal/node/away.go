package node

import (
	"cmp"
	"context"
	"slices"

	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/vclock"
)

// awayNodes tells clients which nodes do not sync at present, and so may have writes that this node lacks.
type awayNodes struct {
	role       Role
	coreIsAway func() bool // reports whether the node is an edge that is not attached to its core
}

// writersOf returns the edges that have ops in a session's version and are known to be away, sorted by name.
func (a *awayNodes) writersOf(version vclock.Vector) (names []string) {
	for origin := range version.All() {
		if a.role.IsAway(origin.Node()) {
			names = append(names, origin.Node())
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// reportAllEdges adds the edges of the other regions to a core node's status. An edge that reports there is not unheard.
func (a *awayNodes) reportAllEdges(st *service.Status) {
	core, isCore := a.role.(CoreRole)
	if !isCore || len(st.Regions) < 2 {
		return
	}
	st.Edges = core.Edges()
	st.Core.Unheard = slices.DeleteFunc(st.Core.Unheard, func(name string) bool {
		_, listed := slices.BinarySearchFunc(st.Edges, name, func(e service.EdgeStatus, name string) int { return cmp.Compare(e.Node, name) })
		return listed
	})
}

// AwaySites implements [service.Eraser].
func (a *awayNodes) AwaySites(_ context.Context, space string) ([]service.AwaySite, error) {
	return a.sitesOf([]string{space}), nil
}

// sitesOf lists the nodes that do not sync, and may write to one of the spaces. nil stands for all spaces.
func (a *awayNodes) sitesOf(spaces []string) (away []service.AwaySite) {
	core, isCore := a.role.(CoreRole)
	if !isCore {
		if a.coreIsAway() {
			away = append(away, service.AwaySite{Node: "core"})
		}
		return away
	}
	edges := slices.DeleteFunc(core.Edges(), func(e service.EdgeStatus) bool { return e.State == service.EdgeConnected })
	if spaces != nil {
		edges = core.EdgesUsing(edges, spaces)
	}
	for _, e := range edges {
		away = append(away, service.AwaySite{Node: e.Node, Site: e.Site, Contact: e.Contact})
	}
	return away
}

// Sites implements [service.SiteLister].
func (a *awayNodes) Sites(ctx context.Context, space string, version vclock.Vector) ([]service.SiteCopy, error) {
	if core, isCore := a.role.(CoreRole); isCore {
		return core.Sites(ctx, space, version)
	}
	return nil, nil
}
