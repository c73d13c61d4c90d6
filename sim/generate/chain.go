package generate

import (
	"fmt"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/sim/plan"
)

const (
	chainShops = 5                // spaces: more than two lists of small limits hold
	chainPause = 3 * time.Second  // between writes
	calmTail   = 90 * time.Second // the core has a minute to get ready, and is judged for the rest
)

// chain gives half of the plans with small limits more spaces and feeds than an attach lists at once. It also adds a
// calm tail: the faults end, a core node and an edge restart, and the writes in those spaces go on.
func (d *generator) chain() {
	p := &d.plan
	if !p.SmallLimits || !d.oneIn(2) {
		return
	}
	calm := p.Length
	d.endFaults()
	if p.Workload.Until == 0 {
		p.Workload.Until = calm
	}
	p.Length += calmTail

	var writers []string
	for _, n := range p.Nodes {
		if n.Region == p.Nodes[0].Region && (n.Core || slices.Contains(n.Spaces, "*")) { // the first region is never lost
			writers = append(writers, n.Name)
		}
	}
	for _, name := range []string{d.core(), d.edge()} {
		p.Faults = append(p.Faults, plan.Fault{Kind: plan.Stop, At: calm + time.Second, For: 2 * time.Second, Nodes: []string{name}})
	}
	// Each write opens a session, so that it needs no earlier one to have got through.
	at := max(calm-time.Minute, 0)
	for i := 0; at < p.Length; i++ {
		node := writers[d.rng.IntN(len(writers))]
		p.Calls = append(p.Calls, plan.Call{At: at, Client: "chain-" + node, Node: node, Kind: plan.CallOpen,
			Space: fmt.Sprint("shop-", i%chainShops), Session: fmt.Sprint("sale-", i)})
		at += chainPause
	}
	slices.SortStableFunc(p.Calls, func(a, b plan.Call) int { return int(a.At - b.At) })
}

// endFaults has all faults end by themselves when the healing would have ended them.
func (d *generator) endFaults() {
	p := &d.plan
	p.Faults = slices.DeleteFunc(p.Faults, func(f plan.Fault) bool { return f.At >= p.Length })
	for i := range p.Faults {
		f := &p.Faults[i]
		if !f.Permanent && !plan.Momentary(f.Kind) && (f.For == 0 || f.At+f.For > p.Length) {
			f.For = p.Length - f.At
		}
	}
}
