package sim

import (
	"strings"

	"github.com/causeway-sync/causeway/internal/sync/loop"
	"github.com/causeway-sync/causeway/vclock"
)

// A memory snapshot puts back the disk and the running process of an edge. A simulated process cannot be copied, so
// a new process starts over the copied disk and is given the origin that the copied process had. The product has
// no switch for that: the simulator supplies the random part of each new origin, and supplies the old one here.

// noticed reports whether a node can tell that the disk which the fault gives it is a copy.
func (f *Fault) noticed() bool { return !f.Silent && !f.Memory }

// process returns the origin that a memory snapshot of the node would hold. It is empty while no process runs.
func (n *node) process() vclock.Origin {
	if n.up {
		return n.origin
	}
	return n.thawed
}

// startingIdentity is the identity with which a process starts. After a memory snapshot it draws the snapshot's origin.
func (n *node) startingIdentity() loop.Identity {
	id := n.identity()
	if epoch, ok := strings.CutPrefix(string(n.thawed), n.name+"~"); ok {
		id.Epoch = func() (string, error) { return epoch, nil }
	}
	return id
}

// checkThawed is called when a process has started. It reports a memory snapshot that did not get its origin back,
// because such a run would test less than its plan says.
func (n *node) checkThawed() {
	if n.thawed == "" {
		return
	}
	if n.origin != n.thawed {
		n.w.problem("a memory snapshot keeps its origin", n.lane, "it goes on as %s, and was taken as %s", n.origin, n.thawed)
	}
	n.w.thawed[n.thawed], n.thawed = true, ""
}

// memory turns the unnoticed copies of two plans in three into memory snapshots.
func (d *drawing) memory() {
	if d.one(3) {
		return
	}
	for i := range d.plan.Faults {
		if f := &d.plan.Faults[i]; f.Silent && (f.Kind == Restore || f.Kind == Clone) {
			f.Memory = true
		}
	}
}
