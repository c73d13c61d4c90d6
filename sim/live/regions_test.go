package live_test

import (
	"errors"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/testing/need"
	"github.com/causeway-sync/causeway/sim/live"
	"github.com/causeway-sync/causeway/sim/plan"
)

func twoRegions() *plan.Plan {
	return &plan.Plan{
		Name: "two regions", Length: 6 * s, Settle: 90 * s,
		Nodes: []plan.NodePlan{{Name: "eu-1", Core: true, Region: "eu"}, {Name: "us-1", Core: true, Region: "us"},
			{Name: "clinic", Region: "eu", Spaces: []string{"patients", "stock"}}, {Name: "shop", Region: "us"}},
		Place: []plan.Placement{{Pattern: "default", Regions: []string{"eu", "us"}}, {Pattern: "patients", Regions: []string{"eu"}, Pin: true}},
	}
}

// Two regions are cut apart, and a space is copied meanwhile. In the end each node has the spaces that are placed there.
func TestTwoRegions(t *testing.T) {
	t.Parallel()
	need.Full(t)
	p := twoRegions()
	p.Place = append(p.Place, plan.Placement{At: 4 * s, Pattern: "stock", Regions: []string{"eu", "us"}})
	p.Faults = []plan.Fault{{Kind: plan.Partition, At: 3 * s, Nodes: []string{"eu-1"}, Peers: []string{"us-1"}}}
	call := func(at time.Duration, node, space, id string, kind plan.CallKind, remote bool) {
		p.Calls = append(p.Calls, plan.Call{At: at, Client: node, Node: node, Space: space, Session: id, Kind: kind, Core: true, Remote: remote})
	}
	call(0, "clinic", "patients", "pinned", plan.CallOpen, true)
	call(0, "clinic", "stock", "copied", plan.CallOpen, false)
	call(s, "clinic", "default", "before", plan.CallOpen, true)
	call(4*s, "clinic", "default", "during", plan.CallOpen, false)
	call(5*s, "us-1", "default", "", plan.CallChanges, false)
	r, err := live.Run(t.Context(), p, 1, options(t))
	if runtime.GOOS != "linux" {
		wantUnfit(t, err, "Linux")
		return
	}
	if err != nil {
		t.Fatal(err)
	}
	report(t, r)
	if r.Facts["write_at_remote"] != 1 || r.Facts["placed"] != 1 {
		t.Errorf("facts %v, want one write at level remote and one placement", r.Facts)
	}
	var crossed []string
	for _, c := range r.History.Calls {
		if c.Node == "us-1" && c.Seen != nil {
			for _, op := range c.Seen.Ops {
				crossed = append(crossed, op.Session)
			}
		}
	}
	if !slices.Equal(crossed, []string{"before", "feed checkers"}) {
		t.Errorf("during the cut us-1 has the sessions %q, want only the one from before, and the reader's feed", crossed)
	}
	var spaces []string
	for _, f := range r.History.Finals {
		spaces = append(spaces, f.Node+": "+strings.Join(f.Spaces, " "))
	}
	want := []string{"clinic: default patients stock", "eu-1: default patients stock", "shop: default", "us-1: default stock"}
	if !slices.Equal(spaces, want) {
		t.Errorf("compared in the end: %q, want %q", spaces, want)
	}
}

func wantUnfit(t *testing.T, err error, text string) {
	t.Helper()
	if _, ok := errors.AsType[*live.UnfitError](err); !ok || !strings.Contains(err.Error(), text) {
		t.Errorf("Run = %v, want an UnfitError with %q", err, text)
	}
}

func TestRegionsThatAreRefused(t *testing.T) {
	t.Parallel()
	for text, change := range map[string]func(*plan.Plan, *live.Options){
		"--netns":                   func(_ *plan.Plan, o *live.Options) { o.Netns = true },
		"removal of region us":      func(p *plan.Plan, _ *live.Options) { p.Place = append(p.Place, plan.Placement{At: s, Remove: "us"}) },
		"2 core nodes in region us": func(p *plan.Plan, _ *live.Options) { p.Nodes[3].Core = true },
		"us-1 joins later":          func(p *plan.Plan, _ *live.Options) { p.Nodes[1].Join = s },
		"shop is sent to":           func(p *plan.Plan, _ *live.Options) { p.Nodes[3].Attach = "eu-1" },
		"without core nodes":        func(p *plan.Plan, _ *live.Options) { p.Nodes[3].Region = "asia" },
		"would refuse":              func(p *plan.Plan, _ *live.Options) { p.Nodes[3].Spaces = []string{"patients"} },
		"us-1 is lost for good": func(p *plan.Plan, _ *live.Options) {
			p.Faults = []plan.Fault{{Kind: plan.Crash, Nodes: []string{"us-1"}, Permanent: true}}
		},
	} {
		plan, opt := twoRegions(), options(t)
		change(plan, &opt)
		_, err := live.Run(t.Context(), plan, 1, opt)
		wantUnfit(t, err, text)
	}
}
