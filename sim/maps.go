package sim

import (
	"fmt"
	"slices"
	"strconv"

	"github.com/causeway-sync/causeway/internal/region"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/sim/plan"
	"github.com/causeway-sync/causeway/sim/trace"
)

// This file models how signed maps travel as trust records, and judges what each node makes of those that it has.

// The promises that are judged here.
const (
	removalIsFinal = "a removal is final"
	pinIsKept      = "a pin is never lost"
)

// signedMap is a map with the command that made it. Its name is its index in [world.signed].
type signedMap struct {
	*region.Map
	by plan.Placement
}

// mapStore has the maps that a node has. They outlast its restarts.
type mapStore struct {
	region.History
	has []int
}

func (s *mapStore) add(w *world, i int) bool {
	if slices.Contains(s.has, i) {
		return false
	}
	s.has = append(s.has, i)
	s.Add(strconv.Itoa(i), w.signed[i].Map)
	return true
}

// named returns the indexes of some maps.
func (s *mapStore) named(names ...string) []int {
	return slices.DeleteFunc(slices.Clone(s.has), func(i int) bool { return !slices.Contains(names, strconv.Itoa(i)) })
}

// sign has a core node sign the next map of a command.
func (n *node) sign(next *region.Map, by plan.Placement) {
	w := n.w
	w.signed = append(w.signed, signedMap{next.SignedBy(n.lane), by})
	w.say(trace.Event{Kind: trace.EvFact, Node: n.lane, What: "placed", Detail: fmt.Sprintf("%+v", *next)})
	n.learnMaps(len(w.signed) - 1)
}

// learnFrom models the exchange of trust records with a core node that can be reached. An edge gets only the maps in force,
// and a core node of a removed region only its removal.
func (n *node) learnFrom(c *node) {
	switch {
	case !c.listens() || !n.w.net.flows(n, c):
	case n.core == nil:
		n.learnMaps(c.maps.named(c.maps.Latest()...)...)
	case n.area == c.area || n.placed.Has(c.area.name) && c.placed.Has(n.area.name):
		n.learnMaps(c.maps.has...)
	case n.placed.Has(c.area.name):
		n.learnMaps(c.maps.named(c.maps.Removal(n.area.name))...)
	}
}

// sendMapsBack gives an edge's maps to its core node.
func (n *node) sendMapsBack(c *node) {
	if c.listens() && n.w.net.flows(n, c) {
		c.learnMaps(n.maps.named(n.maps.Latest()...)...)
	}
}

func (n *node) learnMaps(list ...int) {
	w, before := n.w, n.placed
	for _, i := range list {
		if n.maps.add(w, i) && n.core != nil && !w.doomed(n.area) && w.maps.add(w, i) {
			w.placed = w.maps.Map()
		}
	}
	n.placed = n.maps.Map()
	if n.placed == before {
		return
	}
	n.checkMaps()
	if n.core == nil {
		n.tellRegion()
		return
	}
	if n.placed.Removed(n.area.name) && !before.Removed(n.area.name) {
		w.facts["removal_learned"]++
	}
	for _, e := range w.nodes { // as the gate does
		if e.core == nil && e.link.server == n && e.who.In(before, n.area.name).Outdated(n.placed) {
			n.core.loop.Drop(e.name)
			e.later(0, func() { e.link.cut("placement") })
		}
	}
}

// doomed reports whether the plan removes a region. What only that region knows may be lost with it.
func (w *world) doomed(a *area) bool {
	return slices.ContainsFunc(w.plan.Place, func(p plan.Placement) bool { return p.Remove == a.name })
}

// checkMaps is an oracle: each removal that the node has heard of holds there, and so does each pin that the plan never lifts.
func (n *node) checkMaps() {
	w := n.w
	if n.placed.Conflict != "" {
		w.facts["placements_merged"]++
	}
	for _, i := range n.maps.has {
		m := w.signed[i]
		w.judged[removalIsFinal] += int(session.BoolNumber(m.by.Remove != ""))
		w.judged[pinIsKept] += int(session.BoolNumber(m.by.Pin))
		if m.by.Remove != "" && n.placed.Has(m.by.Remove) {
			w.problem(removalIsFinal, n.lane, "%s is a region again under the placement %d", m.by.Remove, n.placed.Number)
		}
		lifted := slices.ContainsFunc(w.signed[i+1:], func(later signedMap) bool { return later.by.Pattern == m.by.Pattern && later.by.By == m.by.By })
		if m.by.Pin && !lifted && !n.placed.Rule(m.by.Pattern).Pinned {
			w.problem(pinIsKept, n.lane, "%s is not pinned under the placement %d", m.by.Pattern, n.placed.Number)
		}
	}
}
