package sim

import (
	"fmt"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/writes"
	"github.com/causeway-sync/causeway/sim/plan"
)

// An edge writes once after each of many starts. No node keeps those feeds in memory, before or after its own restart.
func TestEndedFeedsLeaveMemory(t *testing.T) {
	t.Parallel()
	const starts, mostInMemory = 12, 4 // the feed of the checkpoints, and one that came after the last of them
	w := running(t, 1, 2, func(p *plan.Plan) { p.Wide = 1 })
	restart := func(n *node) {
		n.stop()
		n.start()
	}
	for day := range starts {
		till := w.byLane["edge-1"]
		restart(till)
		till.write(session.Command{Space: "default", Session: fmt.Sprint("day-", day), Do: session.OpenSession{}}, func(_ writes.Answer, err error) {
			if err != nil {
				t.Error(err)
			}
		})
		w.pass(10 * time.Second)
	}
	check := func(n *node, when string) {
		loaded, listed := n.half.loop.InMemory()
		if held := len(n.holdings()); held <= starts || loaded+listed > mostInMemory {
			t.Errorf("%s, %s: of %d feeds %d are loaded and %d listed, want more than %d feeds, and at most %d in memory",
				n.lane, when, held, loaded, listed, starts, mostInMemory)
		}
	}
	w.pass(30 * time.Second)
	for _, n := range w.nodes {
		check(n, "at rest")
	}
	for _, n := range w.nodes {
		restart(n)
		w.pass(30 * time.Second)
		check(n, "after a restart")
	}
	w.noProblems(t)
}
