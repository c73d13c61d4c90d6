package live

import (
	"cmp"
	"context"
	"fmt"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/cluster/link"
	"github.com/causeway-sync/causeway/internal/region"
	"github.com/causeway-sync/causeway/sim/plan"
)

// staysInPlace is a promise about regions that no checker sees.
const staysInPlace = "a region stores only the spaces placed there"

// regionOf names the region of a core node, or the one that invites an edge.
func regionOf(p *plan.Plan, n *plan.NodePlan) string {
	if names := p.Regions(); !n.Core && len(names) > 0 {
		return cmp.Or(n.Region, names[0])
	}
	return cmp.Or(n.Region, region.Main)
}

// coresIn names the core nodes of a region.
func coresIn(p *plan.Plan, name string) (cores []string) {
	for _, n := range p.Nodes {
		if n.Core && regionOf(p, &n) == name {
			cores = append(cores, n.Name)
		}
	}
	return cores
}

// ownCores names the core nodes of a node's region.
func ownCores(p *plan.Plan, n *plan.NodePlan) []string { return coresIn(p, regionOf(p, n)) }

// namedSpaces lists the spaces that an edge carries by name.
func namedSpaces(n *plan.NodePlan) []string {
	return append(slices.DeleteFunc(slices.Clone(n.Spaces), func(s string) bool { return s == trust.Every }), "default")
}

func placingOf(p *plan.Placement) region.Placing {
	return region.Placing{Pattern: p.Pattern, Regions: p.Regions, Pin: p.Pin, Unpin: true}
}

// fitRegions works out the maps of a plan with regions, and says what of it cannot be made.
func (f *fitting) fitRegions(p *plan.Plan, opt Options) (reasons []string) {
	if names := p.Regions(); len(names) == 0 || len(names) == 1 && len(p.Place) == 0 {
		return nil
	}
	if !p.Identities {
		p.Identities = true
		f.note("nodes have certificates: regions need them")
	}
	if runtime.GOOS != "linux" {
		reasons = append(reasons, "regions on another system than Linux")
	}
	if opt.Netns {
		reasons = append(reasons, "regions with --netns; they run without it")
	}
	var err error
	if f.maps, err = mapsOf(p); err != nil {
		reasons = append(reasons, err.Error())
	}
	for _, n := range p.Nodes {
		if why := unfitInRegion(p, &n); why != "" {
			reasons = append(reasons, n.Name+" "+why)
		}
	}
	return reasons
}

// unfitInRegion says what a node of a plan with regions cannot be made to do; empty if there is nothing.
func unfitInRegion(p *plan.Plan, n *plan.NodePlan) string {
	abroad := func(core string) bool { return core != "" && !slices.Contains(ownCores(p, n), core) }
	suffers := func(is func(*plan.Fault) bool) bool {
		return slices.ContainsFunc(p.Faults, func(x plan.Fault) bool { return slices.Contains(x.Nodes, n.Name) && is(&x) })
	}
	switch {
	case len(ownCores(p, n)) == 0:
		return "is of a region without core nodes"
	case n.Core && n.Join > 0:
		return "joins later; with regions all core nodes run from the start"
	case n.Core && suffers(func(x *plan.Fault) bool { return x.Permanent || x.Kind == plan.Leave }):
		return "is lost for good; with regions all core nodes must come back"
	case abroad(n.Attach) || suffers(func(x *plan.Fault) bool { return x.Kind == plan.MoveLink && slices.ContainsFunc(x.Peers, abroad) }):
		return "is sent to a core node of another region; an edge chooses its region itself"
	}
	return ""
}

// mapsOf gives the map with which a plan starts, and that after each later placement.
func mapsOf(p *plan.Plan) (list []*region.Map, err error) {
	m := region.Single(p.Regions()[0])
	for _, name := range p.Regions() {
		if m, err = m.Add(name); err != nil {
			return nil, err
		}
	}
	for _, x := range p.Place {
		if x.Remove != "" {
			return nil, fmt.Errorf("the removal of region %s; only the simulator knows which writes may be lost with it", x.Remove)
		}
		if x.At > 0 {
			list = append(list, m)
		}
		if _, m, err = m.Place(placingOf(&x), time.Time{}); err != nil {
			return nil, fmt.Errorf("the placement of %s: %w", x.Pattern, err)
		}
	}
	list = append(list, m)
	return list, stranded(p, list)
}

// stranded returns an error if one of the maps leaves an edge without a region for all its spaces.
func stranded(p *plan.Plan, maps []*region.Map) error {
	for _, n := range p.Nodes {
		if n.Core {
			continue
		}
		for _, m := range maps {
			if err := m.CheckEdge(n.Name, regionOf(p, &n), namedSpaces(&n)); err != nil {
				return fmt.Errorf("a placement that the cluster would refuse: %w", err)
			}
		}
	}
	return nil
}

// lastMap is the placement at the end of the plan; nil without regions.
func (r *run) lastMap() *region.Map {
	if len(r.maps) == 0 {
		return nil
	}
	return r.maps[len(r.maps)-1]
}

// startRegions starts the core nodes region by region, and makes the placements that hold from the start.
func (r *run) startRegions(ctx context.Context) error {
	for _, name := range r.plan.Regions() {
		if err := r.startAll(ctx, r.named(coresIn(r.plan, name))); err != nil {
			return err
		}
	}
	for _, x := range r.plan.Place {
		if x.At > 0 {
			break
		}
		patience, cancel := context.WithTimeout(ctx, r.opt.Patience)
		placed := r.placeSpaces(patience, &x)
		cancel()
		if !placed {
			return fmt.Errorf("not within %v: %s", r.opt.Patience, r.unplaced())
		}
	}
	r.placing.Store(nil)
	return nil
}

// placeLater makes the other placements in their time, each after the one before it.
func (r *run) placeLater(ctx context.Context) {
	for _, x := range r.plan.Place {
		if x.At == 0 {
			continue
		}
		r.placing.Store(new("the placement of " + x.Pattern + " has not begun"))
		if !r.until(ctx, x.At) || !r.placeSpaces(ctx, &x) {
			return
		}
		r.rec.fact(r.cores[0], "placed", x.Pattern+" in "+strings.Join(x.Regions, ","))
	}
	r.placing.Store(nil)
}

// placeSpaces asks the core node that has the root key, until the placement is made; one that holds from the start must
// also have reached all regions. It is false if ctx ended first.
func (r *run) placeSpaces(ctx context.Context, x *plan.Placement) bool {
	for {
		told, err := link.Administer(ctx, filepath.Join(r.dir, r.cores[0]), trust.AdminAsk{Place: new(placingOf(x))})
		switch {
		case err != nil:
			told.Waits = err.Error()
		case told.Map == nil:
			told.Waits = "the binary has no regions"
		case told.Waits != "":
		case x.At == 0 && slices.ContainsFunc(told.Regions, func(s region.Status) bool { return s.Placement < told.Map.Number }):
			told.Waits = "not all regions have confirmed"
		default:
			return true
		}
		r.placing.Store(new("the placement of " + x.Pattern + " is not finished: " + told.Waits))
		if !pause(ctx, longestPause) {
			return false
		}
	}
}

// unplaced says which placement is outstanding; empty if none is.
func (r *run) unplaced() string {
	if why := r.placing.Load(); why != nil {
		return *why
	}
	return ""
}

// regionUnready says what a node waits for before its regions are as the plan has them; empty if there is nothing.
func (r *run) regionUnready(m *member, s *status) string {
	for _, other := range s.Regions {
		if other.Away {
			return fmt.Sprintf("%s does not hear region %s", m.lane, other.Name)
		}
	}
	for _, d := range s.Degraded {
		if d.Name == "failed_over" {
			return m.lane + ": " + d.Detail
		}
	}
	return r.unplaced()
}

// misplaced says where a node is not as the last map has it; empty if it is.
func (r *run) misplaced(m *member, s *status) string {
	last, own := r.lastMap(), regionOf(r.plan, &m.plan)
	if !m.plan.Core {
		if usual, _ := last.Usual(own, namedSpaces(&m.plan)); s.Region != usual && len(r.plan.Regions()) > 1 {
			return fmt.Sprintf("%s uses region %q, not %s", m.lane, s.Region, usual)
		}
		return ""
	}
	for _, sp := range s.Spaces {
		if sp.Ops > 0 && !last.Holds(own, sp.Space) {
			return fmt.Sprintf("%s has not deleted %s, which has moved", m.lane, sp.Space)
		}
	}
	return ""
}

// checkResidency reports the spaces of a core node that no map of the plan places in its region.
func (r *run) checkResidency(m *member, s *status) {
	if !m.plan.Core || r.lastMap() == nil {
		return
	}
	own := regionOf(r.plan, &m.plan)
	for _, sp := range s.Spaces {
		if sp.Ops > 0 && !slices.ContainsFunc(r.maps, func(placed *region.Map) bool { return placed.Holds(own, sp.Space) }) {
			r.rec.problem(staysInPlace, m.lane, "%s has ops in region %s", sp.Space, own)
		}
	}
}
