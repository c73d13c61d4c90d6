package core

import (
	"context"
	"time"

	"github.com/causeway-sync/causeway/internal/cluster/reports"
	"github.com/causeway-sync/causeway/internal/service"
)

func (c *Core) openReports() (err error) {
	cfg := reports.Config{Node: c.cfg.Node, Store: c.node, Bus: c.bus, Attached: c.attachedNodes, Cores: c.cfg.Nodes(), Wall: c.node.Wall,
		Revoked: c.revokedNodes, Erasures: c.erasures.Hear, Dropped: c.node.MessageDropped, Mark: c.node, Log: c.log}
	cfg.Owed = func() map[string]time.Duration { return c.delivery.lastOwed() } // the delivery is opened later
	if c.gate != nil {
		cfg.Connected = c.gate.Connected
	}
	c.reports, err = reports.Open(cfg)
	return err
}

// examine is for the API, which is opened before the reports.
func (c *Core) examine(ctx context.Context, edge string) (service.Examination, error) {
	return c.reports.Examine(ctx, edge)
}
