package sim

import (
	"slices"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/sim/check"
	"github.com/causeway-sync/causeway/vclock"
)

func toolPlan(faults ...Fault) *Plan {
	return &Plan{Length: 2 * time.Minute, ToolCalls: 40, Settle: time.Minute, Faults: faults, Nodes: []NodePlan{
		{Name: "core-1", Core: true}, {Name: "core-2", Core: true}, {Name: "core-3", Core: true},
		{Name: "edge-1"}, {Name: "edge-2"}, {Name: "edge-3"}}}
}

// While nothing fails, the core decides every claim. An edge that is cut off decides by itself, and soon stops waiting.
func TestToolCallsAreClaimed(t *testing.T) {
	t.Parallel()
	calm, err := Run(toolPlan(), 1, Options{})
	if err != nil {
		t.Fatal(err)
	}
	if f := calm.Facts; calm.Failed() || f["claim_granted"] < 40 || f["claim_refused"] < 40 ||
		f["claim_local"]+f["claim_without_core"]+f["claim_undecided"]+f["claim_after_its_slot"]+f["breaker_opened"] > 0 {
		t.Errorf("without faults: problems %+v, facts %v", calm.Problems, f)
	}
	cut, err := Run(toolPlan(Fault{Kind: Partition, At: 10 * time.Second, For: 90 * time.Second, Nodes: []string{"edge-2"}}), 1, Options{})
	if err != nil {
		t.Fatal(err)
	}
	if f := cut.Facts; cut.Failed() || f["claim_local"] == 0 || f["claim_without_core"] == 0 || f["breaker_opened"] != 1 {
		t.Errorf("with an edge cut off: problems %+v, facts %v", cut.Problems, f)
	}
}

// A second grant is excused only for a core node to which the network has not brought the first claim with its causes.
func TestLedgerKnowsRivalClaims(t *testing.T) {
	t.Parallel()
	opened, claimed := vclock.Dot{Origin: "edge-1~a", Seq: 1}, vclock.Dot{Origin: "edge-2~a", Seq: 1}
	open := &loggedOp{Op: session.Op{Dot: opened, Body: session.Open{}}}
	claim := &loggedOp{Op: session.Op{Dot: claimed, Deps: vclock.Of(opened), Body: session.Claim{Key: "k"}}}
	for _, c := range []struct {
		name string
		ops  []*loggedOp
		ask  protocol.ClaimAsk
		want bool
	}{
		{"the claim has come", []*loggedOp{open, claim}, protocol.ClaimAsk{Key: "k"}, true},
		{"its cause has not", []*loggedOp{claim}, protocol.ClaimAsk{Key: "k"}, false},
		{"another call", []*loggedOp{open, claim}, protocol.ClaimAsk{Key: "other"}, false},
		{"a takeover of it", []*loggedOp{open, claim}, protocol.ClaimAsk{Key: "k", Over: claimed.String()}, false},
	} {
		if got := (custody{received: c.ops}).hasRival(c.ask); got != c.want {
			t.Errorf("%s: got %v, want %v", c.name, got, c.want)
		}
	}
}

// The oracle notices when a claim stream that forgets its slots at once lets two executors run a call.
func TestSecondExecutorIsNoticed(t *testing.T) {
	t.Parallel()
	w, err := newWorld(toolPlan(), 1, Options{})
	if err != nil {
		t.Fatal(err)
	}
	w.beginAll()
	w.runUntil(w.plan.Length, func() bool {
		clear(w.slots.bySubject)
		return len(w.problems) > 0
	})
	if !slices.ContainsFunc(w.problems, func(v check.Violation) bool { return v.Check == oneRuns }) {
		t.Errorf("problems %+v, want %q", w.problems, oneRuns)
	}
}
