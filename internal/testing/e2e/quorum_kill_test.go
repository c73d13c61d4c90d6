package e2e

import (
	"math/rand/v2"
	"net/http"
	"testing"

	"github.com/causeway-sync/causeway/core"
	"github.com/causeway-sync/causeway/internal/cluster/bus"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/testing/need"
	"github.com/causeway-sync/causeway/protocol"
)

// Sixteen writers write at two edges and a core node while edges and core
// nodes, leaders among them, are killed and started again, at last all core
// nodes at once. What was acknowledged is on every replica, once, and nothing
// else. While the core has no quorum the edges go on.
//
//test:system runs nodes as processes
func TestKilledNodes(t *testing.T) {
	killNodes(t, 5, need.Seed(t))
}

// burst is more messages than a step of killNodes waits for, so each kill meets writers at full pace.
const burst = 250

func killNodes(t *testing.T, kills int, seed uint64) {
	edgeKills, coreKills := e2etest.KillCounts(t, kills)
	f := e2etest.NewFleet(t, 3, 2)
	e2etest.Call(t, "POST", f.Edges[0].URL()+e2etest.Sessions, map[string]any{"id": e2etest.SharedSession},
		http.StatusCreated, nil)
	f.Converge()
	c := e2etest.StartChaos(t, seed, f.Edges[0], f.Edges[1], f.Cores[0])
	rng := rand.New(rand.NewPCG(seed, 1<<32))

	for range edgeKills {
		c.Burst(burst)
		c.Tally.Await(t, "all", 1+rng.IntN(60))
		e := f.Edges[rng.IntN(len(f.Edges))]
		e.Kill()
		e.Start()
	}
	t.Logf("%d edges killed: %d messages acknowledged, %d tries failed", edgeKills,
		c.Tally.Total("all"), c.Tally.Total("retry"))

	leaders := 0
	for i := range coreKills {
		c.Burst(burst)
		c.Tally.Await(t, "all", 1+rng.IntN(60))
		victim := f.Cores[rng.IntN(len(f.Cores))]
		if leader := leaderOf(t, f); i%2 == 0 && leader != nil {
			victim = leader
			leaders++
		}
		victim.Kill()
		c.Tally.Await(t, "edge", 1+rng.IntN(60))
		victim.Start()
		c.Tally.Await(t, "durability core", 1) // the quorum is back
	}
	t.Logf("%d core nodes killed, %d of them leaders: %d messages acknowledged, %d tries failed", coreKills, leaders,
		c.Tally.Total("all"), c.Tally.Total("retry"))

	c.Burst(burst)
	c.Tally.Await(t, "all", 1+rng.IntN(60))
	for _, p := range f.Cores {
		p.Kill()
	}
	for _, e := range f.Edges {
		c.Burst(burst)
		c.Tally.Await(t, e.Config.Node, 100)
	}
	for _, p := range f.Cores {
		p.Start()
	}
	c.Tally.Await(t, "durability core", 10)
	c.Finish()
	d := f.Converge()
	c.Check(f.URLs()...)
	t.Logf("all core nodes killed at once: %d messages acknowledged, %d at level core, %d tries failed; "+
		"%d replicas agree on %s",
		c.Tally.Total("all"), c.Tally.Total("durability core"), c.Tally.Total("retry"), len(f.All()), d.Digest)
}

// leaderOf gives the core node that leads the stream of the default space, nil if
// there is none at present.
func leaderOf(t testing.TB, f *e2etest.Fleet) *e2etest.Process {
	s := e2etest.StatusOf(t, f.Cores[0].URL())
	streamOfDefault := bus.StreamName(protocol.Partition("default", core.DefaultConfig().Partitions))
	for _, st := range s.Core.Streams {
		if st.Name != streamOfDefault {
			continue
		}
		for _, p := range f.Cores {
			if p.Config.Node == st.Leader {
				return p
			}
		}
	}
	return nil
}
