package sim

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/internal/region"
	"github.com/causeway-sync/causeway/protocol"
)

// Placement is a command of the administrator: causeway cluster place, or with Remove causeway cluster regions remove.
// Each begins when the one before it has ended, and a removal interrupts a placing.
type Placement struct {
	At      time.Duration // zero: it holds from the start
	Pattern string
	Regions []string
	Pin     bool
	Remove  string
}

// Regions names the regions of the plan, in the order of their first core nodes.
func (p *Plan) Regions() (names []string) {
	for _, n := range p.Nodes {
		if name := cmp.Or(n.Region, region.Main); n.Core && !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return names
}

// area is a region: core nodes with their own streams.
type area struct {
	w       *world
	name    string
	cores   []*node
	streams []*stream // by partition
}

func (a *area) streamOf(space string) *stream {
	return a.streams[protocol.Partition(space, partitions)]
}

// required is how many core stores release an outbox.
func (a *area) required() int {
	if a.w.plan.Required > 0 {
		return a.w.plan.Required
	}
	return len(a.cores)/2 + 1
}

// areaOf returns the region of a name; the first one for a name that the plan lacks.
func (w *world) areaOf(name string) *area {
	return w.areas[max(slices.IndexFunc(w.areas, func(a *area) bool { return a.name == name }), 0)]
}

// foundRegions makes the regions, and the map with which all nodes start.
func (w *world) foundRegions() (err error) {
	names := w.plan.Regions()
	if len(names) == 0 {
		return fmt.Errorf("%w: no core node", errPlan)
	}
	for _, name := range names {
		w.areas = append(w.areas, &area{w: w, name: name})
	}
	if len(names) == 1 && len(w.plan.Place) == 0 {
		return nil
	}
	if p := w.plan; p.Files+p.Rollouts+p.Clears > 0 || slices.ContainsFunc(p.Nodes, func(n NodePlan) bool { return n.Core && n.Join > 0 }) {
		return fmt.Errorf("%w: files, rollouts, clears and a core that grows are simulated with one region only", errPlan)
	}
	w.placed = region.Single(names[0])
	for _, name := range names {
		if w.placed, err = w.placed.Add(name); err != nil {
			return fmt.Errorf("%w: %w", errPlan, err)
		}
	}
	for _, p := range w.plan.Place {
		if p.At > 0 || p.Remove != "" {
			w.placing = append(w.placing, p)
		} else if _, w.placed, err = w.placed.Place(p.placing(), time.Time{}); err != nil {
			return fmt.Errorf("%w: %w", errPlan, err)
		}
	}
	w.firstMap = w.placed
	if err := w.stranded(w.placed); err != nil {
		return fmt.Errorf("%w: %w", errPlan, err)
	}
	return nil
}

func (p *Placement) placing() region.Placing {
	return region.Placing{Pattern: p.Pattern, Regions: p.Regions, Pin: p.Pin, Unpin: true}
}

// named lists the spaces that an edge carries by name.
func (p *NodePlan) named() []string {
	return append(slices.DeleteFunc(slices.Clone(p.Spaces), func(s string) bool { return s == "*" }), "default")
}

// stranded returns an error if an edge would have no region for all its spaces.
func (w *world) stranded(m *region.Map) error {
	for i := range w.plan.Nodes {
		if n := &w.plan.Nodes[i]; !n.Core {
			if err := m.CheckEdge(n.Name, w.areaOf(n.Region).name, n.named()); err != nil {
				return err
			}
		}
	}
	return nil
}

// administer carries out the placements, one step each second, at the first core node that runs and stays.
func (w *world) administer() {
	if len(w.placing) == 0 {
		return
	}
	w.after(time.Second, w.administer)
	removes := slices.IndexFunc(w.placing, func(p Placement) bool { return p.Remove != "" && p.At <= w.now })
	at := slices.IndexFunc(w.cores, func(c *node) bool {
		return c.listens() && c.core.regions != nil && w.placed.Has(c.area.name) &&
			!slices.ContainsFunc(w.placing, func(p Placement) bool { return p.Remove == c.area.name })
	})
	i := max(removes, 0)
	if at < 0 || w.placing[i].At > w.now {
		return
	}
	next, done, err := w.cores[at].place(w.placing[i])
	if err != nil {
		w.notes = append(w.notes, fmt.Sprintf("the placement at %v is refused: %v", w.placing[i].At, err))
	} else if next != w.placed {
		w.placed = next
		w.say(Event{Kind: EvFact, Node: w.cores[at].lane, What: "placed", Detail: fmt.Sprintf("%+v", *next)})
		w.cores[at].learnMap(next)
	}
	if done || err != nil {
		w.placing = slices.Delete(w.placing, i, i+1)
	}
}

// place returns the next map for a placement, and whether that is its last one.
func (n *node) place(p Placement) (next *region.Map, done bool, err error) {
	placed, now := n.w.placed, time.UnixMilli(int64(n.now().Wall)).UTC()
	if p.Remove != "" {
		n.w.facts["region_removed"]++
		next, err = placed.Remove(p.Remove, n.area.name, now)
		return next, true, err
	}
	filling, final, err := placed.Place(p.placing(), now)
	if err == nil {
		err = n.w.stranded(final)
	}
	if err != nil || n.core.regions.node.Standings().Unfilled(filling, p.placing()) != "" {
		return filling, false, err
	}
	return final, true, nil
}

// learnFrom models the exchange of trust records: a node gets the map of a core node that it can reach.
func (n *node) learnFrom(c *node) {
	if c.listens() && n.w.net.flows(n, c) {
		n.learnMap(c.placed)
	}
}

func (n *node) learnMap(m *region.Map) {
	before := n.placed
	if m.Number <= before.Number {
		return
	}
	if n.placed = m; n.core == nil {
		n.tellRegion()
		return
	}
	for _, e := range n.w.nodes { // as the gate does
		if e.core == nil && e.link.server == n && e.who.In(before, n.area.name).Outdated(m) {
			n.core.loop.Drop(e.name)
			e.later(0, func() { e.link.cut("placement") })
		}
	}
}

// serves reports whether clients can use a space at the node, as far as regions go.
func (n *node) serves(space string) bool {
	if n.placed == nil || n.core != nil {
		return n.placed.Serves(n.area.name, space)
	}
	return n.placed.ServedByEdge(n.who.Region, n.plan.named(), space)
}
