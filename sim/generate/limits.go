package generate

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/internal/sync/sweep"
	"github.com/causeway-sync/causeway/internal/sync/writes"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/sim/plan"
)

// shrinkLimits gives one plan in eight small limits. Calm plans are left alone, because they must agree at once.
func (d *generator) shrinkLimits() {
	p := &d.plan
	if len(p.Expect.Without) == 0 && d.oneIn(8) {
		p.SmallLimits = true
		d.crowd()
	}
}

// addLargeBacklog adds a pile of work, or more spaces than the answer to an attach can list; see [Shape].Backlog.
func (d *generator) addLargeBacklog() {
	p := &d.plan
	p.Expect.Within, p.Expect.Without = 0, nil // the plan is no longer calm
	// With tiny frames, windows or links the backlog would not get through in time.
	p.Budget, p.Window, p.CommitOps, p.Links = 0, 0, 0, nil
	if kind := d.rng.IntN(2*len(piles) + 1); kind < 2*len(piles) {
		piles[kind/2](d, d.pileUp())
	} else {
		d.manySpaces()
	}
	slices.SortStableFunc(p.Calls, func(a, b plan.Call) int { return cmp.Compare(a.At, b.At) })
}

// manySpaces opens more spaces than the answer to an attach can list.
func (d *generator) manySpaces() {
	p := &d.plan
	for i := range protocol.MaxSpacesPerNode + 1 + d.rng.IntN(50) {
		p.Calls = append(p.Calls, plan.Call{At: time.Duration(i) * 5 * time.Millisecond, Client: "opener",
			Node: d.cores[i%len(d.cores)], Space: fmt.Sprintf("shop-%04d", i), Session: "s0", Kind: plan.CallOpen, Keyed: true})
	}
}

// crowd adds what some small limits need: more spaces than an edge has room for as guests, and damaged ops in a row.
func (d *generator) crowd() {
	p := &d.plan
	if l := p.Workload; slices.ContainsFunc(p.Nodes, func(n plan.NodePlan) bool { return n.Guests > 0 }) {
		l.Spaces = append(l.Spaces, "store-43", "store-44")
		l.Clients = max(l.Clients, len(l.Spaces))
	}
	for i := range p.Faults {
		if f := &p.Faults[i]; f.Kind == plan.BitFlip && f.Class == "op" {
			f.Class = "run"
			if p.Messages { // some answers are forged then
				p.Net.Corrupt.P = max(p.Net.Corrupt.P, 0.001)
			}
		}
	}
}

// piles add calls to a plan. Each is given a call with the time and place at which the pile begins.
var piles = [...]func(*generator, plan.Call){(*generator).manyOps, (*generator).manyBytes, (*generator).manySessions, (*generator).manyStarts}

// pileTime is how long a pile takes to be written.
const pileTime = 10 * time.Second

// pileUp cuts an edge off while a pile is written there. One core node and one other edge are away until the pile has
// reached the core, so that they get it at once. In half of these plans the edge has just been put back to a memory
// snapshot, so that the whole pile is on a fork.
func (d *generator) pileUp() plan.Call {
	p, edge := &d.plan, d.edge()
	p.Length = max(p.Length, 6*pileTime)
	for i := range p.Nodes {
		if p.Nodes[i].Name == edge {
			p.Nodes[i].Join = 0
		}
	}
	at := pileTime + d.upTo(p.Length-6*pileTime)
	away := []string{d.core()}
	if i := slices.IndexFunc(d.edges, func(other string) bool { return other != edge }); i >= 0 {
		away = append(away, d.edges[i])
	}
	p.Faults = append(p.Faults, plan.Fault{Kind: plan.Partition, At: at, For: 2 * pileTime, Nodes: []string{edge}},
		plan.Fault{Kind: plan.Stop, At: at + pileTime, For: 3 * pileTime, Nodes: away})
	first := plan.Call{At: at + time.Second, Client: "pile", Node: edge, Space: "default", Session: "pile", Kind: plan.CallOpen, Keyed: true}
	if d.oneIn(2) {
		forgotten := first
		forgotten.At, forgotten.Session = at-3*time.Second, "before-the-pile"
		p.Calls = append(p.Calls, forgotten)
		p.Faults = append(p.Faults, plan.Fault{Kind: plan.Restore, At: at, For: time.Second / 2, Ago: 4 * time.Second, Nodes: []string{edge}, Memory: true})
	}
	return first
}

// pile adds count calls that are spread over the time of a pile.
func (d *generator) pile(first plan.Call, count int, change func(i int, c *plan.Call)) {
	for i := range count {
		c := first
		c.At += pileTime * time.Duration(i) / time.Duration(count)
		change(i, &c)
		d.plan.Calls = append(d.plan.Calls, c)
	}
}

// manyOps writes more ops than fit into a frame, a delivery or a commit, and erases some hundred of them.
func (d *generator) manyOps(first plan.Call) {
	const sessions, rounds, batch = 6, 12, 32
	d.pile(first, sessions*(rounds+2), func(i int, c *plan.Call) {
		c.Session = fmt.Sprintf("pile-%d", i%sessions)
		switch round := i / sessions; {
		case round == 0:
		case round <= rounds:
			c.Kind, c.Batch = plan.CallAppend, batch
		case i%sessions == 0:
			c.Kind, c.At = plan.CallErase, first.At+4*pileTime
		default:
			c.Kind = plan.CallPatch
		}
	})
}

// manyBytes writes more bytes than fit into a frame, and more counters than an answer shows at once. It also retries a
// patch whose answer is too large to be kept.
func (d *generator) manyBytes(first plan.Call) {
	d.plan.SmallLimits = true // for the bytes that wait for credit
	d.pile(first, 200, func(i int, c *plan.Call) {
		switch {
		case i == 0:
		case i == 1:
			c.Kind, c.Bytes, c.Retries = plan.CallPatch, writes.MaxAnswerBytes, []plan.Retry{{After: time.Second, Always: true}}
		case i%5 == 0:
			c.Kind, c.Bytes = plan.CallAppend, 32<<10
		default:
			c.Kind, c.Target = plan.CallAdd, i
		}
	})
}

// manySessions opens more sessions at once than one pass of a sweep looks at, and lets them expire.
func (d *generator) manySessions(first plan.Call) {
	d.pile(first, sweep.SweepBatch+20, func(i int, c *plan.Call) {
		c.At, c.Session, c.TTL = first.At, fmt.Sprintf("pile-%d", i), 5*time.Second
	})
}

// manyStarts restarts the edge after each write, so that it has more origins than one delivery has frames.
func (d *generator) manyStarts(first plan.Call) {
	const starts = protocol.MaxDeliverFrames + 16
	const each = pileTime / starts
	d.pile(first, starts, func(i int, c *plan.Call) {
		if i > 0 {
			c.Kind = plan.CallAppend
		}
		d.plan.Faults = append(d.plan.Faults, plan.Fault{Kind: plan.Stop, At: c.At + each/2, For: each / 4, Nodes: []string{c.Node}})
	})
}
