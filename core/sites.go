package core

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/cluster/bus"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/sync/delivery"
	"github.com/causeway-sync/causeway/protocol/peers"
	"github.com/causeway-sync/causeway/vclock"
)

// This file says which edges have a write. Each core node knows that of the edges that were attached to it since its start.

// arrivalWait bounds the wait for a busy delivery loop, and for a core node that is down. Their edges then count as unknown.
const arrivalWait = 500 * time.Millisecond

// arrivals is [delivery.Delivery.Arrivals], from any goroutine.
func (d *deliverer) arrivals(space string, version vclock.Vector) (list []delivery.Arrival, err error) {
	done := make(chan struct{})
	look := func() {
		defer close(done)
		list, err = d.loop.Arrivals(space, version)
	}
	select {
	case d.looks <- look:
		<-done
		return list, err
	case <-time.After(arrivalWait):
		return nil, nil
	}
}

// serveArrivals answers the other core nodes until ctx ends.
func (c *Core) serveArrivals(ctx context.Context) error {
	stop, err := bus.ServeState(c.bus, c.log, bus.ArrivalSection, func(q bus.StateQuestion) (bus.CoreState, error) {
		version, err := vclock.ParseRecord(q.Version)
		if err != nil {
			return bus.CoreState{}, err
		}
		list, err := c.delivery.arrivals(q.Space, version)
		return bus.CoreState{Node: c.cfg.Node, Arrivals: list}, err
	})
	if err != nil {
		return err
	}
	defer stop()
	<-ctx.Done()
	return ctx.Err()
}

// Sites implements [node.CoreRole].
func (c role) Sites(ctx context.Context, space string, version vclock.Vector) ([]service.SiteCopy, error) {
	own, err := c.delivery.arrivals(space, version)
	if err != nil {
		return nil, err
	}
	if c.hasPeers() {
		question := bus.StateQuestion{Section: bus.ArrivalSection, Space: space, Version: version.String()}
		states, err := bus.AskStates(ctx, c.bus.Conn(), question, bus.WaitForAll(c.cfg.Nodes(), arrivalWait))
		if err != nil {
			return nil, err
		}
		for _, state := range states {
			own = append(own, state.Arrivals...)
		}
	}
	edges, known := c.edgesOf(space, own), byEdge(own)
	sites := make([]service.SiteCopy, len(edges))
	for i, e := range edges {
		sites[i] = service.SiteCopy{Node: e.Node, Site: e.Site, State: delivery.StateAt(known[e.Node], c.silenceOf(e))}
	}
	return sites, nil
}

// silenceOf returns the time since the last contact of an edge with the cluster.
func (c role) silenceOf(e service.EdgeStatus) time.Duration {
	if e.State == service.EdgeConnected && e.Core != c.cfg.Node {
		return 0
	}
	return time.Since(e.Contact)
}

func byEdge(list []delivery.Arrival) map[string][]delivery.Arrival {
	known := map[string][]delivery.Arrival{}
	for _, a := range list {
		known[a.Edge] = append(known[a.Edge], a)
	}
	return known
}

// edgesOf lists the edges of a space by name: those whose last report has it, those that took it at their last contact, and
// those whose certificates name it.
func (c role) edgesOf(space string, arrivals []delivery.Arrival) []service.EdgeStatus {
	all := c.Edges()
	edges := slices.DeleteFunc(c.EdgesUsing(slices.Clone(all), []string{space}), func(e service.EdgeStatus) bool {
		return e.State != service.EdgeConnected && e.Contact.IsZero()
	})
	listed, reported := map[string]bool{}, map[string]service.EdgeStatus{}
	for _, e := range edges {
		listed[e.Node] = true
	}
	for _, e := range all {
		reported[e.Node] = e
	}
	add := func(name string) {
		if e := reported[name]; !listed[name] {
			e.Node, listed[name] = name, true
			edges = append(edges, e)
		}
	}
	for _, a := range arrivals {
		if e, isEdge := reported[a.Edge]; isEdge && a.IsCurrent(c.silenceOf(e)) { // only the next report names a new visit
			add(a.Edge)
		}
	}
	deciders(c).readTrust(func(b *trust.Ledger) {
		for _, n := range b.Nodes() {
			if _, heard := reported[n.Name]; !heard && n.Role == peers.Edge && !n.Revoked && slices.Contains(n.Named(), space) {
				add(n.Name)
			}
		}
	})
	slices.SortFunc(edges, func(a, b service.EdgeStatus) int { return strings.Compare(a.Node, b.Node) })
	return edges
}
