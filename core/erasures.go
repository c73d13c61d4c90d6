package core

import (
	"context"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/cluster/erasures"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/sync/erasure"
)

// openErasures makes the part that knows which nodes have finished erasures.
func (c *Core) openErasures() (err error) {
	seen := func(string) time.Time { return time.Time{} }
	if c.seen != nil {
		seen = c.seen.Last
	}
	c.erasures, err = erasures.Open(erasures.Config{Node: c.cfg.Node, Region: c.region(), Cores: c.cfg.Nodes(), Store: c.node, Bus: c.bus,
		Map: c.placed, Members: c.members, Replaced: c.replaced, Seen: seen, Edges: func() []service.EdgeStatus { return c.reports.Edges() },
		Attached: c.attachedNodes, Log: c.log})
	return err
}

// members lists the nodes that have or had a certificate.
func (c *Core) members() (nodes []trust.Node) {
	if c.ledger != nil {
		c.ledger.Read(func(b *trust.Ledger) { nodes = b.Nodes() })
	}
	return nodes
}

// replaced lists the earlier devices of edges, whose disks have left the cluster.
func (c *Core) replaced() (nodes []trust.Node) {
	if c.ledger != nil {
		c.ledger.Read(func(b *trust.Ledger) { nodes = b.LeftDevices() })
	}
	return nodes
}

// Survey asks all regions about erasures.
func (c role) Survey(ctx context.Context, ask erasure.Ask) ([]erasure.Region, error) {
	told, err := c.erasures.Region(ctx, ask)
	all := []erasure.Region{{Name: c.region(), Told: told, Heard: time.Now().UnixMilli()}}
	if err == nil && c.regions != nil {
		all = append(all, c.regions.Erasures(ctx, ask)...)
	}
	return all, err
}

// Concerned lists the regions that have or had a space.
func (c role) Concerned(space string) []string {
	if c.regions == nil {
		return nil
	}
	return c.regions.Concerned(space)
}
