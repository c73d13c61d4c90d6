package live

import (
	"context"
	"slices"
	"sync"

	"github.com/causeway-sync/causeway/internal/tool/linkproxy"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/sim/outage"
	"github.com/causeway-sync/causeway/sim/plan"
	"github.com/causeway-sync/causeway/vclock"
)

// metered implements [outage.Cluster] with the latest status of each node.
type metered struct {
	r *run

	mu     sync.Mutex // guards what follows; held while the meter calls the methods of outage.Cluster
	meter  *outage.Meter
	latest []*status // by node of the plan; nil while it does not answer
}

func newMetered(r *run) *metered {
	p := *r.plan
	p.Timing = plan.Timing{} // real nodes ignore it
	m := &metered{r: r, latest: make([]*status, len(p.Nodes))}
	m.meter = outage.New(&p, m)
	return m
}

// saw notes the status of a node, or nil if it gave none.
func (m *metered) saw(lane string, s *status) {
	node := slices.IndexFunc(m.r.plan.Nodes, func(n plan.NodePlan) bool { return n.Name == lane })
	if node < 0 {
		return // a clone
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	m.latest[node] = s
	if s == nil {
		return
	}
	backlog := 0
	for _, sp := range s.Spaces {
		backlog += sp.Backlog
	}
	m.meter.Backlog(node, backlog)
}

// keepLooking takes samples until ctx ends.
func (m *metered) keepLooking(ctx context.Context) {
	for pause(ctx, watchEvery) {
		m.mu.Lock()
		m.meter.Look(m.r.rec.now())
		m.mu.Unlock()
	}
}

// end takes a last sample of fresh statuses, and returns the result. The nodes must still run.
func (m *metered) end(ctx context.Context) *outage.Impact {
	for _, node := range m.r.healthy() {
		m.saw(node.lane, m.r.statusIfUp(ctx, node))
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	m.meter.Look(m.r.rec.now())
	return m.meter.End()
}

func (m *metered) Online(edge int) bool {
	s := m.latest[edge]
	return s != nil && s.Link != nil && s.Link.State == "attached"
}

func (m *metered) Holds(node int) *outage.Holdings {
	if m.latest[node] == nil {
		return nil
	}
	h := &outage.Holdings{Heads: map[protocol.Feed]vclock.Seq{}}
	for _, sp := range m.latest[node].Spaces {
		v, err := vclock.Parse(sp.Version)
		if err != nil {
			return nil // a short version: the catch-up is reported as unfinished
		}
		for origin, seq := range v.All() {
			h.Heads[protocol.Feed{Space: sp.Space, Origin: origin}] = seq
		}
	}
	return h
}

// Carries counts only the spaces that a node carries under every placement of the plan.
func (m *metered) Carries(node int, space string) bool {
	n := &m.r.plan.Nodes[node]
	for _, placed := range m.r.maps {
		if !m.r.carriesUnder(placed, n, space) {
			return false
		}
	}
	return m.r.carriesUnder(m.r.lastMap(), n, space)
}

func (m *metered) Traffic(edge int) (sent, received uint64) {
	net := m.r.net
	net.mu.Lock()
	defer net.mu.Unlock()
	for _, w := range net.wires {
		if w.owner == m.r.plan.Nodes[edge].Name {
			sent += w.proxy.Stats(linkproxy.ToTarget).Bytes
			received += w.proxy.Stats(linkproxy.FromTarget).Bytes
		}
	}
	return sent, received
}
