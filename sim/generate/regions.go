package generate

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/sim/plan"
)

// pinnedSpace is the space that drawn plans pin.
const pinnedSpace = "patients"

// drawRegions is [Draw] for a shape with several regions.
func drawRegions(seed uint64, shape Shape) *plan.Plan {
	d := &generator{seed: seed, rng: plan.Rand(seed, "plan", "regions"), shape: shape}
	p := &d.plan
	p.Length, p.Settle = d.shape.Length/3+d.upTo(d.shape.Length*2/3), 2*settleTime
	p.Messages, p.Identities, p.Expect.Converge = d.oneIn(3), true, true
	names := []string{"eu", "us", "ap"}[:2+d.rng.IntN(min(shape.Regions, 3)-1)]
	cores := d.regionNodes(names)
	d.network()
	d.workload()
	l := p.Workload
	l.Spaces, l.Nodes, l.Remote = []string{"default", "store-42", pinnedSpace}, nil, d.rng.Float64()
	l.Clients = max(l.Clients, len(l.Spaces))
	l.Every = max(l.Every, p.Length*time.Duration(l.Clients)/200)
	d.cores = cores[names[d.rng.IntN(len(names))]] // the usual faults befall one region
	d.faults()
	d.time()
	d.retention()
	d.toolCalls()
	d.memorySnapshots()
	p.PackFrames, p.SpreadLeaders, p.SmallLimits = d.oneIn(4), d.oneIn(2), d.oneIn(4)
	if d.oneIn(3) {
		p.Wide = 2
	}
	lost := d.regionFaults(names, cores)
	d.placements(names, lost)
	if lost == "" && d.oneIn(6) {
		d.moveInCut(names, cores)
	}
	d.using("age").addEndedFeeds()
	d.using("returns")
	if lost == "" && d.oneIn(2) {
		d.removedReturns(names, cores)
	}
	d.departures()
	d.hardwareClocks()
	d.using("mixed").mixed()
	d.using("backlog").brokenBacklog()
	d.using("order").addSeenVersionsAndParents()
	d.using("upload").uploadBatches()
	d.using("chain").chain() // last, because no fault may follow in its calm tail
	slices.SortStableFunc(p.Faults, func(a, b plan.Fault) int { return cmp.Compare(a.At, b.At) })
	slices.SortStableFunc(p.Place, func(a, b plan.Placement) int { return cmp.Compare(a.At, b.At) })
	return p
}

// regionNodes draws regions of unequal size, and returns the names of their core nodes.
func (d *generator) regionNodes(names []string) map[string][]string {
	p, cores := &d.plan, map[string][]string{}
	for _, name := range names {
		for i := range []int{1, d.shape.Cores}[d.rng.IntN(2)] {
			cores[name] = append(cores[name], fmt.Sprintf("%s-%d", name, i+1))
			p.Nodes = append(p.Nodes, plan.NodePlan{Name: cores[name][i], Core: true, Region: name})
		}
		d.cores = append(d.cores, cores[name]...)
	}
	for i := range d.shape.Edges {
		n := plan.NodePlan{Name: fmt.Sprint("edge-", i+1), Region: names[i%len(names)], Compress: d.oneIn(3)}
		n.Spaces = [][]string{nil, {"*"}, {"store-42"}}[d.rng.IntN(3)]
		if i == 0 && d.oneIn(2) {
			n.Spaces = []string{pinnedSpace}
		}
		if n.Spaces == nil && d.oneIn(2) {
			n.Guests = d.between(5*time.Second, time.Minute)
		}
		p.Nodes, d.edges = append(p.Nodes, n), append(d.edges, n.Name)
	}
	return cores
}

// regionFaults draws what befalls whole regions, and returns the one that is lost for good, if any.
func (d *generator) regionFaults(names []string, cores map[string][]string) (lost string) {
	p := &d.plan
	for range d.rng.IntN(4) {
		order := d.rng.Perm(len(names))
		f := plan.Fault{Kind: plan.Partition, At: d.upTo(p.Length * 2 / 3), For: d.upTo(p.Length) + time.Second, Nodes: cores[names[order[0]]]}
		switch d.rng.IntN(4) {
		case 0:
			f.Peers, f.Direction = cores[names[order[1]]], plan.Direction(d.rng.IntN(3))
		case 1:
			f.Peers = []string{d.edge()}
		case 2: // what the region takes last does not cross
			p.Faults = append(p.Faults, plan.Fault{Kind: plan.Partition, At: max(f.At-10*time.Second, 0), For: f.For, Nodes: f.Nodes, Peers: cores[names[order[1]]]})
			fallthrough
		default:
			f.Kind = plan.Crash
		}
		p.Faults = append(p.Faults, f)
	}
	if d.oneIn(4) { // not the first: the pinned space would have no region
		lost = names[1+d.rng.IntN(len(names)-1)]
		at := time.Second + d.upTo(p.Length/2)
		p.Faults = append(p.Faults, plan.Fault{Kind: plan.Leave, At: at, Nodes: cores[lost]})
		p.Place = append(p.Place, plan.Placement{At: at + time.Second + d.upTo(p.Length/2), Remove: lost})
	}
	return lost
}

// placements draws overlapping, pinned and changing rules.
func (d *generator) placements(names []string, lost string) {
	p := &d.plan
	some := func(least int) (list []string) {
		for _, i := range d.rng.Perm(len(names))[:least+d.rng.IntN(len(names)-least+1)] {
			list = append(list, names[i])
		}
		return list
	}
	p.Place = append(p.Place, plan.Placement{Pattern: "*", Regions: some(len(names))},
		plan.Placement{Pattern: pinnedSpace, Regions: names[:1], Pin: true})
	for i := range d.rng.IntN(4) {
		move := plan.Placement{At: d.upTo(p.Length), Pattern: []string{"store-*", "store-42"}[d.rng.IntN(2)], Regions: some(1)}
		if i == 0 && d.oneIn(2) {
			move.At = 0
		}
		if !slices.Equal(move.Regions, []string{lost}) {
			p.Place = append(p.Place, move)
		}
	}
}

// moveInCut takes a space from a region that is cut off from everybody, and that has writes of which there is no other copy.
func (d *generator) moveInCut(names []string, cores map[string][]string) {
	p, at, node := &d.plan, d.upTo(d.plan.Length/4), cores[names[0]][0]
	p.Faults = append(p.Faults, plan.Fault{Kind: plan.Partition, At: at, For: 40 * time.Second, Nodes: cores[names[0]]})
	p.Calls = append(p.Calls,
		plan.Call{At: at + 2*time.Second, Client: "mover", Node: node, Kind: plan.CallOpen, Space: "depot", Session: "s0"},
		plan.Call{At: at + 3*time.Second, Client: "mover", Node: node, Kind: plan.CallAppend, Space: "depot", Session: "s0", Core: true})
	slices.SortStableFunc(p.Calls, func(a, b plan.Call) int { return cmp.Compare(a.At, b.At) })
	p.Place = append(p.Place, plan.Placement{At: at + 8*time.Second, Pattern: "depot", Regions: names[1:2]})
}

// removedReturns cuts a region off from the other regions, where it is removed. Both sides change the placement meanwhile. The
// region is back for a while, with its edges, before its machines are switched off.
func (d *generator) removedReturns(names []string, cores map[string][]string) {
	p, lost := &d.plan, names[1+d.rng.IntN(len(names)-1)]
	p.Length = max(p.Length, 90*time.Second)
	cut := time.Second + d.upTo(p.Length/4)
	removed := cut + 8*time.Second + d.upTo(p.Length/8)
	var others []string
	for _, name := range slices.DeleteFunc(slices.Clone(names), func(name string) bool { return name == lost }) {
		others = append(others, cores[name]...)
	}
	p.Faults = append(p.Faults, plan.Fault{Kind: plan.Partition, At: cut, For: removed - cut + time.Second + d.upTo(p.Length/4), Nodes: cores[lost], Peers: others},
		plan.Fault{Kind: plan.Leave, At: p.Length - time.Second, Nodes: cores[lost]})
	p.Place = slices.DeleteFunc(p.Place, func(q plan.Placement) bool { return q.At > 0 && slices.Equal(q.Regions, []string{lost}) })
	p.Place = append(p.Place, plan.Placement{At: removed, Remove: lost}, plan.Placement{At: removed, Pattern: "vault-*", Regions: names[:1], Pin: true})
	rivals := []plan.Placement{{Pattern: "vault-*"}, {Pattern: "vault-7"}, {Pattern: "store-42"}, {Pattern: "hr", Pin: true}, {Pattern: "archive"}}
	for _, i := range d.rng.Perm(len(rivals))[:d.rng.IntN(len(rivals)+1)] {
		rivals[i].At, rivals[i].By, rivals[i].Regions = cut+6*time.Second, lost, []string{lost}
		p.Place = append(p.Place, rivals[i])
	}
}
