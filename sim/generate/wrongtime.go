package generate

import (
	"slices"
	"time"

	"github.com/causeway-sync/causeway/sim/plan"
)

// wrongTime has all time servers agree on a time that is hours ahead or behind, so that the nodes believe them. An edge is cut off
// before the servers are set right, and goes on labelling sessions by the wrong time. Sometimes its system clock is as wrong.
func (d *generator) wrongTime() {
	p := &d.plan
	if p.Labels == 0 || len(p.Time.Servers) == 0 || !d.oneIn(3) {
		return
	}
	lie, cut := 10*time.Minute+d.upTo(12*time.Hour), p.Length/8+d.upTo(p.Length/8)
	if d.oneIn(2) {
		lie = -lie
	}
	for i := range p.Time.Servers {
		s := &p.Time.Servers[i]
		s.Conduct, s.Lie, s.From, s.For = plan.Lying, lie, 0, cut
	}
	edge := d.edge()
	if d.oneIn(3) {
		p.Nodes[slices.IndexFunc(p.Nodes, func(n plan.NodePlan) bool { return n.Name == edge })].Offset = lie
	}
	p.Faults = append(p.Faults, plan.Fault{Kind: plan.Partition, At: cut, For: p.Length - cut, Nodes: []string{edge}})
}
