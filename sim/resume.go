package sim

import (
	"slices"
	"time"

	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/session"
	"github.com/causeway-sync/causeway/vclock"
)

// suspend commits the last change of a node that stops in order.
func (n *node) suspend() {
	if n.half.loop == nil || !n.up {
		return
	}
	n.half.loop.End()
	last, ok := n.half.loop.Suspension()
	if !ok {
		return
	}
	err := n.disk.mem.Update(func(tx session.Tx) error {
		_, err := last.Do(tx, n.rep, n.now(), n.identity())
		return err
	})
	if err != nil {
		n.w.facts["origin_not_suspended"]++
	}
}

// resumed has the node write under an earlier origin; empty: it does not. It is an oracle too: nobody else
// writes under that origin, and nobody has ops of it that the node lacks.
func (n *node) resumed(origin vclock.Origin) {
	const promise = "an origin is resumed only where it ended (I15)"
	if origin == "" {
		return
	}
	n.origin = origin
	n.w.facts["origin_resumed"]++
	for _, other := range n.w.nodes {
		if other != n && other.up && other.origin == origin {
			n.w.problem(promise, n.lane, "%s writes under %s too", other.lane, origin)
		}
		for _, space := range n.w.spaces() {
			f := protocol.Feed{Space: space, Origin: origin}
			if ours, theirs := n.w.headSeq(n, f), n.w.headSeq(other, f); theirs > ours && !n.rotten && !other.rotten {
				n.w.problem(promise, n.lane, "%s of %s ends at %d here, and at %d at %s", origin, space, ours, theirs, other.lane)
			}
		}
	}
}

// mornings has an edge of a site stop and start several times. Some of the copies that are restored or cloned
// were made while it was stopped, and do not know that they are copies.
func (d *drawing) mornings() {
	p, edge := &d.plan, []string{d.edge()}
	var nights []Fault
	for range 2 + d.rng.IntN(5) {
		nights = append(nights, Fault{Kind: Stop, At: d.upTo(p.Length), For: time.Second + d.upTo(2*time.Second), Nodes: edge})
	}
	p.Faults = append(p.Faults, nights...)
	for _, kind := range []FaultKind{Restore, Clone} {
		if d.one(2) || slices.ContainsFunc(p.Faults, func(f Fault) bool { return f.Kind == kind }) {
			continue
		}
		night := nights[d.rng.IntN(len(nights))]
		copied := night.At + night.For/2
		f := Fault{Kind: kind, At: copied + d.about(10*time.Millisecond, 40*time.Second), Nodes: edge, Silent: true, For: time.Second}
		if f.Ago = f.At - copied; kind == Clone {
			f.For = p.Length/4 + d.upTo(p.Length/4)
		}
		if f.At < p.Length {
			p.Faults = append(p.Faults, f)
		}
	}
}

// powerCuts has the edges of some plans with sites lose power now and then. Plans of the first seeds have none: tests
// name them.
func (d *drawing) powerCuts(seed uint64) {
	p := &d.plan
	if seed <= 1<<20 || !d.one(2) || !slices.ContainsFunc(p.Nodes, func(n NodePlan) bool { return n.Site != "" }) ||
		slices.ContainsFunc(p.Faults, func(f Fault) bool { return f.Silent }) {
		return
	}
	for i := d.rng.IntN(6); i > 0 && len(p.Expect.Without) == 0; i-- {
		p.Faults = append(p.Faults, Fault{Kind: Crash, At: d.upTo(p.Length), For: time.Second + d.upTo(2*time.Second), Nodes: []string{d.edge()}})
	}
}
