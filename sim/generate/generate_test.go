package generate

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/sim/plan"
)

// The swarm draws every kind of fault in every form, and every kind of client.
func TestSwarmDrawsEverything(t *testing.T) {
	t.Parallel()
	drawn := map[string]int{}
	const seeds = 500
	for seed := range uint64(seeds) {
		p := Draw(seed, Large())
		is := func(what string, yes bool) { drawn[what] += map[bool]int{true: 1}[yes] }
		for i := range p.Faults {
			f := &p.Faults[i]
			drawn[f.Kind.String()]++
			is("bit flip of any record", f.Class == "any")
			is("silent restore", f.Kind == plan.Restore && f.Silent)
			is("silent clone", f.Kind == plan.Clone && f.Silent)
			is("restored memory snapshot", f.Kind == plan.Restore && f.Memory)
			is("cloned memory snapshot", f.Kind == plan.Clone && f.Memory)
			is("silent copy of the disk alone", f.Silent && !f.Memory)
			is("cut copy of a stream", f.Cut)
			is("loss at the leaders", f.Kind == plan.StreamLoss && len(f.Nodes) == 0)
			is("suspend", f.Suspend)
			is("clock wrong by years", f.Kind == plan.ClockStep && f.Delay.Abs().Hours() > 24*365)
			is("one-way partition", f.Kind == plan.Partition && f.Direction != plan.Both)
			is("partial partition", f.Kind == plan.Partition && len(f.Peers) > 0)
			is("whole core down", f.Kind == plan.Crash && len(f.Nodes) == 3)
		}
		for _, n := range p.Nodes {
			is("late join", n.Join > 0)
			is("wrong clock", n.Offset != 0)
			is("compression", n.Compress)
			is("a site", n.Site != "")
			is("guest spaces", n.Guests > 0)
		}
		is("nobody knows the time", len(p.Time.Servers) == 0)
		is("an edge asks time servers", slices.ContainsFunc(p.Nodes, func(n plan.NodePlan) bool { return n.NTP }))
		for c := plan.Lying; c <= plan.Slowing; c++ {
			bad := 0
			for _, s := range p.Time.Servers {
				if s.Conduct == c {
					bad++
				}
			}
			is(fmt.Sprint("time server of conduct ", c), bad > 0)
			is("half of the time servers lie", c == plan.Lying && bad > 0 && 2*bad == len(p.Time.Servers))
		}
		is("clearing in place beside expiry and retention", p.Workload.TTL > 0 && p.Retention > 0)
		is("TCP", !p.Messages)
		is("little credit", p.Window > 0)
		is("small frames", p.Budget > 0)
		is("small commits", p.CommitOps > 0)
		is("leaders at several core nodes", p.SpreadLeaders)
		is("packed frames", p.PackFrames)
		is("history left out", p.History > 0)
		is("retention", p.Retention > 0)
		is("bad times of links", p.Net.Burst.Enter > 0)
		is("a gap in reordering", p.Net.ReorderGap > 0)
		is("links of their own", len(p.Links) > 0)
		is("calm", len(p.Faults) == 0 && len(p.Expect.Without) > 0)
		is("a core node that leaves", slices.ContainsFunc(p.Faults, func(f plan.Fault) bool {
			return f.Kind == plan.Leave && strings.HasPrefix(f.Nodes[0], "core")
		}))
		is("two spaces", len(p.Workload.Spaces) == 2)
		is("a long idle time", p.Length-p.Workload.Until >= 10*time.Minute && p.Workload.Until > 0)
		is("expiry", p.Workload.TTL > 0)
		is("expiry beside a clock that is wrong at boot", p.Workload.TTL > 0 &&
			slices.ContainsFunc(p.Nodes, func(n plan.NodePlan) bool { return n.Offset > p.Workload.TTL }))
		is("calls at core nodes", p.Workload.AtCores)
		is("erasure", p.Workload.Mix[plan.CallErase] > 0)
		for _, c := range p.AllCalls(seed) {
			drawn["call "+fmt.Sprint(c.Kind)]++
			is("If-Match", c.IfMatch)
			is("If-Match beyond patches", c.IfMatch && c.Kind != plan.CallPatch)
			is("the key of another request", c.Reuse)
			is("retry beyond the window of message ids", slices.ContainsFunc(c.Retries, func(r plan.Retry) bool { return r.After > plan.DedupWindow }))
			is("retry elsewhere", len(c.Retries) > 0 && c.Retries[0].Node != "")
			is("retry of what was answered", len(c.Retries) > 0 && c.Retries[0].Always)
		}
	}
	for k := plan.Partition; k <= plan.Trespass; k++ {
		drawn[k.String()] += 0
	}
	for k := plan.CallOpen; k <= plan.CallChanges; k++ {
		drawn["call "+fmt.Sprint(k)] += 0
	}
	for what, n := range drawn {
		if n < seeds/100 {
			t.Errorf("%s was drawn %d times in %d seeds, want %d at least", what, n, seeds, seeds/100)
		}
	}
}

// Only a shape that asks for a large backlog gets one, and some of those plans have more spaces than an attach can list.
func TestBacklogsAreDrawnOnRequest(t *testing.T) {
	t.Parallel()
	inPile := func(c plan.Call) bool { return c.Client == "pile" }
	inLastSpace := func(c plan.Call) bool { return c.Space == fmt.Sprintf("shop-%04d", protocol.MaxSpacesPerNode) }
	manySpaces := 0
	for seed := range uint64(100) {
		if calls := Draw(seed, Shape{}).Calls; slices.ContainsFunc(calls, inPile) || slices.ContainsFunc(calls, inLastSpace) {
			t.Errorf("seed %d has a large backlog that nobody asked for", seed)
		}
		switch calls := Draw(seed, Shape{Backlog: true}).Calls; {
		case slices.ContainsFunc(calls, inLastSpace):
			manySpaces++
		case !slices.ContainsFunc(calls, inPile):
			t.Errorf("seed %d has no large backlog", seed)
		}
	}
	if manySpaces == 0 {
		t.Errorf("no plan has more than %d spaces", protocol.MaxSpacesPerNode)
	}
}

// Most seeds draw a small size, and some the largest. A size that the caller gives stays.
func TestMostSeedsAreSmall(t *testing.T) {
	t.Parallel()
	small, large := 0, 0
	for seed := range uint64(1000) {
		switch size := (Shape{}).complete(seed); {
		case size == Large():
			large++
		case size.Edges <= 3 && size.Length <= 30*time.Second:
			small++
		}
		if got := (Shape{Edges: 7}).complete(seed); got.Edges != 7 || got.Cores == 0 || got.Length == 0 {
			t.Fatalf("seed %d: got %+v, want 7 edges and the other sizes drawn", seed, got)
		}
	}
	if small < 850 || large < 25 {
		t.Errorf("of 1,000 seeds %d are small and %d large, want at least 850 and 25", small, large)
	}
}

// TestDrawShortPlans: a plan can be drawn for any length, also one that is shorter than most faults last.
func TestDrawShortPlans(t *testing.T) {
	t.Parallel()
	for _, length := range []time.Duration{time.Millisecond, 5 * time.Second, 20 * time.Second} {
		for seed := range uint64(100) {
			if p := Draw(seed, Shape{Cores: 3, Edges: 2, Length: length}); p.Length <= 0 {
				t.Fatalf("seed %d, length %v: the plan has the length %v", seed, length, p.Length)
			}
		}
	}
}
