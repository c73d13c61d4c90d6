package uplink

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/sync/refill"
	"github.com/causeway-sync/causeway/internal/testing/syncfixture"
	"github.com/causeway-sync/causeway/protocol"
)

// TestVisits: a core node asks the others before it lets edges attach, and again when it may lack something.
func TestVisits(t *testing.T) {
	t.Parallel()
	s := syncfixture.NewHost(t, "core-1")
	u := startUplink(s, Config{Refill: refill.New(rand.New(rand.NewPCG(1, 2)))})
	s.Time = s.Time.Later(time.Second)
	u.Input(protocol.LinkUp{})
	visits := func(core string) {
		t.Helper()
		if !slices.Contains(s.Inputs, protocol.EdgeInput(protocol.LinkUp{Core: core})) {
			t.Errorf("the machine is told %v, want to go to %q", s.Inputs, core)
		}
		s.Inputs = nil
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
	s.Inputs = nil
	u.Peers.Observe(protocol.Incoming{}, []protocol.Fact{protocol.AttachGranted{Core: "core-2"}})
	u.Wake()
	visits("")
	asked(true)
	u.Peers.Doubt()
	s.Time = s.Time.Later(refill.RefillGap + 2*refill.RefillSpread)
	u.Wake()
	visits("core-2")
}
