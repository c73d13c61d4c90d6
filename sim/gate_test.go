//go:build soak

package sim_test

import (
	"maps"
	"slices"
	"sync"
	"testing"
)

// rareLaws come up in at most two of the seeds, so any change of timing may take them away.
var rareLaws = []string{
	"a cleared session goes on", "a node that is refilled denies no session", "a session is erased by label only on what the other regions had",
	"damage is mended before a start (I20)", "forks are kept as evidence (I15)", "no live session is forgotten",
}

func addCounts(sum, counts map[string]int) {
	for name, n := range counts {
		sum[name] += n
	}
}

// TestGate runs the plans in testdata/gate and the seeds of testdata/gate.txt. Each must pass, or fail exactly as its comment
// says. Together they must judge every law but the rare ones.
func TestGate(t *testing.T) {
	list := gateRuns(t)
	var mu sync.Mutex // guards what follows
	judged, excused, exceptions, issues := map[string]int{}, map[string]int{}, map[string]int{}, map[string]int{}
	ran := 0
	t.Run("seeds", func(t *testing.T) {
		for _, s := range list {
			t.Run(s.name, func(t *testing.T) {
				t.Parallel()
				r := s.run(t)
				mu.Lock()
				defer mu.Unlock()
				ran++
				for _, v := range r.Verdicts {
					judged[v.Check] += v.Examined
				}
				addCounts(judged, r.Judged)
				addCounts(excused, r.Excused)
				addCounts(exceptions, r.Exceptions)
				addCounts(issues, r.Issues)
			})
		}
	})
	t.Logf("%d of %d seeds ran; excused: %v; exceptions: %v; known issues: %v", ran, len(list), excused, exceptions, issues)
	for _, law := range slices.Sorted(maps.Keys(judged)) {
		t.Logf("%10d %s", judged[law], law)
		if judged[law] == 0 && ran == len(list) && !slices.Contains(rareLaws, law) {
			t.Errorf("no seed has judged %q: add one that does", law)
		}
	}
}
