package sim

import (
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/sim/plan"
)

// shows reports whether a node shows a message of session s.
func (n *node) shows(t *testing.T, value string) bool {
	t.Helper()
	seen, err := n.show("default", "s")
	if err != nil {
		t.Fatal(err)
	}
	for _, m := range seen.Messages {
		if m.Value == value {
			return true
		}
	}
	return false
}

// An edge that is revoked gives nothing to the core and gets nothing, until it is invited
// again. Then it goes on with its data.
func TestRevoke(t *testing.T) {
	t.Parallel()
	w := busy(t)
	e, other := w.byLane["edge-1"], w.byLane["edge-2"]
	before := w.writes(t, "edge-1")
	w.pass(5 * time.Second)
	end := w.strike(plan.Fault{Kind: plan.Revoke, Nodes: []string{"edge-1"}})
	w.pass(time.Second)
	if e.link.up || w.facts["node_cut"] != 1 {
		t.Errorf("a second after the revocation its link is up %v, it was cut %d times", e.link.up, w.facts["node_cut"])
	}
	there, here := w.writes(t, "edge-2"), w.writes(t, "edge-1")
	w.pass(time.Minute)
	if e.shows(t, there) || other.shows(t, here) || !other.shows(t, before) || w.facts["node_turned_away"] == 0 {
		t.Error("a revoked edge gets or gives something, or what it had given is gone")
	}
	end()
	w.pass(30 * time.Second)
	if !e.link.up || !e.shows(t, there) || !other.shows(t, here) {
		t.Errorf("invited again, its link is up %v, and it lacks something or others do", e.link.up)
	}
	w.noProblems(t)
}

// A core node that is cut off serves a revoked edge until it hears of it.
func TestRevokeWhileACoreNodeIsCutOff(t *testing.T) {
	t.Parallel()
	w := busy(t)
	e, away := w.byLane["edge-1"], w.cores[2]
	e.link.moveOn(away)
	w.pass(5 * time.Second)
	if e.link.server != away {
		t.Fatalf("it is at %s", e.link.server.lane)
	}
	heal := w.strike(plan.Fault{Kind: plan.Partition, Nodes: []string{away.lane}, Peers: []string{w.cores[0].lane, w.cores[1].lane}})
	w.strike(plan.Fault{Kind: plan.Revoke, Nodes: []string{"edge-1"}, Peers: []string{w.cores[0].lane}})
	w.pass(20 * time.Second)
	if !e.link.up {
		t.Error("the core node that does not know of the revocation does not serve the edge")
	}
	heal()
	w.pass(20 * time.Second)
	if e.link.up {
		t.Error("20 s after the core nodes see each other again the edge is connected")
	}
	w.noProblems(t)
}

// What an edge may not ask for is refused, and the node goes on as before.
func TestTrespass(t *testing.T) {
	t.Parallel()
	w := running(t, 3, 2, func(p *plan.Plan) { p.Nodes[3].Spaces = nil })
	w.strike(plan.Fault{Kind: plan.Trespass, Nodes: []string{"edge-1", "edge-2"}})
	w.pass(time.Second)
	if got, want := w.facts["message_forbidden"], 5+5+5; got != want {
		t.Errorf("%d messages were forbidden, want %d", got, want)
	}
	w.intend(plan.Call{Client: "c", Node: "edge-1", Space: "default", Session: "s", Kind: plan.CallOpen})
	w.pass(time.Second)
	value := w.writes(t, "edge-1")
	w.pass(5 * time.Second)
	if !w.byLane["edge-2"].shows(t, value) {
		t.Error("what the edge writes afterwards does not arrive")
	}
	w.noProblems(t)
}

// The oracles of rights notice when something gets through.
func TestRightsAreJudged(t *testing.T) {
	t.Parallel()
	w := running(t, 3, 2, func(p *plan.Plan) { p.Nodes[3].Spaces = nil })
	e := w.byLane["edge-1"]
	wants := func(what string) {
		t.Helper()
		if len(w.problems) == 0 {
			t.Errorf("%s: no problem", what)
		}
		w.problems = nil
	}
	e.mustBeEntitled(protocol.Deliver{Frames: []protocol.Frame{{Space: "store-42"}}})
	wants("a delivery of another space")
	rights := e.who.Spaces
	e.who.Spaces = []trust.Grant{{Space: trust.Every, Write: true}}
	w.trespass(e)
	w.pass(time.Second)
	wants("questions about other spaces that are passed on")
	e.who.Spaces = rights
	w.strike(plan.Fault{Kind: plan.Revoke, Nodes: []string{"edge-1"}})
	w.pass(10 * time.Second)
	w.noProblems(t)
	w.cores[1].mustKnow(e)
	wants("a connection of who is revoked")
}
