package scenario_test

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/need"
	"github.com/causeway-sync/causeway/sim"
	"github.com/causeway-sync/causeway/sim/check"
	"github.com/causeway-sync/causeway/sim/plan"
	"github.com/causeway-sync/causeway/sim/scenario"
)

// big are the shipped scenarios that take more than a few seconds; make soak
// and make endurance run them.
var big = map[string]bool{"thousand-edges-reconnect": true, "thousand-edges-thirty-days": true, "weekend-outage": true}

// TestShippedScenariosHold runs every shipped scenario, twice: every promise
// holds, its own expectations are met, and both runs are the same.
func TestShippedScenariosHold(t *testing.T) {
	t.Parallel()
	need.Full(t)
	for _, name := range scenario.Names() {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if big[name] {
				t.Skip("takes minutes; run by make soak or make endurance")
			}
			var first [32]byte
			for i := range 2 {
				p, err := scenario.LoadShipped(name, 1)
				if err != nil {
					t.Fatal(err)
				}
				r, err := sim.Run(p, 1, sim.Options{})
				if err != nil {
					t.Fatal(err)
				}
				for _, v := range r.Problems {
					t.Errorf("%v: %s: %s %s: %s", v.At, v.Check, v.Node, v.Session, v.Text)
				}
				if i == 0 {
					first = r.Hash
				} else if r.Hash != first {
					t.Errorf("second run has trace %x, want %x", r.Hash[:4], first[:4])
				}
			}
		})
	}
}

// TestScenariosAreNamed: what sim/fault-coverage.md and the list of promises call S:name is shipped, and
// each shipped scenario defends something there.
func TestScenariosAreNamed(t *testing.T) {
	t.Parallel()
	named := map[string]bool{}
	for _, file := range []string{"../fault-coverage.md", "../../internal/testing/e2e/promises.txt"} {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, m := range regexp.MustCompile(`\bS:([a-z0-9-]+)`).FindAllStringSubmatch(string(text), -1) {
			if m[1] == "name" || m[1] == "scenario" {
				continue // the explanation
			}
			named[m[1]] = true
			if !slices.Contains(scenario.Names(), m[1]) {
				t.Errorf("%s names scenario %s, which is not shipped", file, m[1])
			}
		}
	}
	for _, name := range scenario.Names() {
		if !named[name] {
			t.Errorf("scenario %s is named in neither", name)
		}
	}
}

// TestFoundPlansHold runs the plans in which a promise was once broken, shrunk
// and written by the simulator. Unlike seeds they stay as they are when the
// swarm draws in another way. The number in the name is the seed.
func TestFoundPlansHold(t *testing.T) {
	t.Parallel()
	need.Full(t)
	for _, found := range foundPlans(t) {
		t.Run(found.file, found.mustHold)
	}
}

// TestFoundPlansHoldWithMemory runs the found plans that have an unnoticed copy again, with a memory snapshot.
func TestFoundPlansHoldWithMemory(t *testing.T) {
	t.Parallel()
	need.Full(t)
	for _, found := range foundPlansWithMemory(t) {
		t.Run(found.file, found.mustHold)
	}
}

// foundPlan is a plan in testdata/found.
type foundPlan struct {
	file string
	seed uint64
	plan *plan.Plan
}

func foundPlans(t *testing.T) []foundPlan {
	t.Helper()
	names, err := filepath.Glob(filepath.Join("..", "testdata", "found", "seed-*.yaml"))
	if err != nil || len(names) == 0 {
		t.Fatalf("no plans (%v)", err)
	}
	var list []foundPlan
	for _, name := range names {
		found := foundPlan{file: filepath.Base(name)}
		if _, err := fmt.Sscanf(found.file, "seed-%d", &found.seed); err != nil {
			t.Fatal(err)
		}
		data, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		if found.plan, err = scenario.Load(name, data, found.seed, nil); err != nil {
			t.Fatal(err)
		}
		list = append(list, found)
	}
	return list
}

// foundPlansWithMemory returns the found plans that have an unnoticed copy of a disk, with a memory snapshot in its
// place. Most of them were found when such a copy forked a feed, which only a memory snapshot does.
func foundPlansWithMemory(t *testing.T) []foundPlan {
	t.Helper()
	var list []foundPlan
	for _, found := range foundPlans(t) {
		changed := false
		for i := range found.plan.Faults {
			if f := &found.plan.Faults[i]; f.Silent && !f.Memory && (f.Kind == plan.Restore || f.Kind == plan.Clone) {
				f.Memory, f.NoRTC, changed = true, true, true
			}
		}
		if changed {
			list = append(list, found)
		}
	}
	if len(list) == 0 {
		t.Fatal("no found plan has an unnoticed copy")
	}
	return list
}

func (f foundPlan) mustHold(t *testing.T) {
	t.Parallel()
	r, err := sim.Run(f.plan, f.seed, sim.Options{})
	if err != nil {
		t.Fatal(err)
	}
	for _, v := range r.Problems {
		t.Errorf("%v: %s: %s %s: %s", v.At, v.Check, v.Node, v.Session, v.Text)
	}
}

// TestHiddenResumesAreNotExcused takes the hardware clock out of plans that need it. The checkers must see the harm.
func TestHiddenResumesAreNotExcused(t *testing.T) {
	t.Parallel()
	for file, want := range map[string]string{
		"twice-after-a-memory-snapshot.yaml":       "want at most 1",
		"reply-first-after-a-memory-snapshot.yaml": `before it wrote message "v3" (call 4)`,
	} {
		data, err := os.ReadFile(filepath.Join("..", "testdata", "found", "seed-1-"+file))
		if err != nil {
			t.Fatal(err)
		}
		p, err := scenario.Load(file, data, 1, nil)
		if err != nil {
			t.Fatal(err)
		}
		for i := range p.Faults {
			p.Faults[i].NoRTC = p.Faults[i].Memory
		}
		r, err := sim.Run(p, 1, sim.Options{})
		if err != nil {
			t.Fatal(err)
		}
		if !slices.ContainsFunc(r.Problems, func(v check.Violation) bool { return strings.HasSuffix(v.Text, want) }) {
			t.Errorf("%s: the problems are %v, want %q", file, r.Problems, want)
		}
	}
}
