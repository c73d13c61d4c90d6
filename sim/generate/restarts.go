package generate

import (
	"slices"
	"time"

	"github.com/causeway-sync/causeway/sim/plan"
)

// restarts stops and starts an edge several times. It may also restore or clone a copy that was taken while the edge
// was stopped, and that cannot tell that it is a copy.
func (d *generator) restarts() {
	p, edge := &d.plan, []string{d.edge()}
	var stops []plan.Fault
	for range 2 + d.rng.IntN(5) {
		stops = append(stops, plan.Fault{Kind: plan.Stop, At: d.upTo(p.Length), For: time.Second + d.upTo(2*time.Second), Nodes: edge})
	}
	p.Faults = append(p.Faults, stops...)
	for _, kind := range []plan.FaultKind{plan.Restore, plan.Clone} {
		if d.oneIn(2) || slices.ContainsFunc(p.Faults, func(f plan.Fault) bool { return f.Kind == kind }) {
			continue
		}
		stop := stops[d.rng.IntN(len(stops))]
		copied := stop.At + stop.For/2
		f := plan.Fault{Kind: kind, At: copied + d.between(10*time.Millisecond, 40*time.Second), Nodes: edge, Silent: true, For: time.Second}
		f.Ago = f.At - copied
		if kind == plan.Clone {
			f.For = p.Length/4 + d.upTo(p.Length/4)
		}
		if f.At < p.Length {
			p.Faults = append(p.Faults, f)
		}
	}
}

// powerCuts has the edges of some plans with sites lose power now and then.
func (d *generator) powerCuts() {
	p := &d.plan
	if !d.oneIn(2) || !slices.ContainsFunc(p.Nodes, func(n plan.NodePlan) bool { return n.Site != "" }) ||
		slices.ContainsFunc(p.Faults, func(f plan.Fault) bool { return f.Silent }) {
		return
	}
	for i := d.rng.IntN(6); i > 0 && len(p.Expect.Without) == 0; i-- {
		p.Faults = append(p.Faults, plan.Fault{Kind: plan.Crash, At: d.upTo(p.Length), For: time.Second + d.upTo(2*time.Second), Nodes: []string{d.edge()}})
	}
}
