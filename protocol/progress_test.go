package protocol

import "testing"

func TestSendProgress(t *testing.T) {
	t.Parallel()
	var p SendProgress
	for i, size := range []int{10, 0, 30} {
		if n := p.Send(size); n != uint64(i+1) {
			t.Fatalf("message %d has the number %d", i+1, n)
		}
	}
	type state struct {
		confirmed      uint64
		messages, size int
		sized          bool
	}
	for _, step := range []struct {
		through uint64
		want    state
	}{{0, state{0, 3, 40, false}}, {2, state{2, 1, 30, true}}, {1, state{2, 1, 30, true}}, {9, state{3, 0, 0, true}}} {
		p.Confirm(step.through)
		if got := (state{p.Confirmed(), p.InFlight(), p.InFlightSize(), p.AllSized()}); got != step.want {
			t.Errorf("after Confirm(%d): %+v, want %+v", step.through, got, step.want)
		}
	}
	if n := p.Send(5); n != 4 || p.InFlight() != 1 {
		t.Errorf("the next message has the number %d, with %d in flight; want 4 and 1", n, p.InFlight())
	}
}
