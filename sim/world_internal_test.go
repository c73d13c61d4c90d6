package sim

import (
	"fmt"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/sim/plan"
)

// testWorld makes a cluster without clients, whose links have a delay of 5 ms.
// Nobody has started yet.
func testWorld(t *testing.T, cores, edges int, change func(*plan.Plan)) *world {
	t.Helper()
	p := &plan.Plan{Length: time.Hour, Settle: time.Minute, Net: plan.Quality{Delay: 5 * time.Millisecond}}
	for i := range cores {
		p.Nodes = append(p.Nodes, plan.NodePlan{Name: fmt.Sprintf("core-%d", i+1), Core: true})
	}
	for i := range edges {
		p.Nodes = append(p.Nodes, plan.NodePlan{Name: fmt.Sprintf("edge-%d", i+1), Spaces: []string{"*"}})
	}
	if change != nil {
		change(p)
	}
	w, err := newWorld(p, 1, Options{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(w.endTasks)
	return w
}

// running is testWorld ten seconds after everybody has started.
func running(t *testing.T, cores, edges int, change func(*plan.Plan)) *world {
	t.Helper()
	w := testWorld(t, cores, edges, change)
	w.beginAll()
	w.pass(10 * time.Second)
	for _, n := range w.nodes {
		if !n.up || !n.link.up {
			t.Fatalf("after 10 s %s is up %v, its link %v, want both", n.lane, n.up, n.link.up)
		}
	}
	return w
}

// pass lets time go by.
func (w *world) pass(d time.Duration) { w.runUntil(w.now+d, nil) }

// strike has a fault begin now; the function that it gives ends it.
func (w *world) strike(f plan.Fault) (end func()) {
	f.At = w.now
	run := begun(&f)
	w.beginFault(run, nil)
	return func() { w.end(run) }
}

// noProblems fails the test if the world noticed a broken invariant.
func (w *world) noProblems(t *testing.T) {
	t.Helper()
	for _, p := range w.problems {
		t.Errorf("%v: %s: %s: %s", p.At, p.Check, p.Node, p.Text)
	}
}

// has reads what a node's store shows at a key.
func (n *node) has(t *testing.T, key string) string {
	t.Helper()
	var got []byte
	err := n.disk.mem.View(func(r session.Reader) (err error) {
		got, err = r.Get([]byte(key))
		return err
	})
	if err != nil {
		t.Fatalf("read %s at %s: %v", key, n.lane, err)
	}
	return string(got)
}

// put writes a key; done is told.
func (n *node) put(c class, key string, done func(error)) {
	n.disk.update(c, func(tx session.Tx) error { return tx.Put([]byte(key), []byte("here")) }, done)
}

// An event that is planned for the past happens now, behind those of now.
func TestEventsOfThePast(t *testing.T) {
	t.Parallel()
	w := testWorld(t, 1, 0, nil)
	w.now = time.Second
	var got []int
	w.after(0, func() { got = append(got, 1) })
	w.after(-time.Hour, func() { got = append(got, 2) })
	w.pass(0)
	if len(got) != 2 || got[0] != 1 || w.now != time.Second {
		t.Errorf("happened %v at %v, want [1 2] at 1s", got, w.now)
	}
}
