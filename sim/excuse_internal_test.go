package sim

import (
	"maps"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/store/memstore"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/sim/check"
	"github.com/causeway-sync/causeway/sim/ledger"
	"github.com/causeway-sync/causeway/sim/plan"
)

func (w *world) wipeAll(lanes ...string) { w.strike(plan.Fault{Kind: plan.Wipe, Nodes: lanes}) }

var everybody = []string{"core-1", "core-2", "core-3", "edge-1", "edge-2"}

// Stores that drop an op by themselves give no excuse when its author's disk goes too.
func TestWhatStoresDropIsNotExcused(t *testing.T) {
	t.Parallel()
	w := busy(t)
	w.writes(t, "edge-1")
	w.pass(5 * time.Second)
	for _, n := range w.nodes {
		n.disk.mem = memstore.New()
	}
	w.loseStreams()
	w.wipeAll("edge-1")
	w.wantExcused(t, "dropped by the stores")
}

// An op in the stream is not lost with all the disks. It is lost if its message is damaged, or an earlier one is gone.
func TestWhatTheStreamCarriesIsNotExcused(t *testing.T) {
	t.Parallel()
	for _, harm := range []string{"hole", "damage"} {
		w := busy(t)
		feed := protocol.Feed{Space: "default", Origin: w.byLane["edge-1"].origin}
		first := w.writes(t, "edge-1")
		w.pass(5 * time.Second)
		second := w.writes(t, "edge-1")
		w.pass(5 * time.Second)
		w.wipeAll(everybody...)
		w.wantExcused(t, "carried by a stream")
		s := w.bus.streams[protocol.Partition("default", partitions)]
		numbers := s.numbersOf(feed)
		for _, c := range w.cores {
			m := &s.copies[c].log[numbers[len(numbers)-2]-1]
			if harm == "hole" {
				*m = nil
				continue
			}
			*m = &stored{subject: (*m).subject, data: (*m).data[1:]}
		}
		w.wantExcused(t, harm, first, second)
	}
}

// A write at level core of which nothing is left is excused only if the plan has destroyed a majority since.
func TestLevelCoreNeedsADestroyedMajority(t *testing.T) {
	t.Parallel()
	w := busy(t)
	w.intend(plan.Call{Client: "c", Node: "edge-1", Space: "default", Session: "s", Kind: plan.CallAppend, Core: true})
	w.pass(5 * time.Second)
	call := w.history.Calls[len(w.history.Calls)-1]
	if !call.Core {
		t.Fatalf("the write was not acknowledged at level core: %+v", call)
	}
	w.wipeAll(everybody...)
	w.loseStreams()
	for _, c := range []struct {
		what string
		plan plan.Fault
		want map[string]int
	}{
		{"a minority", plan.Fault{Kind: plan.Wipe, At: w.now, Nodes: everybody[:1]}, map[string]int{"disk_lost": 1}},
		{"a majority before the write", plan.Fault{Kind: plan.Wipe, At: time.Second, Nodes: everybody[:2]}, map[string]int{"disk_lost": 1}},
		{"a majority", plan.Fault{Kind: plan.Wipe, At: w.now, Nodes: everybody[:2]}, map[string]int{"disk_lost": 1, "core_destroyed": 1}},
	} {
		w.plan.Faults = []plan.Fault{c.plan}
		w.excuse()
		if !maps.Equal(w.excused, c.want) || w.history.ExcusedCalls[call.ID] != (len(c.want) == 2) {
			t.Errorf("%s: excused are %v and the calls %v, want %v", c.what, w.excused, w.history.ExcusedCalls, c.want)
		}
	}
}

func TestCoreDestroyed(t *testing.T) {
	t.Parallel()
	at := func(s time.Duration, kind plan.FaultKind, nodes ...string) plan.Fault {
		return plan.Fault{Kind: kind, At: s * time.Second, Nodes: nodes}
	}
	for what, c := range map[string]struct {
		faults []plan.Fault
		want   time.Duration
	}{
		"nothing":             {nil, 0},
		"crashes and edges":   {[]plan.Fault{at(1, plan.Crash, everybody...), at(2, plan.Wipe, "edge-1", "edge-2", "core-1")}, 0},
		"one node twice":      {[]plan.Fault{at(1, plan.Wipe, "core-1"), at(2, plan.WipeStreams, "core-1")}, 0},
		"the leader's stream": {[]plan.Fault{at(1, plan.StreamLoss), at(2, plan.StreamLoss)}, 0},
		"three in turn":       {[]plan.Fault{at(1, plan.Wipe, "core-1"), at(2, plan.Restore, "core-2"), at(3, plan.Leave, "core-3")}, 2 * time.Second},
		"all streams":         {[]plan.Fault{at(4, plan.StreamAway)}, 4 * time.Second},
	} {
		p := plan.Plan{Faults: c.faults}
		for _, name := range everybody {
			p.Nodes = append(p.Nodes, plan.NodePlan{Name: name, Core: strings.HasPrefix(name, "core")})
		}
		if got := p.CoreDestroyed(); got != c.want {
			t.Errorf("%s: CoreDestroyed = %v, want %v", what, got, c.want)
		}
	}
}

// A feed that forks although no memory snapshot was put back breaks a promise.
func TestForkWithoutSnapshotIsAProblem(t *testing.T) {
	t.Parallel()
	w := busy(t)
	w.strike(cutOff("edge-1"))
	w.await(&plan.Fault{Kind: plan.Restore, Memory: true, NoRTC: true, Nodes: []string{"edge-1"}, At: 2 * time.Second, Ago: 2 * time.Second, For: time.Second})
	w.writes(t, "edge-1")
	w.pass(4 * time.Second)
	w.noProblems(t)
	clear(w.thawed) // as if the product had kept the origin by itself
	w.writes(t, "edge-1")
	if !slices.ContainsFunc(w.problems, func(v check.Violation) bool { return strings.HasPrefix(v.Check, "no fork") }) {
		t.Errorf("the problems are %v, want the fork", w.problems)
	}
}

func TestExcusesAreDocumented(t *testing.T) {
	t.Parallel()
	page, err := os.ReadFile("model.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, e := range ledger.Excuses() {
		if row := "| `" + e.Name + "` | " + e.Says + " |"; !strings.Contains(string(page), row) {
			t.Errorf("the page lacks the row\n%s", row)
		}
	}
	for _, e := range Exceptions() {
		if row := "| `" + e.Name + "` | " + e.Says + " |"; !strings.Contains(string(page), row) {
			t.Errorf("the page lacks the row\n%s", row)
		}
	}
}
