package sim

import (
	"slices"

	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/sim/plan"
	"github.com/causeway-sync/causeway/vclock"
)

// A core grows when core nodes join that were not there from the beginning: the others
// are stopped and started again, the streams begin anew, and the new ones get everything
// from the stores of the others.

// join starts a node that joins later.
func (w *world) join(n *node) {
	if n.core == nil || slices.Contains(w.cores, n) { // it may have joined with another one
		n.start()
		return
	}
	var before []*node
	w.smaller = n.area.required()
	for _, c := range w.cores {
		if c.up {
			before = append(before, c)
			c.stop()
		}
	}
	w.loseStreams()
	for _, c := range w.nodes {
		if c.core != nil && !c.gone && c.plan.Join <= n.plan.Join && !slices.Contains(w.cores, c) {
			w.cores, c.area.cores = append(w.cores, c), append(c.area.cores, c)
			before = append(before, c)
			for _, s := range w.bus.streams {
				s.copies[c] = &replicaLog{}
			}
		}
	}
	w.small = map[protocol.Feed]vclock.Seq{}
	for _, c := range before {
		for _, space := range w.spaces() {
			for _, h := range c.headsIn(space) {
				w.small[h.Feed] = max(w.small[h.Feed], h.Seq)
			}
		}
	}
	w.facts["core_grew"]++
	w.grew = w.now
	for _, c := range before {
		c.start()
	}
}

// loseStreams has all streams begin anew, empty.
func (w *world) loseStreams() {
	for _, s := range w.bus.streams {
		s.recreate()
	}
	for _, c := range w.cores {
		c.lost = w.now
	}
}

// growing reports whether what was released to a smaller core may be there alone still.
func (w *world) growing() bool { return w.grew > 0 && w.now < w.grew+plan.GrowthTime }
