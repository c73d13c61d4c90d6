package dense

import (
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/merge"
	"github.com/causeway-sync/causeway/internal/session/retention"
	"github.com/causeway-sync/causeway/vclock"
)

// With a retention period, a node frees the ops whose values were replaced. A late retry can give such an op its effect
// again. The node then wants the op back, and shows less than the specification until a repair has fetched it.

// awaitingRepair stands in [node.emptiedBy] for such a repair. No node ever applies this op.
var awaitingRepair = vclock.Dot{Origin: "repair~aaaaaaaa", Seq: 1}

// freeReplacedValues frees all that can be freed, at once.
func (w *world) freeReplacedValues(n *node) {
	fresh, err := session.Replacements(n.Tx, 0, 0, 1)
	n.must(err)
	for _, notice := range fresh {
		n.must(notice.Date(n.Tx, 1))
	}
	due, err := session.Replacements(n.Tx, 1, 1, 1)
	n.must(err)
	applied := n.head().Vector
	for more := len(due) > 0; more; {
		_, more, err = retention.FreeReplaced(n.Tx, due[0], applied, 3)
		n.must(err)
	}
	n.emptiedBy = n.emptiedBy.Merge(applied)
	if w.plan.has("retry") {
		n.emptiedBy = n.emptiedBy.With(awaitingRepair)
	}
}

// restoreFreedValues gives nodes that have all ops those back that they want. They first get what one of them still
// has, and must agree. Then they get the rest as its authors wrote it.
func (w *world) restoreFreedValues(nodes []*node) {
	if !w.plan.has("free") {
		return
	}
	w.law = "nodes agree after they have freed replaced values"
	isAtANode := func(dot vclock.Dot) bool {
		return slices.ContainsFunc(nodes, func(n *node) bool { return !n.hasFreed(dot) })
	}
	for _, isAvailable := range []func(vclock.Dot) bool{isAtANode, func(vclock.Dot) bool { return true }} {
		for restored := true; restored; {
			restored = slices.ContainsFunc(nodes, func(n *node) bool { return w.restoreWanted(n, isAvailable) })
		}
		for _, n := range nodes {
			if n.Digest(id) != nodes[0].Digest(id) || n.Dump(id) != nodes[0].Dump(id) {
				w.Fatalf("%s shows\n%s\nand %s shows\n%s", nodes[0].name, nodes[0].Dump(id), n.name, n.Dump(id))
			}
		}
	}
	for _, n := range nodes {
		n.emptiedBy = n.emptiedBy.Without(awaitingRepair.Origin)
	}
}

func (n *node) hasFreed(dot vclock.Dot) bool {
	op, _, err := session.OpAt(n.Tx, space, dot)
	n.must(err)
	return op.Freed()
}

// restoreWanted puts back one freed op that the node wants, and reports whether there was one.
func (w *world) restoreWanted(n *node, isAvailable func(vclock.Dot) bool) bool {
	for _, op := range w.ops {
		wanted, err := retention.WantedBack(n.Tx, space, op.Dot)
		n.must(err)
		if !wanted || !n.hasFreed(op.Dot) || !isAvailable(op.Dot) {
			continue
		}
		rec, _, err := session.RecordAt(n.Tx, space, op.Dot)
		n.must(err)
		rec.Hollow = false
		rec.Bytes, err = op.Append(nil)
		n.must(err)
		n.must(session.DropRecord(n.Tx, space, op.Dot))
		n.must(session.PutRecord(n.Tx, space, op.Dot, rec))
		n.must(merge.Rebuild(n.Tx, space, id))
		return true
	}
	return false
}
