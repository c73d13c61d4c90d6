//go:build soak

package sim_test

import (
	"fmt"
	"maps"
	"runtime/debug"
	"slices"
	"sync"
	"testing"
)

// rareLaws come up in at most two of the seeds, so any change of timing may take them away.
var rareLaws = []string{
	"a cleared session goes on", "a node that is refilled denies no session", "a session is erased by label only on what the other regions had",
	"damage is mended before a start (I20)", "forks are kept as evidence (I15)", "no live session is forgotten",
}

// TestGate runs the fixed seeds of testdata/gate.txt. Each must pass, or fail exactly as its line says. Together they
// must judge every law but the rare ones.
func TestGate(t *testing.T) {
	defer debug.SetGCPercent(debug.SetGCPercent(800)) // as causeway sim explore does: a run makes little that lasts
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(3 << 30))
	list := readSeeds(t, "gate.txt")
	var mu sync.Mutex // guards what follows
	judged, excused, ran := map[string]int{}, map[string]int{}, 0
	t.Run("seeds", func(t *testing.T) {
		for _, s := range list {
			t.Run(fmt.Sprint(s.seed), func(t *testing.T) {
				t.Parallel()
				r := s.run(t)
				mu.Lock()
				defer mu.Unlock()
				ran++
				for _, v := range r.Verdicts {
					judged[v.Check] += v.Examined
				}
				for law, n := range r.Judged {
					judged[law] += n
				}
				for name, n := range r.Excused {
					excused[name] += n
				}
			})
		}
	})
	t.Logf("%d of %d seeds ran; excused: %v", ran, len(list), excused)
	for _, law := range slices.Sorted(maps.Keys(judged)) {
		t.Logf("%10d %s", judged[law], law)
		if judged[law] == 0 && ran == len(list) && !slices.Contains(rareLaws, law) {
			t.Errorf("no seed has judged %q: add one that does", law)
		}
	}
}
