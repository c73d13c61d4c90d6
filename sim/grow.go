package sim

import (
	"slices"
	"time"

	"github.com/causeway-sync/causeway/protocol"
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
			heads, err := w.headsAt(c, space)
			if err != nil {
				w.facts["excuse_unreadable"]++
			}
			for _, h := range heads {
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
func (w *world) growing() bool { return w.grew > 0 && w.now < w.grew+settledIn }

// settledIn is how long after a core grew its new nodes surely have what the first one has.
const settledIn = time.Minute

// grow has the core begin as one node, now and then. Until the others are there and have
// what it has, nothing befalls the storage of core nodes or the streams: there is one
// copy of what is acknowledged then.
func (d *drawing) grow() {
	p := &d.plan
	if len(d.cores) < 3 || p.Expect.Without != nil || !d.one(60) {
		return
	}
	at := 5*time.Second + d.upTo(p.Length/4)
	p.Length += settledIn
	for i := range p.Nodes {
		if n := &p.Nodes[i]; n.Core && n.Name != d.cores[0] {
			n.Join = at
		}
	}
	harms := [...]FaultKind{Wipe, WipeStreams, Restore, LoseSynced, Clone, BitFlip, StreamLoss, StreamAway, Leave, FsyncError}
	p.Faults = slices.DeleteFunc(p.Faults, func(f Fault) bool {
		return f.At < at+settledIn && slices.Contains(harms[:], f.Kind)
	})
}
