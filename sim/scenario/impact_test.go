package scenario_test

import (
	"encoding/json"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/sim"
	"github.com/causeway-sync/causeway/sim/check"
	"github.com/causeway-sync/causeway/sim/generate"
	"github.com/causeway-sync/causeway/sim/scenario"
)

// backlog has a shop write 200 kB at 20 s, which take 25 s on its link.
const backlog = `
nodes: {cores: 1, edges: [shop, branch]}
links: {default: {delay: 40ms, bandwidth: 64kbit}}
calls:
  - {at: 5s, node: shop, open: a}
  - {at: 20s, node: shop, append: a, batch: 10, bytes: 10000}
  - {at: 21s, node: shop, append: a, batch: 10, bytes: 10000}
`

const shopCut = "faults:\n  - {at: 10s, for: 50s, partition: shop}\n"

func measure(t *testing.T, text string) *sim.Result {
	t.Helper()
	r, err := sim.Run(load(t, text), 1, sim.Options{Impact: true})
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func wantProblem(t *testing.T, r *sim.Result, want string) {
	t.Helper()
	if want == "" && r.Failed() || want != "" && (len(r.Problems) != 1 || !strings.Contains(r.Problems[0].Text, want)) {
		t.Errorf("the problems are %v, want only %q", r.Problems, want)
	}
}

func TestWithinCountsFromEachFault(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ also, within, problem string }{
		"too slow":                 {"", "20s", "ended at 1m0s"},
		"in time":                  {"", "1m", ""},
		"another site stays cut":   {"{at: 10s, for: 3m, partition: branch}", "1m", ""},
		"that hides nothing":       {"{at: 10s, permanent: true, partition: branch}", "20s", "ended at 1m0s"},
		"the core stays down":      {"{at: 10s, for: 170s, stop: core-1}", "20s", "ended at 3m0s"},
		"cut again at once":        {"{at: 62s, for: 118s, partition: shop}", "20s", "ended at 3m0s"},
		"cut short for good":       {"{at: 62s, permanent: true, partition: shop}", "1m", "cannot be confirmed"},
		"cut short for a while":    {"{at: 62s, for: 10s, partition: shop}", "1m", ""},
		"cut for good afterwards":  {"{at: 3m, permanent: true, partition: shop}", "1m", ""},
		"the backlog is destroyed": {"{at: 30s, for: 5s, wipe: shop}", "20s", ""},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			text := "length: 5m\nexpect: {within: " + c.within + "}" + backlog + shopCut
			if c.also != "" {
				text += "  - " + c.also + "\n"
			}
			r, err := sim.Run(load(t, text), 1, sim.Options{})
			if err != nil {
				t.Fatal(err)
			}
			wantProblem(t, r, c.problem)
		})
	}
}

func TestFiguresOfSites(t *testing.T) {
	t.Parallel()
	sites := measure(t, "length: 3m"+backlog+shopCut).Impact.Sites
	shop, branch := sites[0], sites[1]
	if shop.Backlog != 20 || shop.Sent < 200_000 || shop.Sent > 400_000 || shop.Offline < 45*time.Second || shop.Offline > 70*time.Second ||
		shop.CatchUp.Took < 25*time.Second || shop.CatchUp.Unfinished {
		t.Errorf("shop: %+v", shop)
	}
	if branch.Backlog > 2 || branch.Offline != 0 || branch.Sent > 20_000 || branch.CatchUp.Took < shop.CatchUp.Took {
		t.Errorf("branch: %+v", branch)
	}
}

func TestWritesOnTheirWayAreNotLost(t *testing.T) {
	t.Parallel()
	r := measure(t, "length: 1m\nsettle: 24s"+backlog+shopCut)
	wantProblem(t, r, "still catching up")
	if got := r.Impact.Sites[0].CatchUp.String(); got != "over 24s" {
		t.Errorf("catch-up: %s, want over 24s", got)
	}
}

func TestBacklogWithoutAFault(t *testing.T) {
	t.Parallel()
	thin := strings.Replace(backlog, "64kbit", "16kbit", 1)
	wantProblem(t, measure(t, "length: 30s\nsettle: 30s"+thin), "still catching up")

	const earlyFault = "faults: [{at: 1s, for: 1s, partition: shop}]"
	wantProblem(t, measure(t, "length: 22s\nexpect: {within: 15s}"+backlog+earlyFault), "after the calls ended at 22s")
}

func TestStretchedTimesAreNoPredictions(t *testing.T) {
	t.Parallel()
	const text = `length: 2h
timing: {heartbeat: 15m, sweep: 1h}
nodes: {cores: 1, edges: [shop]}
workload: {every: 10m}
faults: [{at: 10m, partition: shop}]
`
	r := measure(t, text)
	wantProblem(t, r, "")
	_, rows := r.Impact.Table()
	data, err := json.Marshal(r.Impact)
	if err != nil || strings.Contains(string(data), "catch_up") || strings.Join(rows[0][3:], "") != "---" {
		t.Errorf("stretched figures are shown: %q, %s (%v)", rows, data, err)
	}
	wantProblem(t, measure(t, text+"expect: {within: 1m}"), "cannot be confirmed")
	if _, err := sim.Run(load(t, text+"settle: 5m"), 1, sim.Options{}); err == nil || !strings.Contains(err.Error(), "at least 3h") {
		t.Errorf("a settle that cannot suffice: %v", err)
	}
}

func TestDefaultWorkloadIsNeverRefused(t *testing.T) {
	t.Parallel()
	r := measure(t, `length: 3m
nodes: {cores: 1, edges: 7}
workload: {every: 10s}
faults: [{at: 0s, partition: edges}, {at: 0s, for: 40s, stop: edge-2}]
`)
	wantProblem(t, r, "")
	for _, c := range r.History.Calls {
		if c.Outcome != check.OK {
			t.Errorf("%v at %s: %q", c.Do, c.Node, c.Code)
		}
	}
	for _, site := range r.Impact.Sites {
		if site.Backlog < 8 {
			t.Errorf("%s has hardly worked: %+v", site.Name, site)
		}
	}
}

func TestFilesKeepTheirSharedSessions(t *testing.T) {
	t.Parallel()
	for _, text := range []string{
		"workload: {same: 50%}",
		"workload: {every: 1s}\nexpect: {refused: [session_ended]}",
		"workload: {every: 1s}\ncalls: [{at: 9s, node: edge-1, erase: s0}]",
		"workload: {every: 1s}\ndrawn: true",
	} {
		if w := load(t, "length: 1m\n"+text).Workload; w.Words != 0 {
			t.Errorf("%q has the workload %+v", text, w)
		}
	}
	if _, err := scenario.Load("both.yaml", []byte("length: 1m\nworkload: {words: 5, same: 50%}"), 1, nil); err == nil {
		t.Error("words are accepted beside shared sessions")
	}
}

// In a run in which all nodes agree, the last catch-up must end too.
func TestMeasuringChangesNoEvent(t *testing.T) {
	t.Parallel()
	for seed := uint64(1); seed <= 3; seed++ {
		run := func(opt sim.Options) *sim.Result {
			r, err := sim.Run(generate.Draw(seed, generate.Shape{Cores: 3, Edges: 3}), seed, opt)
			if err != nil {
				t.Fatal(err)
			}
			return r
		}
		plain, measured := run(sim.Options{}), run(sim.Options{Impact: true})
		if plain.Hash != measured.Hash || plain.Events != measured.Events {
			t.Errorf("seed %d: the measured run differs", seed)
		}
		if all := measured.Impact.Recoveries; len(all) > 0 && all[len(all)-1].From == plain.Plan.Length && all[len(all)-1].Unfinished {
			t.Errorf("seed %d: the last catch-up never ends: %v", seed, all)
		}
	}
}
