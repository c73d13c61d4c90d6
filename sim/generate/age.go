package generate

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/sim/plan"
)

// untilCovered is mostly long enough for a new origin to bring about a checkpoint, and for the nodes to drop the feeds that
// it covers.
const untilCovered = 15 * time.Second

// addEndedFeeds gives one plan in three many ended feeds, and a checkpoint for every new origin or two. Old disks and clones then
// come back with feeds that the other nodes have dropped from memory.
func (d *generator) addEndedFeeds() {
	p := &d.plan
	if len(p.Expect.Without) > 0 || len(d.edges) == 0 || !d.oneIn(3) { // a calm plan has no faults
		return
	}
	p.Wide = 1 + d.rng.IntN(2)
	for range 4 + d.rng.IntN(8) {
		d.restart(d.writingEdge(), d.upTo(p.Length))
	}
	for range d.rng.IntN(3) {
		d.restart(d.core(), d.upTo(p.Length))
	}
	if d.oneIn(2) {
		d.returnWithUnsentOps()
	}
	losesDisks := func(f plan.Fault) bool { return f.Kind == plan.Wipe && len(f.Nodes) > 1 }
	if slices.ContainsFunc(p.Faults, losesDisks) { // the edges must then have everything
		return
	}
	if !slices.ContainsFunc(p.Faults, func(f plan.Fault) bool { return f.Silent || f.Kind == plan.Clone }) {
		d.copyOfEndedFeed()
	}
	if core := d.core(); d.oneIn(2) && d.mayHurt(core) {
		at := p.Length/2 + d.upTo(p.Length/2)
		p.Faults = append(p.Faults, plan.Fault{Kind: plan.Restore, At: at, For: time.Second, Ago: at - d.upTo(at/2), Nodes: []string{core}})
	}
}

// writingEdge draws an edge, if possible one that has clients from the start.
func (d *generator) writingEdge() string {
	l := d.plan.Workload
	edges := slices.DeleteFunc(slices.Clone(d.edges), func(name string) bool { return len(l.Nodes) > 0 && !slices.Contains(l.Nodes, name) })
	if len(edges) == 0 {
		return d.edge()
	}
	return edges[d.rng.IntN(min(len(edges), l.Clients))]
}

// restart stops or kills a node for a moment.
func (d *generator) restart(node string, at time.Duration) {
	kind := [...]plan.FaultKind{plan.Stop, plan.Crash}[d.rng.IntN(2)]
	d.plan.Faults = append(d.plan.Faults, plan.Fault{Kind: kind, At: at, For: 100*time.Millisecond + d.upTo(time.Second), Nodes: []string{node}})
}

// returnWithUnsentOps has an edge write while it is cut off, and then stay off until a checkpoint has covered its feed.
func (d *generator) returnWithUnsentOps() {
	p, edge := &d.plan, []string{d.writingEdge()}
	cut := p.Length/8 + d.upTo(p.Length/4)
	off := cut + p.Length/8
	p.Faults = append(p.Faults,
		plan.Fault{Kind: plan.Partition, At: cut, For: off - cut + time.Second, Nodes: edge},
		plan.Fault{Kind: plan.Crash, At: off, For: untilCovered + d.upTo(untilCovered), Nodes: edge})
	d.restart(d.writingEdge(), off)
}

// copyOfEndedFeed copies a running edge, which writes some more and restarts. When a checkpoint has covered the ended feed, the
// copy runs and writes while it is cut off. If [generator.memorySnapshots] makes it a memory snapshot, it forks that feed.
func (d *generator) copyOfEndedFeed() {
	p, edge := &d.plan, d.writingEdge()
	copied := burstLength + d.upTo(p.Length/8)
	ended := copied + burstLength
	f := plan.Fault{Kind: plan.Clone, At: ended + untilCovered + d.upTo(untilCovered/2), For: p.Length / 4, Nodes: []string{edge}, Silent: true}
	if f.At+burstLength >= p.Length {
		return
	}
	p.Wide, f.Ago = 1, f.At-copied
	if d.oneIn(2) {
		f.Kind, f.For = plan.Restore, 100*time.Millisecond
	}
	d.restart(edge, ended)
	p.Faults = append(p.Faults, f, plan.Fault{Kind: plan.Partition, At: f.At - time.Second, For: burstLength + time.Second, Nodes: f.Nodes})
	for _, at := range []time.Duration{copied, ended, f.At} {
		d.burstOfOpens(edge, at)
	}
}

// burstLength is how long [generator.burstOfOpens] takes.
const burstLength = 4 * time.Second

// burstOfOpens has a client open a session at an edge every second. Such a write needs no earlier one to have got through.
func (d *generator) burstOfOpens(edge string, from time.Duration) {
	p := &d.plan
	for at := from + time.Second; at < from+burstLength; at += time.Second {
		p.Calls = append(p.Calls, plan.Call{At: at, Client: "age", Node: edge, Kind: plan.CallOpen, Space: "default",
			Session: fmt.Sprint("day-", at.Milliseconds())})
	}
	slices.SortStableFunc(p.Calls, func(a, b plan.Call) int { return cmp.Compare(a.At, b.At) })
}
