package e2e

import (
	"encoding/json"
	"slices"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/run/config"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
)

// Of three core nodes one has sessions forgotten, as long as it runs; then another
// one does.
//
//test:system runs nodes as processes
func TestForgettingGoesOn(t *testing.T) {
	t.Parallel()
	f := e2etest.NewFleetWith(t, 3, 1, func(c *e2etest.NodeConfig) { c.Retention = config.Duration(2 * time.Second) })
	edge := f.Edges[0].URL()
	end := func(ids ...string) {
		for _, id := range ids {
			e2etest.Call(t, "POST", edge+e2etest.Sessions, map[string]any{"id": id}, 201, nil)
			e2etest.Call(t, "POST", edge+e2etest.Sessions+"/"+id+"/transitions", map[string]any{"to": "ended"}, 200, nil)
		}
	}
	by := func() (list []int, sum int) { // sessions that each running core node had forgotten
		for _, p := range f.Cores {
			n := 0
			if p.PID() != 0 {
				n = e2etest.StatusOf(t, p.URL()).Retention.Forgotten
			}
			list, sum = append(list, n), sum+n
		}
		return list, sum
	}
	end("a", "b", "c")
	e2etest.Await(t, "three sessions to be forgotten", func() bool { _, sum := by(); return sum >= 3 })
	done, _ := by()
	most := slices.Index(done, slices.Max(done))
	t.Logf("forgotten by each core node: %v", done)
	f.Cores[most].Kill()
	end("d", "e")
	e2etest.Await(t, "two more to be forgotten", func() bool { _, sum := by(); return sum >= 2+3-done[most] })
	for _, id := range []string{"a", "e"} {
		e2etest.Await(t, id+" to be gone at the edge",
			func() bool { return codeOf(t, edge+e2etest.Sessions+"/"+id) == "session_erased" })
	}
	f.Cores[most].Start()
	f.Converge()
}

// codeOf is the code with which a node refuses to show something, empty if it shows it.
func codeOf(t testing.TB, url string) string {
	t.Helper()
	var problem struct{ Code string }
	if err := json.Unmarshal([]byte(e2etest.Page(t, url)), &problem); err != nil {
		t.Fatal(err)
	}
	return problem.Code
}
