package completeness

import (
	"fmt"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/protocol"
)

func second(n int) protocol.Instant { return protocol.Instant(time.Duration(n) * time.Second) }

func only(edge string) func() []string { return func() []string { return []string{edge} } }

// The wait begins when edges can attach. The fleet is listed twice, however often the node looks.
func TestWaitBeginsWhenEdgesCanAttach(t *testing.T) {
	t.Parallel()
	var r Returning
	listed := 0
	known := func() []string {
		listed++
		return []string{"absent"}
	}
	at := 0
	for ; at == 0 || r.Expects(second(at)); at++ {
		r.Look(second(at), at >= 100, known)
	}
	if at != 115 || listed != 2 {
		t.Errorf("the wait ends after %d s, and the fleet was listed %d times; want 115 s and twice", at, listed)
	}
}

// A restored core node waits while a large fleet attaches. An edge that attaches again and again does not keep it waiting.
func TestWaitLastsWhileEdgesCome(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name string
		edge func(at int) string // that attaches in a second
		end  int
	}{
		{"the same edge", func(int) string { return "till-0" }, 16},
		{"a fleet", func(at int) string { return fmt.Sprint("till-", min(at, 60)) }, 75},
		{"a fleet without end", func(at int) string { return fmt.Sprint("till-", at) }, 300},
		{"the absent edge", func(int) string { return "absent" }, 1},
	} {
		var r Returning
		r.Look(0, true, only("absent"))
		at := 0
		for r.Expects(second(at)) {
			at++
			r.Hear(second(at), c.edge(at), protocol.Part{N: 1}, true)
		}
		if at != c.end {
			t.Errorf("%s: the wait ends after %d s, want %d", c.name, at, c.end)
		}
	}
}

// An edge has not come before the last part of its list, also if that takes longer than the wait.
func TestWaitForTheLastPart(t *testing.T) {
	t.Parallel()
	for _, ends := range []bool{true, false} {
		var r Returning
		r.Look(0, true, only("office"))
		for i, n := range []uint64{1, 2, 1, 2} { // over a thin link, and with a new attach in between
			part := protocol.Part{N: n, To: protocol.Feed{Space: "m"}}
			if at := second(60 * i); !r.Expects(at) || !r.Hear(at, "office", part, true) {
				t.Fatalf("message %d does not count", i+1)
			}
		}
		if r.Hear(second(181), "late", protocol.Part{N: 1}, true) {
			t.Error("an edge counts that begins after the wait")
		}
		if ends && (!r.Hear(second(200), "office", protocol.Part{N: 3}, true) || r.Expects(second(200))) {
			t.Error("the last part does not end the wait")
		}
		if !ends && (!r.Expects(second(299)) || r.Expects(second(300))) {
			t.Error("a list that has stopped is not given up when the core half gives it up")
		}
	}
}
