package sim

import (
	"cmp"
	"os"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/testing/need"
	"github.com/causeway-sync/causeway/sim/generate"
	"github.com/causeway-sync/causeway/sim/plan"
)

// withOldTalk changes a drawn plan so that edges get stubs: few clients write long runs of messages to sessions that
// then rest, and a further edge joins late. In the end, a client reads one of the first sessions at each edge.
// withOldTalk returns nil for a plan in which edges keep everything.
func withOldTalk(seed uint64) *plan.Plan {
	p := generate.Draw(seed, generate.Shape{Cores: 1 + 2*int(seed%2), Edges: 3, Length: 40 * time.Second})
	if p.History == 0 {
		return nil
	}
	w := p.Workload
	p.History, p.Budget = time.Second, 0
	w.Clients, w.Batch, w.Roam, w.Turnover = min(w.Clients, 2), 12, w.Roam/4, p.Length/4
	w.Mix[plan.CallAppend] += 20
	p.Nodes = append(p.Nodes, plan.NodePlan{Name: "edge-late", Spaces: slices.Clone(w.Spaces), Join: p.Length * 2 / 3})
	for _, n := range p.Nodes {
		if !n.Core {
			p.Calls = append(p.Calls, plan.Call{At: p.Length * 9 / 10, Client: "reader-" + n.Name, Node: n.Name, Space: "default", Session: "s0", Kind: plan.CallRead})
		}
	}
	slices.SortStableFunc(p.Calls, func(a, b plan.Call) int { return cmp.Compare(a.At, b.At) })
	return p
}

// TestOldTalk runs drawn plans with stubs. CAUSEWAY_SEEDS sets the number of seeds, of which about each fifth has history.
func TestOldTalk(t *testing.T) {
	t.Parallel()
	need.Full(t)
	const firstSeed = 6410
	count, err := strconv.ParseUint(cmp.Or(os.Getenv("CAUSEWAY_SEEDS"), "20"), 10, 32)
	if err != nil {
		t.Fatalf("CAUSEWAY_SEEDS: %v", err)
	}
	runs := map[string]int{"history_gap": 0, "history_sparse": 0, "history_fetched": 0}
	for seed := uint64(firstSeed); seed < firstSeed+max(count, 20); seed++ {
		p := withOldTalk(seed)
		if p == nil {
			continue
		}
		r, err := Run(p, seed, Options{})
		if err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
		if r.Failed() {
			t.Errorf("seed %d: %v", seed, r.Problems[0])
		}
		for fact := range runs {
			runs[fact] += min(r.Facts[fact], 1)
		}
	}
	for fact, n := range runs {
		t.Logf("%d runs with %s", n, fact)
		if n == 0 {
			t.Fail()
		}
	}
}
