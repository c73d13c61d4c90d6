package sim

import (
	"testing"
	"time"

	"github.com/causeway-sync/causeway/sim/plan"
)

// Without a hardware clock, a memory snapshot brings back the origin of its process, even if the edge has taken another origin since. The
// feed forks, and the writes of both branches survive.
func TestMemorySnapshotKeepsItsOrigin(t *testing.T) {
	t.Parallel()
	w := busy(t)
	n := w.byLane["edge-1"]
	origin := n.origin
	w.await(&plan.Fault{Kind: plan.Restore, Memory: true, NoRTC: true, Nodes: []string{"edge-1"}, At: 20 * time.Second, Ago: 19 * time.Second, For: time.Second})
	w.pass(2 * time.Second)
	before := w.writes(t, "edge-1")
	w.pass(5 * time.Second)
	w.strike(plan.Fault{Kind: plan.Wipe, Nodes: []string{"edge-1"}})()
	if n.origin == origin {
		t.Fatal("the wiped edge has its old origin")
	}
	mend := w.strike(cutOff("edge-1"))
	w.pass(15 * time.Second)
	if !n.up || n.origin != origin {
		t.Fatalf("after the snapshot the edge is up %v and writes as %s, want %s", n.up, n.origin, origin)
	}
	after := w.writes(t, "edge-1")
	mend()
	w.pass(2 * time.Minute)
	seen, err := w.byLane["edge-2"].show("default", "s")
	if err != nil {
		t.Fatal(err)
	}
	shown := map[string]bool{}
	for _, m := range seen.Messages {
		shown[m.Value] = true
	}
	if !shown[before] || !shown[after] || n.origin == origin {
		t.Errorf("the other edge shows %v, want %s and %s; the forked origin %s is followed by %s", shown, before, after, origin, n.origin)
	}
	w.noProblems(t)
}

// A snapshot of an edge that is down has no process in it.
func TestSnapshotOfAStoppedEdge(t *testing.T) {
	t.Parallel()
	w := busy(t)
	n := w.byLane["edge-1"]
	w.strike(plan.Fault{Kind: plan.Stop, Nodes: []string{"edge-1"}})
	w.await(&plan.Fault{Kind: plan.Restore, Memory: true, Nodes: []string{"edge-1"}, At: 2 * time.Second, Ago: time.Second})
	w.pass(3 * time.Second)
	if n.fell == 0 || n.thawed != nil {
		t.Errorf("the edge was put back at %v, with the process %v", n.fell, n.thawed)
	}
}
