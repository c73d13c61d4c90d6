package generate

import (
	"slices"
	"time"

	"github.com/causeway-sync/causeway/sim/plan"
)

// uploadBatches gives half of the plans such small frames that ordinary backlogs go up in batches. Plans that must agree
// soon, or that have a large backlog, keep their frames.
func (d *generator) uploadBatches() {
	p := &d.plan
	if len(p.Expect.Without) > 0 || p.Expect.Within > 0 || d.shape.Backlog || p.Budget > 0 || !d.oneIn(2) {
		return
	}
	// Whatever is written must get through in the end, also one frame at a time.
	const callsForEachOp = 300
	p.FrameOps = 1 + d.rng.IntN(2) + len(p.AllCalls(d.seed))/callsForEachOp
	if p.Corrections > 0 { // they come with a backlog of hundreds of ops, which are no calls
		p.FrameOps += 2
	}
	if d.oneIn(2) {
		p.OpenBatches = 1
		d.returnTogether()
	}
}

// returnTogether cuts all edges off, and lets them return over thin lines, on which batches stay open for a while.
func (d *generator) returnTogether() {
	p := &d.plan
	if len(d.edges) == 0 {
		return
	}
	at, away := d.upTo(p.Length/4), min(p.Length/2, time.Minute)
	thin := plan.Quality{Bandwidth: 4000 + d.rng.IntN(8000)}
	p.Faults = append(p.Faults,
		plan.Fault{Kind: plan.Partition, At: at, For: away, Nodes: slices.Clone(d.edges)},
		plan.Fault{Kind: plan.Degrade, At: at + away, For: p.Length / 4, Nodes: slices.Clone(d.edges), Quality: thin})
}
