package outage

import (
	"cmp"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/internal/region"
	"github.com/causeway-sync/causeway/sim/plan"
)

// endOf returns when a fault ends, and false if it never begins or never ends.
func endOf(p *plan.Plan, f *plan.Fault) (time.Duration, bool) {
	switch {
	case f.At > p.Length:
		return 0, false
	case f.For > 0 && f.Permanent:
		return f.At + f.For, true
	case f.For > 0:
		return min(f.At+f.For, p.Length), true
	case plan.Momentary(f.Kind):
		return f.At, true
	}
	return p.Length, !f.Permanent
}

// reach is what the faults of a plan prevent at one moment. It comes from the plan alone, so a node that fails to
// reconnect is not excused.
type reach struct {
	stopped map[string]bool // the nodes that cannot sync at all
	cuts    []*plan.Fault
}

func reachAt(p *plan.Plan, now time.Duration) reach {
	r := reach{stopped: map[string]bool{}}
	for _, n := range p.Nodes {
		r.stopped[n.Name] = now < min(n.Join, p.Length)
	}
	for i := range p.Faults {
		f := &p.Faults[i]
		end, ends := endOf(p, f)
		switch {
		case f.At > min(now, p.Length):
		case f.Kind == plan.Leave, f.Kind == plan.Retire:
			r.stop(f.Nodes)
		case f.Permanent && now >= p.Length: // these nodes need not agree
			r.stop(f.Nodes)
		case ends && end <= now:
		case cutsLinks(f):
			r.cuts = append(r.cuts, f)
		case stopsSync(f.Kind):
			r.stop(f.Nodes)
		}
	}
	return r
}

func cutsLinks(f *plan.Fault) bool {
	return f.Kind == plan.Partition || f.Kind == plan.Clog || f.Kind == plan.Flap || f.Kind == plan.Degrade && f.Quality.Loss.P >= 1
}

func stopsSync(k plan.FaultKind) bool {
	return slices.Contains([]plan.FaultKind{plan.Crash, plan.Stop, plan.Pause, plan.Wipe, plan.WipeStreams, plan.Restore,
		plan.LoseSynced, plan.DiskFull, plan.FsyncError, plan.Revoke}, k)
}

func (r reach) stop(nodes []string) {
	for _, name := range nodes {
		r.stopped[name] = true
	}
}

// linked reports whether two nodes run and can talk in both directions.
func (r reach) linked(a, b string) bool {
	between := func(f *plan.Fault) bool { return f.Befalls(a, b) || f.Befalls(b, a) }
	return !r.stopped[a] && !r.stopped[b] && (a == b || !slices.ContainsFunc(r.cuts, between))
}

// alone is the group of a node that cannot sync with a core.
const alone = 0

// groupsAt returns a number for each node of the plan. Nodes with the same number can sync with each other: core nodes
// that reach a majority of their region, and the edges that reach those.
func groupsAt(p *plan.Plan, now time.Duration) []int {
	r, groups := reachAt(p, now), make([]int, len(p.Nodes))
	var serving []int
	for i := range p.Nodes {
		if p.Nodes[i].Core && r.hasMajority(p, &p.Nodes[i], now) {
			serving = append(serving, i)
		}
	}
	var spread func(core, group int)
	spread = func(core, group int) {
		groups[core] = group
		for _, other := range serving {
			if groups[other] == alone && r.linked(p.Nodes[core].Name, p.Nodes[other].Name) {
				spread(other, group)
			}
		}
	}
	regions := p.Regions()
	for _, core := range serving {
		if groups[core] == alone {
			spread(core, core+1)
		}
		for i, n := range p.Nodes {
			atHome := cmp.Or(n.Region, regions[0]) == regionOf(&p.Nodes[core])
			if !n.Core && (atHome || groups[i] == alone) && r.linked(n.Name, p.Nodes[core].Name) {
				groups[i] = groups[core]
			}
		}
	}
	return groups
}

func regionOf(core *plan.NodePlan) string { return cmp.Or(core.Region, region.Main) }

func (r reach) hasMajority(p *plan.Plan, core *plan.NodePlan, now time.Duration) bool {
	all, reached := 0, 0
	for i := range p.Nodes {
		if n := &p.Nodes[i]; n.Core && n.Join <= now && regionOf(n) == regionOf(core) {
			all++
			if r.linked(core.Name, n.Name) {
				reached++
			}
		}
	}
	return reached > all/2
}
