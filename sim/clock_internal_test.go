package sim

import (
	"testing"
	"time"

	"github.com/causeway-sync/causeway/sim/plan"
)

// A step moves the wall clock alone, and a clock before 1970 shows 1970.
func TestStep(t *testing.T) {
	t.Parallel()
	w := testWorld(t, 1, 0, nil)
	n := w.nodes[0]
	mono, wall := n.clock.Mono(w.now), n.clock.Wall(w.now)
	w.strike(plan.Fault{Kind: plan.ClockStep, Nodes: []string{n.lane}, Delay: -3 * time.Hour})
	if got := n.clock.Wall(w.now); got != wall-3*3600*1000 {
		t.Errorf("the wall clock went from %d to %d, want 3 h back", wall, got)
	}
	if got := n.clock.Mono(w.now); got != mono {
		t.Errorf("the monotonic clock went from %v to %v with a step", mono, got)
	}
	w.strike(plan.Fault{Kind: plan.ClockStep, Nodes: []string{n.lane}, Delay: -100 * 365 * 24 * time.Hour})
	if got := n.clock.Wall(w.now); got != 0 {
		t.Errorf("100 years back the wall clock shows %d, want 0", got)
	}
}

// The monotonic clock stands still while the machine sleeps, and goes on from
// there, however fast it runs; it runs on while only the process is frozen.
func TestSuspend(t *testing.T) {
	t.Parallel()
	for _, ppm := range []float64{-900, 0, 900} {
		for _, suspend := range []bool{false, true} {
			w := running(t, 1, 1, func(p *plan.Plan) { p.Nodes[1].Drift = ppm })
			n := w.byLane["edge-1"]
			began, wall := n.clock.Mono(w.now), n.clock.Wall(w.now)
			end := w.strike(plan.Fault{Kind: plan.Pause, Nodes: []string{n.lane}, Suspend: suspend})
			w.pass(time.Minute)
			ran := time.Minute + time.Minute/1e6*time.Duration(ppm)
			end()
			want := ran
			if suspend {
				want = 0
			}
			if got := n.clock.Mono(w.now) - began; got != want {
				t.Errorf("%v ppm, suspend %v: a minute took %v of the monotonic clock, want %v", ppm, suspend, got, want)
			}
			if got := n.clock.Wall(w.now) - wall; got < uint64(ran.Milliseconds()) || got > uint64(ran.Milliseconds())+1 {
				t.Errorf("%v ppm, suspend %v: the wall clock went on by %d ms, want %v", ppm, suspend, got, ran)
			}
			w.pass(10 * time.Second)
			w.noProblems(t)
		}
	}
}
