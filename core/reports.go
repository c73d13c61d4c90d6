package core

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/cluster/erasures"
	"github.com/causeway-sync/causeway/internal/cluster/reports"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/health"
	"github.com/causeway-sync/causeway/protocol/peers"
	"github.com/causeway-sync/causeway/protocol/replica"
)

func (c *Core) openReports() (err error) {
	cfg := reports.Config{Node: c.cfg.Node, Store: c.node, Bus: c.bus, Attached: c.attachedNodes, Cores: c.cfg.Nodes(), Wall: c.node.Wall,
		Revoked: c.revokedNodes, Erasures: c.erasures.Hear, Dropped: c.node.MessageDropped, Mark: c.node.UpgradeMark(), Log: c.log}
	cfg.Writers, cfg.Excluded, cfg.Restored = c.writingEdges, c.excludedEdges, c.node.Restored()
	cfg.Abroad = c.abroadEdges
	cfg.Owed = func() map[string]time.Duration { return c.delivery.lastOwed() } // the delivery is opened later
	if c.gate != nil {
		cfg.Connected = c.gate.Connected
	}
	c.reports, err = reports.Open(cfg)
	return err
}

// writingEdges is [reports.Config.Writers]. The store names the nodes that have written to a space, and the ledger those that may.
// Each other region answers for its own edges.
func (c *Core) writingEdges(space string) ([]string, error) {
	writers := map[string]bool{}
	err := c.node.View(func(r session.Reader) error {
		heads, err := replica.Heads(r, space)
		for _, h := range heads {
			writers[h.Origin.Node()] = true
		}
		return err
	})
	for _, m := range c.members() {
		wrote := writers[m.Name]
		delete(writers, m.Name)
		if m.Role != peers.Edge || m.Revoked {
			continue
		}
		if m.Waiting && wrote || erasures.Expects(c.placed(), c.region(), &m) && (wrote || m.Writes(space)) {
			writers[m.Name] = true
		}
	}
	delete(writers, c.cfg.Node)
	for _, stream := range c.bus.Streams() { // without certificates, these name a core node that is down
		for _, peer := range stream.Peers {
			delete(writers, peer.Node)
		}
	}
	return slices.Collect(maps.Keys(writers)), err
}

// abroadEdges is [reports.Config.Abroad].
func (c *Core) abroadEdges(away map[string]health.Heard) map[string]reports.AbroadEdge {
	placed := c.placed()
	if placed == nil || c.regions == nil {
		return nil
	}
	edges := map[string]service.EdgeStatus{}
	for _, e := range c.regions.Edges() {
		_, awayHere := away[e.Node]
		if e.Region != c.region() && (e.State == service.EdgeAway || awayHere && e.State == service.EdgeConnected) {
			edges[e.Node] = e
		}
	}
	var members []trust.Node
	c.ledger.Read(func(l *trust.Ledger) { members = l.NodesNamed(slices.Collect(maps.Keys(edges))...) })
	abroad := map[string]reports.AbroadEdge{}
	for i := range members {
		e := edges[members[i].Name]
		if verdict, known := reports.JudgeAbroad(placed, c.region(), &members[i], &e); known {
			abroad[e.Node] = verdict
		}
	}
	return abroad
}

// excludedEdges is [reports.Config.Excluded].
func (c *Core) excludedEdges(space string) map[string]bool {
	excluded, placed := map[string]bool{}, c.placed()
	for _, m := range c.members() {
		if m.Revoked || !m.Reads(space) || !placed.Entitles(m.Region, space) {
			excluded[m.Name] = true
		}
	}
	return excluded
}

// examine is for the API, which is opened before the reports.
func (c *Core) examine(ctx context.Context, edge string) (service.Examination, error) {
	return c.reports.Examine(ctx, edge)
}
