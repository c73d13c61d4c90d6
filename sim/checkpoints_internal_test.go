package sim

import (
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/writes"
	"github.com/causeway-sync/causeway/sim/plan"
)

// A core node below its reserve writes no checkpoint. It writes it when there is room, although nothing has changed since.
func TestCheckpointWaitsForRoom(t *testing.T) {
	t.Parallel()
	w := running(t, 1, 1, func(p *plan.Plan) { p.Wide = 1 })
	core := w.byLane["core-1"]
	version := func() (v session.Version) {
		err := core.view(func(r session.Reader) error {
			whole, err := session.Vector(r, "default", "s")
			if err == nil {
				v, err = session.CheckpointsOf(r, "default").Shorten("s", whole)
			}
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
		return v
	}
	end := w.strike(plan.Fault{Kind: plan.DiskReserve, Nodes: []string{core.lane}})
	open := session.Command{Space: "default", Session: "s", Do: session.OpenSession{}}
	w.byLane["edge-1"].write(open, func(_ writes.Answer, err error) {
		if err != nil {
			t.Error(err)
		}
	})
	w.pass(time.Minute)
	if v := version(); v.Short() || v.Beyond.Len() != 1 {
		t.Fatalf("below the reserve the core has version %s, want the long one of the edge's op", v)
	}
	end()
	w.pass(time.Minute)
	if v := version(); !v.Short() {
		t.Errorf("with room the core has version %s, want a short one", v)
	}
	w.noProblems(t)
}
