package sim

import (
	"fmt"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/sim/plan"
)

// TestManySpaces: a core node that begins empty, when the streams are empty too, is given
// every space by its peers, also those that the answer to an attach has no room to list.
func TestManySpaces(t *testing.T) {
	t.Parallel()
	p := &plan.Plan{Length: 30 * time.Second, Settle: 4 * time.Minute, Net: plan.Quality{Delay: time.Millisecond}}
	for i := range 3 {
		p.Nodes = append(p.Nodes, plan.NodePlan{Name: fmt.Sprintf("core-%d", i+1), Core: true})
	}
	for i := range protocol.MaxSpacesPerNode + 60 {
		p.Calls = append(p.Calls, plan.Call{At: time.Second + time.Duration(i)*10*time.Millisecond, Client: "c", Node: "core-1",
			Space: fmt.Sprintf("shop-%04d", i), Session: "s", Kind: plan.CallOpen})
	}
	p.Faults = []plan.Fault{
		{Kind: plan.Wipe, At: 20 * time.Second, For: 5 * time.Second, Nodes: []string{"core-3"}},
		{Kind: plan.StreamAway, At: 22 * time.Second},
	}
	p.Expect.Converge = true
	r, err := Run(p, 1, Options{})
	if err != nil {
		t.Fatal(err)
	}
	for i, v := range r.Problems {
		if i < 5 {
			t.Errorf("%v %s: %.300s", v.At, v.Check, v.Text)
		}
	}
}
