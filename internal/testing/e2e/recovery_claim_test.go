package e2e

import (
	"fmt"
	"math/rand/v2"
	"sync"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
)

// worker is an executor: what it has carried out survives it, what it was about
// to do does not.
type worker struct {
	t     testing.TB
	name  string
	urls  []string
	rng   *rand.Rand
	steps func()              // is called before each step: nodes may die there
	done  map[string]bool     // its own record of side effects
	world map[string][]string // by call: who carried it out
	mu    *sync.Mutex         // guards world
}

// carryOut claims a call, does what it asks for and stores the outcome, again
// from the beginning wherever nobody answers.
func (w *worker) carryOut(session, name string) {
	deadline := time.Now().Add(e2etest.Timeout)
	for time.Now().Before(deadline) {
		node := w.urls[w.rng.IntN(len(w.urls))]
		w.steps()
		var got e2etest.Tool
		status, code := e2etest.Try(w.t, e2etest.ToolURL(node, session, name, "claim"),
			map[string]any{"by": w.name, "fallback": false}, &got)
		switch {
		case status == 409 && code == "tool_claimed", status == 200 && got.Status == "done":
			return
		case status != 200 && status != 201:
			continue // it died, or cannot ask
		}
		w.steps()
		if !w.done[name] {
			w.done[name] = true
			w.mu.Lock()
			w.world[name] = append(w.world[name], w.name)
			w.mu.Unlock()
		}
		w.steps()
		status, _ = e2etest.Try(w.t, e2etest.ToolURL(node, session, name, "complete"),
			map[string]any{"claim": got.Claim.ID, "result": w.name}, nil)
		if status != 200 {
			continue
		}
		w.steps()
		status, _ = e2etest.Try(w.t, node+e2etest.Sessions+"/"+session+"/messages", map[string]any{
			"role": "tool", "tool_call_id": name, "content": w.name}, nil, "Idempotency-Key", "result-"+name)
		if status == 201 || status == 409 {
			return
		}
	}
	w.t.Errorf("%s did not get through with %s", w.name, name)
}

// mostCalls is how many calls a killed fleet is given at most.
const mostCalls = 250

// Three executors carry out calls at two edges and a core node while edges are
// killed between claim, side effect and complete. No call is carried out twice,
// none is left out, and every history, read after each call, is one that a model
// takes.
//
//test:system runs nodes as processes
func TestKilledBetweenClaimAndComplete(t *testing.T) {
	kills, _ := e2etest.KillCounts(t, 6)
	f := e2etest.NewFleet(t, 1, 2)
	e2etest.OpenCalls(t, f.Edges[0].URL(), "s", mostCalls)
	f.Converge()
	rng := rand.New(rand.NewPCG(7, 7))
	world := map[string][]string{}
	killed, calls := 0, 0
	for ; calls < mostCalls && (calls < 4 || killed < kills); calls++ {
		killed += strike(t, f, rng, world, fmt.Sprintf("c%d", calls), min(kills-killed, 4))
		e2etest.StrictEverywhere(t, "s", f.URLs()[rng.IntN(len(f.URLs()))])
	}
	f.Converge()
	for i := range calls {
		name := fmt.Sprintf("c%d", i)
		if who := world[name]; len(who) != 1 {
			t.Errorf("call %s was carried out by %v, want one", name, who)
		}
		for _, u := range f.URLs() {
			var got e2etest.Tool
			e2etest.Call(t, "GET", u+e2etest.Sessions+"/s/tools/"+name, nil, 200, &got)
			if got.Status != "done" {
				t.Errorf("call %s at %s: %+v", name, u, got)
			}
		}
	}
	e2etest.StrictEverywhere(t, "s", f.URLs()...)
	if killed < kills {
		t.Errorf("%d edges killed, want %d", killed, kills)
	}
	t.Logf("%d edges killed, %d calls", killed, calls)
}

// strike has three executors carry out a call, and kills edges at up to most of
// their steps. It gives the number of kills.
func strike(
	t testing.TB, f *e2etest.Fleet, rng *rand.Rand, world map[string][]string, name string, most int,
) (killed int) {
	var all sync.WaitGroup
	var mu sync.Mutex
	steps := make(chan struct{})
	for j := range 3 {
		seed := rng.Uint64()
		all.Go(func() {
			w := worker{t: t, name: fmt.Sprintf("agent-%d", j),
				urls: []string{f.Edges[0].URL(), f.Edges[1].URL(), f.Cores[0].URL()},
				rng:  rand.New(rand.NewPCG(seed, 1)), done: map[string]bool{}, world: world, mu: &mu}
			w.steps = func() {
				if w.rng.IntN(3) == 0 {
					steps <- struct{}{}
				}
			}
			w.carryOut("s", name)
		})
	}
	ended := make(chan struct{})
	go func() { all.Wait(); close(ended) }()
	for {
		select {
		case <-ended:
			return killed
		case <-steps:
			if killed < most {
				e := f.Edges[rng.IntN(len(f.Edges))]
				e.Kill()
				e.Start()
				killed++
			}
		}
	}
}
