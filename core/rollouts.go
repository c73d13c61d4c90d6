package core

import (
	"maps"
	"time"

	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/protocol"
)

// edges gives all edges as they told last.
func (c *Core) edges() []service.EdgeStatus {
	c.mu.Lock()
	attached := maps.Clone(c.attached)
	c.mu.Unlock()
	return c.reports.status(c.cfg.Node, attached, time.Now())
}

// leads tells of which spaces this node decides about rollouts: the one does that leads the space's stream.
func (c *Core) leads() func(space string) bool {
	led := map[int]bool{}
	for _, s := range c.bus.Streams() {
		led[s.Partition] = s.Leader == c.cfg.Node
	}
	return func(space string) bool { return led[protocol.Partition(space, c.cfg.Partitions)] }
}
