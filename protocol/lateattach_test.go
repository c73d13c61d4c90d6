package protocol

import (
	"testing"
	"time"
)

// On a thin link the answer to an attach comes after the next request was sent, and the answer to that
// one takes longer still. A late answer of our own extends the wait; one for somebody else does not.
func TestLateAnswerExtendsTheAttach(t *testing.T) {
	t.Parallel()
	ms := func(n time.Duration) Instant { return Instant(n * time.Millisecond) }
	answer := func(request uint64) Received {
		return Received{Message: Attached{Part: Part{N: 1}, Request: request, Attachment: request, Store: "core-1", Incarnation: "s1",
			Stores: 1, StoresRequired: 1, Partitions: 4}}
	}
	for _, ours := range []bool{true, false} {
		e := testEdge(t)
		first := sent[Attach](t, stepE(t, e, 1, LinkUp{Core: "core-1"}).Send).Request
		stepE(t, e, ms(1100), Wake{})
		second := sent[Attach](t, stepE(t, e, ms(1500), Wake{}).Send).Request
		if !ours {
			first += 2
		}
		stepE(t, e, ms(2600), answer(first))
		stepE(t, e, ms(5900), Wake{})
		stepE(t, e, ms(6000), answer(second))
		if (e.down.state == joined) != ours {
			t.Errorf("late answer is ours: %v; state %d", ours, e.down.state)
		}
	}
}
