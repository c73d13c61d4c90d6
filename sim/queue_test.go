package sim

import (
	"math/rand/v2"
	"testing"
	"time"
)

// Events come by time, and those of one moment in the order in which they were
// planned, whatever is planned in between.
func TestQueueOrder(t *testing.T) {
	t.Parallel()
	rng := rand.New(rand.NewPCG(1, 1))
	var q stepQueue
	var last pendingStep
	left, serial := 0, uint64(0)
	for range 5000 {
		if left == 0 || rng.IntN(5) > 1 {
			serial++
			q.Push(pendingStep{At: last.At + time.Duration(rng.IntN(20)), Serial: serial})
			left++
			continue
		}
		e := q.Pop()
		left--
		if e.At < last.At || e.At == last.At && e.Serial < last.Serial {
			t.Fatalf("event %d at %d came after event %d at %d", e.Serial, e.At, last.Serial, last.At)
		}
		last = e
	}
	if len(q) != left {
		t.Fatalf("%d events are left, want %d", len(q), left)
	}
	seen := map[uint64]bool{}
	for len(q) > 0 {
		e := q.Pop()
		if seen[e.Serial] || e.At < last.At {
			t.Fatalf("event %d at %d came twice, or late: %d went before", e.Serial, e.At, last.At)
		}
		seen[e.Serial], last = true, e
	}
}
