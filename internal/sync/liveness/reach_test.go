package liveness

import (
	"slices"
	"testing"

	"github.com/causeway-sync/causeway/protocol"
)

func TestReach(t *testing.T) {
	t.Parallel()
	r := NewReach(5)
	for i, step := range []struct {
		answer []string // to the pings of this step
		pings  int
		lost   []string
		cutOff bool
	}{
		{pings: reachMissed}, // a node that starts has not heard anybody yet
		{pings: 1, cutOff: true},
		{answer: []string{"a"}, pings: 1, cutOff: true},
		{answer: []string{"a", "b", "c"}, pings: 1},
		{answer: []string{"a", "b"}, pings: reachMissed + 1, lost: []string{"c"}},
		{answer: []string{"a"}, pings: reachMissed},
		{answer: []string{"a"}, pings: 1, lost: []string{"b"}, cutOff: true},
		{answer: []string{"a", "c"}, pings: 1},
	} {
		var lost []string
		for range step.pings {
			lost = append(lost, r.Ping()...)
			for _, node := range step.answer {
				r.Answered(node)
			}
		}
		if !slices.Equal(lost, step.lost) || r.CutOff() != step.cutOff {
			t.Errorf("step %d: lost %v, cut off %v, want %v, %v", i, lost, r.CutOff(), step.lost, step.cutOff)
		}
	}
}

// TestMoverLeavesRarely: where all core nodes are cut off from each other, edges do not go round all the time.
func TestMoverLeavesRarely(t *testing.T) {
	t.Parallel()
	var m Mover
	again := protocol.Instant(1).Later(MoveEvery)
	if got := []bool{m.Leave(1), m.Leave(again - 1), m.Leave(again)}; !slices.Equal(got, []bool{true, false, true}) {
		t.Errorf("leaves: %v, want at once, and again after %v", got, MoveEvery)
	}
}
