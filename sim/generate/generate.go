// Package generate makes random plans from seeds.
//
// The plan of a seed may change with this package. A plan that has found a fault or a seeded mistake is kept as a file.
package generate

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/sim/plan"
)

// settleTime is how long healed nodes of a drawn plan have to agree. The longest
// pauses of the machines are 30 s.
const settleTime = 4 * time.Minute

// Draw makes a random plan from a seed. Each seed enables only a few kinds of fault, so that faults do not mask each
// other (swarm testing).
//
// Source: Groce et al., Swarm Testing, ISSTA 2012.
func Draw(seed uint64, shape Shape) *plan.Plan {
	shape = shape.complete(seed)
	if shape.Regions > 1 {
		return drawRegions(seed, shape)
	}
	d := &generator{seed: seed, rng: plan.Rand(seed, "plan"), shape: shape}
	p := &d.plan
	p.Length = d.shape.Length/4 + d.upTo(d.shape.Length*3/4)
	p.Settle = settleTime
	p.Messages, p.Expect.Converge = d.oneIn(2), true
	d.nodes()
	d.network()
	d.workload()
	d.faults()
	d.using("texts").texts()
	d.using("guests").guests()
	d.using("details").details()
	d.using("time").time()
	d.using("focus").focus()
	d.using("site").site()
	d.using("age").addEndedFeeds()
	d.dropTypists()
	d.using("retention").retention()
	d.using("grace").grace()
	d.using("grow").grow()
	d.using("idle").idle()
	d.using("commit").commitOps()
	d.using("leaders")
	p.SpreadLeaders = d.oneIn(6)
	p.PackFrames = d.oneIn(4)
	lags := d.using("ahead").ahead()
	d.using("history").history()
	d.using("checkpoints").checkpoints()
	d.using("origins").powerCuts()
	d.using("files").files()
	d.using("rollouts").rollouts()
	d.using("tools").toolCalls()
	d.using("trust").revocations()
	d.using("memory").memorySnapshots()
	if shape.Backlog {
		d.using("limits").addLargeBacklog()
	} else {
		d.using("limits").shrinkLimits()
	}
	d.using("unsent").giveUps()
	if p.Budget > 0 { // a few ops for each round trip: what is written must get through in the end
		p.Window = 0
		each := 4 * (p.Net.Delay + p.Net.Jitter + 50*time.Millisecond)
		p.Workload.Every = max(p.Workload.Every, each*time.Duration(p.Workload.Clients*max(p.Workload.Batch, 1)/p.Budget))
		d.slowTypists(each / time.Duration(p.Budget))
	}
	d.departures()
	if lags {
		p.Window = 1
	}
	d.hardwareClocks()
	d.using("mixed").mixed()
	d.using("backlog").brokenBacklog()
	d.using("order").addSeenVersionsAndParents()
	d.using("wrong time").wrongTime()
	d.using("upload").uploadBatches()
	d.using("chain").chain() // last, because no fault may follow in its calm tail
	slices.SortStableFunc(p.Faults, func(a, b plan.Fault) int { return int(a.At - b.At) })
	return p
}

// generator builds one random plan.
type generator struct {
	seed  uint64
	rng   *rand.Rand
	shape Shape
	plan  plan.Plan
	cores []string
	edges []string
	hurt  map[string]bool // core nodes whose storage is harmed: at most a minority
}

// using switches to the random source of one part of the plan, so that a change to that part leaves the others alone.
func (d *generator) using(part string) *generator {
	d.rng = plan.Rand(d.seed, "plan", part)
	return d
}

func (d *generator) oneIn(in int) bool { return d.rng.IntN(in) == 0 }

func (d *generator) upTo(t time.Duration) time.Duration {
	return time.Duration(d.rng.Int64N(int64(t) + 1))
}

// between draws a duration between least and most, short ones more often; least if most is less.
func (d *generator) between(least, most time.Duration) time.Duration {
	for most > least && d.oneIn(2) {
		most = least + (most-least)/3
	}
	return least + d.upTo(max(most-least, 0))
}

func (d *generator) nodes() {
	for i := range d.shape.Cores {
		name := fmt.Sprintf("core-%d", i+1)
		d.cores = append(d.cores, name)
		d.plan.Nodes = append(d.plan.Nodes, plan.NodePlan{Name: name, Core: true, Drift: d.drift()})
	}
	for i := range d.shape.Edges {
		name := fmt.Sprintf("edge-%d", i+1)
		d.edges = append(d.edges, name)
		n := plan.NodePlan{Name: name, Spaces: []string{"*"}, Drift: d.drift(), Compress: d.oneIn(4)}
		if d.oneIn(4) {
			n.Spaces = nil
		}
		if d.oneIn(8) {
			n.Join = d.upTo(d.plan.Length)
		}
		if d.oneIn(6) {
			n.Offset = d.clockError()
		}
		d.plan.Nodes = append(d.plan.Nodes, n)
	}
}

// drift draws how wrong the rate of a clock is: as much as every clock may be.
func (d *generator) drift() float64 { return float64(d.rng.IntN(400)-200) / 4 }

// clockError draws how far a wall clock is off: seconds, an hour, years.
func (d *generator) clockError() time.Duration {
	far := [...]time.Duration{time.Second, time.Minute, time.Hour, 24 * time.Hour, 3 * 365 * 24 * time.Hour}
	t := d.upTo(far[d.rng.IntN(len(far))])
	if d.oneIn(2) {
		return -t
	}
	return t
}

func (d *generator) network() {
	q := &d.plan.Net
	q.Delay = d.between(time.Millisecond, 150*time.Millisecond)
	q.Jitter = d.upTo(q.Delay)
	if d.oneIn(2) {
		return
	}
	chance := func(most float64) plan.Chance {
		if d.oneIn(2) {
			return plan.Chance{}
		}
		return plan.Chance{P: d.rng.Float64() * most}
	}
	q.Loss, q.Duplicate, q.Reorder, q.Corrupt = chance(0.1), chance(0.1), chance(0.2), chance(0.02)
}

func (d *generator) workload() {
	l := &plan.Workload{Clients: 2 + d.rng.IntN(6), Sessions: 1 + d.rng.IntN(6), Every: d.between(time.Second, 8*time.Second),
		Roam: d.rng.Float64() * 0.3, Same: d.rng.Float64(), Keyed: d.rng.Float64(), Core: d.rng.Float64() * 0.5,
		Batch: 1 + d.rng.IntN(4), AtCores: d.oneIn(3)}
	l.Mix = map[plan.CallKind]int{}
	for k := plan.CallOpen; k <= plan.CallText; k++ {
		if weight := plan.DefaultMix[k]; weight > 0 && (k == plan.CallAppend || k == plan.CallRead || !d.oneIn(4)) {
			l.Mix[k] = weight
		}
	}
	if d.oneIn(4) {
		l.Mix[plan.CallErase] = 1
	}
	if d.oneIn(6) {
		l.TTL = d.between(5*time.Second, time.Minute)
	}
	if d.oneIn(4) {
		l.Spaces = []string{"default", "store-42"}
	}
	d.plan.Workload = l
}

func (d *generator) node() string {
	all := slices.Concat(d.cores, d.edges)
	return all[d.rng.IntN(len(all))]
}

func (d *generator) edge() string { return d.edges[d.rng.IntN(len(d.edges))] }
