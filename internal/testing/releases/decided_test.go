package releases

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
)

const (
	decidedSince = "0.8.0" // the first release that can write the cluster "decided"
	ward         = e2etest.Sessions + "/ward"
)

// Today's nodes show a release's pinned message, its approval that two sites decided differently, and its open approval.
// A decision about the open approval then reaches the other node.
func TestStoredApprovals(t *testing.T) {
	t.Parallel()
	Each(t, Since(decidedSince), func(t *testing.T, r Release) {
		nodes := cluster(t, r.Unpack(t, "decided"), 1, 1)
		was := r.shown(t, "decided")
		for _, n := range nodes { // alone, so that no other node can fill a gap
			n.Start(today(t))
			for _, fault := range lost(n.Node.Node, was[n.Node.Node], value(t, marshal(t, showDecided(t, n)))) {
				t.Error(fault)
			}
			n.Stop()
		}
		startAll(today(t), nodes...)
		hub, till := nodes[0], nodes[1]
		decide(t, hub, "second", "doctor", object{"verdict": "approve"})
		converge(t, nodes...)
		var page struct {
			Approvals []struct{ Decision struct{ Verdict string } }
		}
		e2etest.Call(t, "GET", till.URL+ward+"/approvals?open=true", nil, 200, &page)
		if len(page.Approvals) != 1 || page.Approvals[0].Decision.Verdict != "approve" {
			t.Errorf("the edge shows the open approvals %+v, want one that is approved", page.Approvals)
		}
	})
}

// writeDecided returns what the API shows, by the name of each node.
func writeDecided(t *testing.T, r Release, dir string) object {
	binary := r.Binary(t)
	nodes := cluster(t, dir, 1, 1)
	startAll(binary, nodes...)
	hub, till := nodes[0], nodes[1]
	open(t, till.URL+e2etest.Sessions, "ward", "ann")
	send(t, "POST", till.URL+ward+"/messages", `{"role": "user", "content": %q, "metadata": {"pinned": true}}`,
		strings.Repeat("No penicillin. ", 40)) // long enough to be compressed
	propose(t, till, "first", 500)
	converge(t, nodes...)

	hub.Stop()
	decide(t, till, "first", "nurse", object{"verdict": "change", "arguments": object{"mg": 125}})
	till.Stop()
	decide(t, hub.Start(binary), "first", "doctor", object{"verdict": "refuse", "reason": "Allergic."})
	till.Start(binary)
	converge(t, nodes...)
	send(t, "POST", till.URL+ward+"/tools/first/outcome", `{"state": "refused"}`)
	propose(t, till, "second", 250)

	converge(t, nodes...)
	shown := object{}
	for _, n := range nodes {
		shown[n.Node.Node] = showDecided(t, n)
	}
	stopAll(nodes...)
	return shown
}

// propose stores a tool call, and asks for its approval.
func propose(t *testing.T, n *Node, call string, dose int) {
	t.Helper()
	send(t, "POST", n.URL+ward+"/messages",
		`{"role": "assistant", "content": null, "tool_calls": [{"id": %q, "name": "prescribe", "arguments": {"mg": %d}}]}`,
		call, dose)
	send(t, "PUT", n.URL+ward+"/tools/"+call+"/approval", `{"tool": "prescribe", "arguments": {"mg": %d}}`, dose)
}

func decide(t *testing.T, n *Node, call, actor string, decision object) {
	t.Helper()
	status, code := e2etest.Do(t, "POST", n.URL+ward+"/tools/"+call+"/decision", decision, nil, "Causeway-Actor", actor)
	if status/100 != 2 {
		t.Fatalf("the decision of %s about the call %s gets %d %s", actor, call, status, code)
	}
}

func showDecided(t *testing.T, n *Node) object {
	t.Helper()
	session := view(t, n.URL, "ward")
	if n.Role != "core" {
		dropDurability(session)
	}
	var approvals json.RawMessage
	e2etest.Call(t, "GET", n.URL+ward+"/approvals", nil, 200, &approvals)
	return object{"session": session, "approvals": approvals}
}
