package core

import (
	"cmp"
	"context"
	"log/slog"
	"time"

	"github.com/causeway-sync/causeway/internal/cluster/corestate"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/sync/syncconfig"
	"github.com/causeway-sync/causeway/protocol"
)

// The core decides whether the cluster clears sessions in place, and tells its edges. A node that is known to be older rules
// that out. A node that is silent leaves the last decision as it is.

// releasesEvery is the pause between two decisions.
const releasesEvery = time.Second

// watchReleases keeps the decision up to date until ctx ends.
func (c *Core) watchReleases(ctx context.Context) error {
	return lifecycle.Every(ctx, releasesEvery, func() {
		var states []corestate.State
		var err error
		if c.hasPeers() {
			if states, err = c.bus.States(ctx, releasesEvery); err != nil {
				c.log.Debug("the other core nodes are not asked for their releases", slog.Any("error", err))
				return
			}
		}
		for _, s := range states {
			c.reports.NoteMute(s.Node, false) // core nodes attach too, but tell their release in their state
		}
		before := c.node.ClearsInPlace()
		if c.node.SetClearing(ctx, c.decideClearing(states)); c.node.ClearsInPlace() != before {
			c.delivery.input(ctx, protocol.InPlace{Is: !before})
		}
	})
}

// decideClearing takes the answers of the region's core nodes.
func (c *Core) decideClearing(states []corestate.State) service.ClearingStatus {
	reason, settled := c.ownLegacy(), c.node.ClearsInPlace()
	for _, s := range states {
		if reason = cmp.Or(reason, s.Legacy); !s.Removes {
			reason = "core node " + s.Node + " has a release before 0.5.0"
		}
	}
	if c.hasPeers() && len(states) < c.cfg.Nodes() && !settled {
		reason = cmp.Or(reason, "a core node has not said which release it has")
	}
	c.legacy.Store(new(reason))
	if c.regions != nil {
		abroad, silent := c.regions.Legacy()
		if reason = cmp.Or(reason, abroad); silent != "" && !settled {
			reason = cmp.Or(reason, "region "+silent+" has not said which release it has")
		}
	}
	return service.ClearingStatus{InPlace: reason == "", Reason: cmp.Or(reason, service.AllUpgraded)}
}

// ownLegacy returns the reason against clearing in place that this node knows without asking, or "".
func (c *Core) ownLegacy() string {
	if c.cfg.Sync.Clearing == syncconfig.ClearLegacy {
		return c.cfg.Node + " has the setting clearing: legacy"
	}
	if edge := c.reports.Older(); edge != "" {
		return "edge " + edge + " had a release before 0.5.0 when it last reported"
	}
	return ""
}
