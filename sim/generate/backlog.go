package generate

import (
	"slices"
	"time"

	"github.com/causeway-sync/causeway/sim/plan"
)

// brokenBacklog gives one plan in four an edge that corrects labels while it is cut off. Its link comes back slow, and then
// fails again and again in the middle of the backlog.
func (d *generator) brokenBacklog() {
	p := &d.plan
	if len(p.Expect.Without) > 0 || len(d.edges) == 0 || !d.oneIn(4) { // a calm plan has no faults
		return
	}
	edge := []string{d.edge()}
	back := p.Length / 8
	slow := plan.Quality{Delay: 100*time.Millisecond + d.upTo(400*time.Millisecond), Bandwidth: 2000 + d.rng.IntN(16000)}
	p.Corrections = 1 + d.rng.IntN(4)
	p.Faults = slices.Insert(p.Faults, 0,
		plan.Fault{Kind: plan.Partition, For: back, Nodes: edge},
		plan.Fault{Kind: plan.Degrade, At: back, For: p.Length - back, Nodes: edge, Quality: slow},
		plan.Fault{Kind: plan.Flap, At: back, For: p.Length - back, Nodes: edge, Up: 4*time.Second + d.upTo(12*time.Second),
			Down: 10*time.Second + d.upTo(30*time.Second)})
}
