package core

import (
	"fmt"
	"log/slog"

	"github.com/causeway-sync/causeway/internal/cluster/reports"
	"github.com/causeway-sync/causeway/internal/sync/health"
	"github.com/causeway-sync/causeway/protocol"
)

// mostEdges is how many edges a region of so many core nodes serves. The others must attach them all while one is down.
func mostEdges(nodes int) int {
	return min(max(nodes-1, 1)*protocol.MaxAttachments, reports.MaxEdges)
}

// tellLimits keeps the degraded modes of a fleet that is near a limit.
func (c *Core) tellLimits() {
	edges, most := c.reports.Count(), mostEdges(c.cfg.Nodes())
	here := c.attachedCount()
	c.noteMode("edges_near_limit", health.Near(edges, most) || health.Near(here, protocol.MaxAttachments), fmt.Sprintf(
		"this region has %d edges, and serves at most %d; this node has %d of at most %d", edges, most, here, protocol.MaxAttachments))

	used, limit, err := c.bus.TrustBytes()
	if err != nil {
		c.log.Debug("size of the trust stream not known", slog.Any("error", err))
		return
	}
	c.noteMode("trust_near_limit", limit > 0 && health.Near(used, limit), fmt.Sprintf("the trust records take %d of %d bytes", used, limit))
}

func (c *Core) noteMode(mode string, on bool, detail string) {
	if on {
		c.node.Degrade(mode, detail)
	} else {
		c.node.Recover(mode)
	}
}

func (c *Core) attachedCount() int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return len(c.attached)
}
