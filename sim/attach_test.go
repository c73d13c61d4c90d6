package sim

import (
	"fmt"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/sim/plan"
)

// smallChain is a core of three with small limits, and no edge yet.
func smallChain(length time.Duration) *plan.Plan {
	p := &plan.Plan{Length: length, Settle: 4 * time.Minute, SmallLimits: true, Net: plan.Quality{Delay: 5 * time.Millisecond}}
	p.Expect.Converge = true
	for i := range 3 {
		p.Nodes = append(p.Nodes, plan.NodePlan{Name: fmt.Sprint("core-", i+1), Core: true})
	}
	return p
}

// addShops adds edges that write in turns until a moment, each to a session of its own in the space that spaceOf names.
func addShops(p *plan.Plan, shops int, every, until time.Duration, spaceOf func(shop int) string) {
	for i := range shops {
		name, space := fmt.Sprint("edge-", i+1), spaceOf(i)
		p.Nodes = append(p.Nodes, plan.NodePlan{Name: name, Spaces: []string{space}})
		c := plan.Call{Client: name, Node: name, Space: space, Session: name, Kind: plan.CallOpen}
		for c.At = time.Second + every*time.Duration(i)/time.Duration(shops); c.At < until; c.At += every {
			p.Calls = append(p.Calls, c)
			c.Kind = plan.CallAppend
		}
	}
}

func ownSpace(shop int) string { return fmt.Sprint("shop-", shop+1) }

// mustPass runs a plan in which nothing may go wrong, and in which the facts must be noticed.
func mustPass(t *testing.T, p *plan.Plan, facts ...string) {
	t.Helper()
	r, err := Run(p, 1, Options{})
	if err != nil {
		t.Fatal(err)
	}
	count := map[string]int{}
	for _, v := range r.Problems {
		count[v.Check]++
		if count[v.Check] <= 3 {
			t.Errorf("%v: %s: %s: %.300s", v.At.Round(time.Millisecond), v.Check, v.Node, v.Text)
		}
	}
	if r.Failed() {
		t.Logf("problems: %v; %d ops moved that both sides held", count, r.Facts["held_op_moved"])
	}
	for _, fact := range facts {
		if r.Facts[fact] == 0 {
			t.Errorf("%s was never noticed", fact)
		}
	}
}

// A core node that restarts gets ready while the shops go on writing, although its peers hold more than one message lists.
func TestRestartedCoreNodeGetsReadyBesideWrites(t *testing.T) {
	t.Parallel()
	for name, spaceOf := range map[string]func(int) string{
		"many feeds":  func(int) string { return "default" },
		"many spaces": ownSpace,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := smallChain(2 * time.Minute)
			addShops(p, 14, 15*time.Second, p.Length, spaceOf)
			p.Faults = []plan.Fault{{Kind: plan.Stop, At: 30 * time.Second, For: 2 * time.Second, Nodes: []string{"core-3"}}}
			mustPass(t, p, "readiness_judged_beside_writes", "attach_judged")
		})
	}
}

// A head office that carries all spaces and lacks nothing neither fetches nor uploads an op when it restarts.
func TestRestartedHeadOfficeMovesNoOp(t *testing.T) {
	t.Parallel()
	p := smallChain(30 * time.Second)
	addShops(p, 5, 3*time.Second, 15*time.Second, ownSpace)
	p.Nodes = append(p.Nodes, plan.NodePlan{Name: "office", Spaces: []string{"*"}})
	p.Faults = []plan.Fault{{Kind: plan.Stop, At: 20 * time.Second, For: 2 * time.Second, Nodes: []string{"office"}}}
	mustPass(t, p, "attach_judged")
}
