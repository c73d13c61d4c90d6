//go:build soak

package mistakes_test

import (
	"os"
	"path/filepath"
	"sync"
	"testing"

	"github.com/causeway-sync/causeway/sim"
	"github.com/causeway-sync/causeway/sim/mistakes"
	"github.com/causeway-sync/causeway/sim/scenario"
)

// fallbackSeeds are tried when the plans written down do not catch a mistake any
// more, because the simulator or the code has changed since.
const fallbackSeeds = 200

// TestMistakesAreCaught makes each mistake and lets the simulator find it: in the
// plans written down, which are to pass without the mistake.
func TestMistakesAreCaught(t *testing.T) {
	t.Parallel()
	list, r := build(t)
	known := catches(t)
	for _, a := range aimedRuns {
		t.Run("aimed/"+a.mistake, func(t *testing.T) {
			t.Parallel()
			a.mustCatch(t, r)
		})
	}
	good := passing(t, r, known)
	for _, m := range list {
		if m.Harmless || m.Missed || m.Area == aimedArea {
			continue
		}
		t.Run(m.Name, func(t *testing.T) {
			t.Parallel()
			c, ok := known[m.Name]
			if !ok {
				t.Fatalf("it is not written down how %s is caught: run make mistakes", m.Name)
			}
			for _, name := range c.Plans {
				if good[name]() && run(t, r, m.Name, name).Caught() {
					return
				}
			}
			h := mistakes.Hunt{First: 1, Last: fallbackSeeds}
			again, err := h.For(t.Context(), r, m.Name)
			if err != nil {
				t.Fatal(err)
			}
			if again.Needed == 0 {
				t.Fatalf("%s (%s) is not caught by the plans %v, nor at the seeds 1 to %d: run make mistakes", m.Name, m.Says, c.Plans, fallbackSeeds)
			}
			t.Logf("%s is caught by %s, no more by %v: run make mistakes", m.Name, again.Plans[0], c.Plans)
		})
	}
}

// mustCatch runs the scenario without the mistake, where it must pass and use the excuse, and with it, where it must fail.
func (a aimed) mustCatch(t *testing.T, r *mistakes.Runner) {
	t.Helper()
	file := filepath.Join(rootOf(t), "sim", a.scenario)
	data, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	p, err := scenario.Load(file, data, a.seed, nil)
	if err != nil {
		t.Fatal(err)
	}
	sound, err := sim.Run(p, a.seed, sim.Options{})
	if err != nil {
		t.Fatal(err)
	}
	if sound.Failed() || a.excuse != "" && sound.Excused[a.excuse] == 0 {
		t.Errorf("%s, seed %d: got the problems %v and the excuses %v, want no problem and %q", a.scenario, a.seed, sound.Problems, sound.Excused, a.excuse)
	}
	found, err := r.RunScenario(t.Context(), a.mistake, file, a.seed)
	if err != nil {
		t.Fatal(err)
	}
	if !found.Caught() {
		t.Errorf("%s, seed %d: %s is not caught; the excuses are %v", a.scenario, a.seed, a.mistake, sound.Excused)
	}
}

// TestHarmlessChangesPass holds the other side: a change that nobody may object
// to is not caught, or the checkers would catch anything.
func TestHarmlessChangesPass(t *testing.T) {
	t.Parallel()
	list, r := build(t)
	for _, m := range list {
		if !m.Harmless {
			continue
		}
		t.Run(m.Name, func(t *testing.T) {
			t.Parallel()
			h := mistakes.Hunt{First: 1, Last: fallbackSeeds / 4}
			c, err := h.For(t.Context(), r, m.Name)
			if err != nil {
				t.Fatal(err)
			}
			if c.Needed != 0 {
				t.Errorf("plan %s of %s (%s): %s: %s", c.Plans[0], m.Name, m.Says, c.Check, c.Text)
			}
		})
	}
}

// passing returns, for each plan that is written down, a function that reports whether the plan passes without a mistake.
// The plan runs when the first mistake needs it.
func passing(t *testing.T, r *mistakes.Runner, known map[string]mistakes.Catch) map[mistakes.PlanName]func() bool {
	t.Helper()
	good := map[mistakes.PlanName]func() bool{}
	for _, c := range known {
		for _, name := range c.Plans {
			good[name] = sync.OnceValue(func() bool {
				found, err := r.RunKept(t.Context(), mistakes.None, name)
				if err != nil {
					t.Error(err)
				} else if found.Caught() {
					t.Logf("plan %s counts for nothing: without a mistake %s: %s", name, found.Check, found.Text)
				}
				return err == nil && !found.Caught()
			})
		}
	}
	return good
}
