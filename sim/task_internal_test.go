package sim

import (
	"errors"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/writes"
	"github.com/causeway-sync/causeway/sim/plan"
)

// taskGoroutines counts the goroutines of the program that belong to tasks. Its callers must not be parallel tests.
func taskGoroutines() int {
	for size := 1 << 20; ; size *= 2 {
		stacks := make([]byte, size)
		if n := runtime.Stack(stacks, true); n < size {
			return strings.Count(string(stacks[:n]), "created by iter.Pull")
		}
	}
}

// However a run ends, no goroutine is left. The plan has a crash, and ends while writes wait for a slow disk.
func TestRunLeavesNoGoroutine(t *testing.T) {
	p := &plan.Plan{
		Length:   time.Minute,
		Settle:   2 * time.Minute,
		Nodes:    []plan.NodePlan{{Name: "core-1", Core: true}, {Name: "edge-1", Spaces: []string{"*"}}},
		Workload: &plan.Workload{Clients: 8, Sessions: 2, Every: 400 * time.Millisecond, Core: 0.5},
		Faults: []plan.Fault{
			{Kind: plan.SlowDisk, At: 20 * time.Second, For: 30 * time.Second, Delay: time.Second, Nodes: []string{"edge-1"}},
			{Kind: plan.Crash, At: 25 * time.Second, For: time.Second, Nodes: []string{"edge-1"}},
		},
	}
	for _, c := range []struct {
		name string
		opt  Options
		err  error
	}{
		{name: "to the end"},
		{name: "until", opt: Options{Until: 45 * time.Second}},
		{name: "stopped", opt: Options{Stop: func() bool { return true }}, err: ErrStopped},
		{name: "panic", opt: Options{Stop: func() bool { panic("out of cheese") }}},
	} {
		before := taskGoroutines()
		during := before
		opt := c.opt
		opt.Stop = func() bool {
			during = max(during, taskGoroutines())
			return c.opt.Stop != nil && c.opt.Stop()
		}
		if _, err := Run(p, 1, opt); !errors.Is(err, c.err) {
			t.Fatalf("%s: Run gives the error %v, want %v", c.name, err, c.err)
		}
		if after := taskGoroutines(); during == before || after != before {
			t.Errorf("%s: %d tasks before the run, %d during it and %d after it; want more only during it",
				c.name, before, during, after)
		}
	}
}

// A crash ends the sweep and the writes of the process at once, and no write is answered. Other nodes keep their tasks.
func TestCrashEndsTasks(t *testing.T) {
	w := running(t, 1, 1, nil)
	n := w.byLane["edge-1"]
	open := session.Command{Space: "default", Session: "s", Do: session.OpenSession{}}
	n.write(open, func(_ writes.Answer, err error) {
		t.Errorf("a write of the crashed process was answered with %v", err)
	})

	before := taskGoroutines()
	n.crash()
	if ended := before - taskGoroutines(); ended != 2 || len(n.tasks) != 0 {
		t.Errorf("the crash ended %d tasks and left %d, want the sweep and the write ended", ended, len(n.tasks))
	}

	n.start()
	w.pass(10 * time.Second)
	if got := taskGoroutines(); got != before-1 {
		t.Errorf("%d tasks after the restart, want %d: the sweep has begun again, and the write has not", got, before-1)
	}
	w.noProblems(t)
}

// A process may crash inside one of its own tasks. That task ends at its next wait, and ignores a late answer.
func TestCrashInsideATask(t *testing.T) {
	t.Parallel()
	w := running(t, 1, 1, nil)
	n := w.byLane["edge-1"]
	var steps []string
	n.spawn(func() {
		defer func() { steps = append(steps, "ended") }()
		n.crash()
		steps = append(steps, "crashed")
		awaitDone(w, func(done func()) { w.after(time.Second, done) })
		steps = append(steps, "answered")
	})
	w.pass(2 * time.Second)
	if want := []string{"crashed", "ended"}; !slices.Equal(steps, want) || len(n.tasks) != 0 {
		t.Errorf("got the steps %v and %d tasks, want %v and none", steps, len(n.tasks), want)
	}
}

func panicInInnerTask() { panic("out of cheese") }

func spawnFromOuterTask(n *node) {
	n.sleep(time.Second)
	n.spawn(panicInInnerTask)
}

// The result of a run shows where a task has panicked, which task had started it, and which event had resumed that one.
func TestPanicInATaskKeepsItsStack(t *testing.T) {
	t.Parallel()
	w := testWorld(t, 1, 0, nil)
	n := w.byLane["core-1"]
	w.after(time.Second, func() {
		n.spawn(func() { spawnFromOuterTask(n) })
	})
	r, err := w.run(5 * time.Second)
	if err != nil {
		t.Fatal(err)
	}
	if len(r.Problems) != 1 || r.Problems[0].Check != "no step panics" || r.Problems[0].Text != "out of cheese" {
		t.Errorf("got the problems %v, want only the panic", r.Problems)
	}
	for _, function := range []string{"sim.panicInInnerTask(", "sim.spawnFromOuterTask(", "sim.(*world).runUntil("} {
		if !strings.Contains(r.Panic, function) {
			t.Errorf("the stack lacks %s:\n%s", function, r.Panic)
		}
	}
}

// With [Options.First], a problem that a task finds ends the run. That is no panic of the product.
func TestFirstProblemInATask(t *testing.T) {
	t.Parallel()
	w := testWorld(t, 1, 0, nil)
	w.first = true
	n := w.byLane["core-1"]
	w.after(time.Second, func() {
		n.spawn(func() { n.problem("no step fails", "in a task") })
	})
	r, err := w.run(5 * time.Second)
	if err != nil {
		t.Fatal(err)
	}
	if len(r.Problems) != 1 || r.Panic != "" || r.Simulated != time.Second {
		t.Errorf("the run ended at %v with the problems %v and the stack %q, want 1s, one problem and no stack",
			r.Simulated, r.Problems, r.Panic)
	}
}
