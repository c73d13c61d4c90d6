package sim

import (
	"slices"
	"time"

	"github.com/causeway-sync/causeway/internal/region"
	"github.com/causeway-sync/causeway/internal/sync/uplink"
	"github.com/causeway-sync/causeway/sim/trace"
)

// startChoosing runs the [region.Chooser] of an edge.
func (n *node) startChoosing() {
	c := &region.Chooser{Issuer: n.who.Region}
	c.At, _ = n.placed.Usual(c.Issuer, namedSpaces(&n.plan))
	n.area, n.link.server = n.w.areaOf(c.At), nil
	n.tellRegion()
	n.later(region.ChooseEvery, func() { n.choose(c) })
}

func (n *node) tellRegion() { n.stepEdge(uplink.InRegion(n.placed, n.area.name, n.who.Region)) }

func (n *node) situation() region.Situation {
	s := region.Situation{Map: n.placed, Now: time.Duration(n.instant()), Spaces: namedSpaces(&n.plan), Roams: n.who.Everything(),
		Writes: n.who.Writes}
	n.half.loop.Situation(&s)
	for _, f := range n.files.disk {
		if f.waits {
			s.Unsent = append(s.Unsent, f.Space)
		}
	}
	return s
}

func (n *node) choose(c *region.Chooser) {
	n.later(region.ChooseEvery, func() { n.choose(c) })
	if n.link.up {
		n.learnFrom(n.link.server)
		n.sendMapsBack(n.link.server)
	}
	asked := c.Probes(n.situation())
	if len(asked) == 0 {
		return
	}
	ready := slices.DeleteFunc(asked, func(name string) bool {
		return !slices.ContainsFunc(n.w.areaOf(name).cores, func(core *node) bool {
			n.learnFrom(core)
			return core.listens() && n.w.net.flows(n, core) && core.core.regions.Ready() &&
				!core.core.regions.node.Standings().Partners(core.placed, "").Fill()
		})
	})
	if !c.Choose(n.situation(), ready, nil) {
		return
	}
	fact := "region_changed"
	if c.FailedOver() {
		fact = "failed_over"
	}
	n.w.facts[fact]++
	n.w.say(trace.Event{Kind: trace.EvFact, Node: n.lane, What: fact, Detail: c.At})
	n.link.cut("region")
	n.area, n.link.tries = n.w.areaOf(c.At), 0
	n.tellRegion()
}

// mayName reports whether an edge's link lets a question out; see [link.Link.Confine].
func (n *node) mayName(subject string, data []byte) bool {
	return n.placed == nil || n.core != nil || n.who.In(n.placed, n.area.name).MayName(subject, data) == nil
}
