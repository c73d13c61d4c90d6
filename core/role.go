package core

import (
	"context"
	"time"

	"github.com/causeway-sync/causeway/internal/node"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/sync/sweep"
	"github.com/causeway-sync/causeway/vclock"
)

// role implements [node.CoreRole]. Its longer methods are in the files of their subjects.
type role struct{ *Core }

var _ node.CoreRole = role{} // with a method missing, the node would run as an edge

func (role) Alone() bool { return false }

func (c role) Regions() node.Regions {
	if c.regions == nil {
		return node.OneRegion{}
	}
	return c.regions
}

func (c role) Signals() service.Wire { return c.signals }

func (c role) Cores() int { return c.cfg.Nodes() }

func (c role) Remove(ctx context.Context, name string) error { return c.bus.Remove(ctx, name) }

func (c role) CaughtUp() bool { return c.caughtUp() }

func (c role) Edges() []service.EdgeStatus {
	if c.regions == nil {
		return c.reports.Edges()
	}
	return c.regions.Edges()
}

func (c role) IsAway(edge string) bool { return c.reports.IsAway(edge) }

func (c role) EdgesUsing(edges []service.EdgeStatus, spaces []string) []service.EdgeStatus {
	return c.reports.Using(edges, spaces)
}

func (c role) EdgesHeard(space string, since time.Time) bool {
	return c.reports.HeardSince(space, since)
}

func (c role) EdgesAwaited(space string, since time.Time) ([]string, error) {
	return c.reports.Awaited(space, since)
}

func (c role) EdgesSettled(space string, op vclock.Dot) bool { return c.reports.Settled(space, op) }

func (c role) PeerHeard() bool { return c.reports.PeerHeard() }

func (c role) MaySend(node string, wait sweep.FreeingWait) bool { return c.reports.MaySend(node, wait) }
