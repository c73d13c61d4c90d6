package sim

import (
	"slices"
	"time"

	"github.com/causeway-sync/causeway/sim/plan"
)

const coreReady = "every core node is ready a minute after the last fault"

// readyWithin is how long after the last fault a core node may still be starting or refilling.
const readyWithin = time.Minute

// writesWithin is how recent the last write must be for clients to count as writing.
const writesWithin = 5 * time.Second

// calm is what [world.checkReady] remembers.
type calm struct {
	since time.Duration // when a fault last began or ended
	wrote time.Duration // when a client's write was last committed; zero: never
}

// checkReady is an oracle: once no fault has been in force for a minute, every core node is ready and admits edges.
// It looks all the time and not only at the end, because a node that waits for silence is ready by then.
func (w *world) checkReady() {
	if w.now < w.calm.since+w.scale(readyWithin) || w.troubled() {
		return
	}
	for _, c := range w.cores {
		if c.gone || !c.area.keepsMajority() {
			continue
		}
		w.judged[coreReady]++
		w.facts["readiness_judged"]++
		if w.calm.wrote > 0 && w.now < w.calm.wrote+writesWithin {
			w.facts["readiness_judged_beside_writes"]++
		}
		if why := c.unready(); why != "" {
			c.problem(coreReady, "%s", why)
		}
	}
}

// troubled reports whether a fault is in force. The first minute after the core has grown counts too, and so does that
// after a core node was wiped for damage that it found late.
func (w *world) troubled() bool {
	recent := func(at time.Duration) bool { return w.now < at+w.scale(readyWithin) }
	return recent(w.grew) || slices.ContainsFunc(w.cores, func(c *node) bool { return recent(c.fell) }) ||
		slices.ContainsFunc(w.running, w.inForce)
}

// inForce reports whether a fault still excuses the core. An edge that is out for good does not.
func (w *world) inForce(f *fault) bool {
	if f.ended || plan.Momentary(f.Kind) {
		return false
	}
	return !f.Permanent || slices.ContainsFunc(w.cores, func(c *node) bool { return f.nodes[c.lane] })
}

// keepsMajority reports whether most core nodes of a region are still there. Without them the streams have no leader.
func (a *area) keepsMajority() bool {
	there := 0
	for _, c := range a.cores {
		if !c.gone {
			there++
		}
	}
	return there > len(a.cores)/2
}

// unready tells what a core node lacks of what /readyz needs from sync; empty if nothing.
func (n *node) unready() string {
	switch {
	case !n.up:
		return "it is down"
	case !n.core.caughtUp():
		return "it has not read its streams"
	case !n.core.Admits(""):
		return "it refuses edges"
	case n.half.loop.Peers.Refilling():
		return "it says that it is refilling"
	}
	return ""
}
