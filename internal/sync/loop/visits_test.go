package loop

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/protocol"
)

// TestVisits: a core node asks the others before it lets edges attach, and again when it may lack something.
func TestVisits(t *testing.T) {
	t.Parallel()
	s := newStub(t, "core-1")
	u := s.uplink(Config{Refill: NewRefill(rand.New(rand.NewPCG(1, 2)))})
	s.now = s.now.Later(time.Second)
	u.Input(protocol.LinkUp{})
	visits := func(core string) {
		t.Helper()
		if !slices.Contains(s.inputs, protocol.EdgeInput(protocol.LinkUp{Core: core})) {
			t.Errorf("the machine is told %v, want to go to %q", s.inputs, core)
		}
		s.inputs = nil
	}
	asked := func(want bool) {
		t.Helper()
		if u.Peers.Settled() != want || u.Peers.Admits("edge-1") != want {
			t.Errorf("got settled %v, admits an edge %v, want %v", u.Peers.Settled(), u.Peers.Admits("edge-1"), want)
		}
	}
	u.Peers.Meet([]string{"core-2"})
	u.Peers.CaughtUp()
	visits("core-2")
	asked(false)
	s.inputs = nil
	u.Peers.Observe(protocol.Incoming{}, []protocol.Fact{protocol.AttachGranted{Core: "core-2"}})
	u.Wake()
	visits("")
	asked(true)
	u.Peers.Doubt()
	s.now = s.now.Later(RefillGap + 2*RefillSpread)
	u.Wake()
	visits("core-2")
}
