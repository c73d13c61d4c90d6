package core

import (
	"time"

	"github.com/causeway-sync/causeway/internal/cluster/reports"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/protocol"
)

// leads tells of which spaces this node decides about rollouts: the one does that leads the space's stream, in its home.
func (c *Core) leads() func(space string) bool {
	led := map[int]bool{}
	for _, s := range c.bus.Streams() {
		led[s.Partition] = s.Leader == c.cfg.Node
	}
	return func(space string) bool {
		return c.own.Map().IsHome(c.region(), space) && led[protocol.Partition(space, c.cfg.Partitions)]
	}
}

func (c role) RolloutReports() []service.RolloutReport {
	known := reports.Known{Edges: c.Edges(), Members: c.members(), Unheard: c.unheardSinceRestore(), Placed: c.placed()}
	return c.reports.ForRollouts(known, time.Now())
}
