package sim

import (
	"github.com/causeway-sync/causeway/internal/sync/syncconfig"
	"github.com/causeway-sync/causeway/protocol"
)

// settings returns what the plan tells the sync of this node, as a configuration does for a real node.
func (n *node) settings() syncconfig.Settings {
	p := n.w.plan
	if n.core != nil {
		return syncconfig.Settings{Keys: p.Config.For(syncconfig.Core), Retention: p.Retention, PackFrames: p.PackFrames, Limits: n.w.limits}
	}
	return syncconfig.Settings{
		Keys: p.Config.For(syncconfig.Edge), Neighbours: n.hasSite(), GuestIdle: n.plan.Guests,
		History: p.History, LinkTimeout: n.w.scale(protocol.QuietFor) / 2, Limits: n.w.limits,
	}
}
