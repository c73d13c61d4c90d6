package sim

import (
	"slices"
	"time"
)

// mornings has an edge of a site stop and start several times. Some of the copies that are restored or cloned
// were made while it was stopped, and do not know that they are copies.
func (d *drawing) mornings() {
	p, edge := &d.plan, []string{d.edge()}
	var nights []Fault
	for range 2 + d.rng.IntN(5) {
		nights = append(nights, Fault{Kind: Stop, At: d.upTo(p.Length), For: time.Second + d.upTo(2*time.Second), Nodes: edge})
	}
	p.Faults = append(p.Faults, nights...)
	for _, kind := range []FaultKind{Restore, Clone} {
		if d.one(2) || slices.ContainsFunc(p.Faults, func(f Fault) bool { return f.Kind == kind }) {
			continue
		}
		night := nights[d.rng.IntN(len(nights))]
		copied := night.At + night.For/2
		f := Fault{Kind: kind, At: copied + d.about(10*time.Millisecond, 40*time.Second), Nodes: edge, Silent: true, For: time.Second}
		if f.Ago = f.At - copied; kind == Clone {
			f.For = p.Length/4 + d.upTo(p.Length/4)
		}
		if f.At < p.Length {
			p.Faults = append(p.Faults, f)
		}
	}
}

// powerCuts has the edges of some plans with sites lose power now and then. Plans of the first seeds have none: tests
// name them.
func (d *drawing) powerCuts(seed uint64) {
	p := &d.plan
	if seed <= 1<<20 || !d.one(2) || !slices.ContainsFunc(p.Nodes, func(n NodePlan) bool { return n.Site != "" }) ||
		slices.ContainsFunc(p.Faults, func(f Fault) bool { return f.Silent }) {
		return
	}
	for i := d.rng.IntN(6); i > 0 && len(p.Expect.Without) == 0; i-- {
		p.Faults = append(p.Faults, Fault{Kind: Crash, At: d.upTo(p.Length), For: time.Second + d.upTo(2*time.Second), Nodes: []string{d.edge()}})
	}
}
