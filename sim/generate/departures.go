package generate

import (
	"cmp"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/sim/plan"
)

// largeWrites is about how many large values a drawn plan has at most.
const largeWrites = 24

// departures draws large values, labels, and edges that are retired or lost.
func (d *generator) departures() {
	d.using("shops")
	p, l := &d.plan, d.plan.Workload
	if d.oneIn(2) {
		calls := float64(l.Clients) * float64(p.Length) / float64(l.Every)
		l.Large = (0.3 + 0.7*d.rng.Float64()) * min(largeWrites/calls, 1)
	}
	if len(p.Expect.Without) > 0 { // a calm plan has no faults, and no time to wait for erasures
		return
	}
	if d.oneIn(3) {
		p.Labels = 10 + d.rng.IntN(40)
	}
	switch {
	case len(d.edges) > 1 && d.oneIn(5):
		d.deadNeighbour()
	case d.oneIn(8):
		p.Faults = append(p.Faults, plan.Fault{Kind: plan.Retire, At: d.upTo(p.Length), Nodes: []string{d.edge()}})
	case d.oneIn(12):
		p.Faults = append(p.Faults, plan.Fault{Kind: plan.Leave, At: p.Length - d.upTo(p.Length/4), Nodes: d.edges})
	}
}

// deadNeighbour cuts two neighbours off, and one of them dies. The other one has the only copies of the dead edge's
// writes when its link comes back, and that link is slow. It is retired then, or its clients go on at level core until
// all edges are lost.
func (d *generator) deadNeighbour() {
	p, order := &d.plan, d.rng.Perm(len(d.edges))
	pair := []string{d.edges[order[0]], d.edges[order[1]]}
	node := func(name string) *plan.NodePlan {
		return &p.Nodes[slices.IndexFunc(p.Nodes, func(n plan.NodePlan) bool { return n.Name == name })]
	}
	dead, carrier := node(pair[0]), node(pair[1])
	dead.Site, carrier.Site = "kiosk", "kiosk"
	if dead.Region != carrier.Region {
		dead.Region, dead.Spaces = carrier.Region, carrier.Spaces // its own spaces may be pinned elsewhere
	}
	cut, back := d.upTo(p.Length/8), p.Length/2+d.upTo(p.Length/8)
	slow := plan.Quality{Delay: 100*time.Millisecond + d.upTo(400*time.Millisecond), Bandwidth: 8000 + d.rng.IntN(32000)}
	p.Faults = append(p.Faults,
		plan.Fault{Kind: plan.Partition, At: cut, For: back - cut, Nodes: pair},
		plan.Fault{Kind: plan.Leave, At: back - d.upTo(p.Length/16), Nodes: pair[:1]},
		plan.Fault{Kind: plan.Degrade, At: back, For: p.Length - back, Nodes: pair[1:], Quality: slow})

	c := plan.Call{At: (cut + back) / 2, Client: "kiosk", Node: dead.Name, Space: "default", Session: "kiosk", Kind: plan.CallOpen}
	for range 2 + d.rng.IntN(8) {
		p.Calls = append(p.Calls, c)
		c.At, c.Kind, c.Bytes = c.At+d.upTo(p.Length/100), plan.CallAppend, d.rng.IntN(8<<10)
	}
	if d.oneIn(2) {
		p.Faults = append(p.Faults, plan.Fault{Kind: plan.Retire, At: back, Nodes: pair[1:]})
	} else {
		lost := back + d.upTo(p.Length-back)
		c.Node, c.Core, c.Bytes = carrier.Name, true, 0
		for c.At = back; c.At < min(lost, back+20*time.Second); c.At += time.Second {
			p.Calls = append(p.Calls, c)
		}
		p.Faults = append(p.Faults, plan.Fault{Kind: plan.Leave, At: lost, Nodes: d.edges})
	}
	slices.SortStableFunc(p.Calls, func(a, b plan.Call) int { return cmp.Compare(a.At, b.At) })
}
