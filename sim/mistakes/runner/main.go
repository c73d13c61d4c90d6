// Command runner runs seeds of drawn plans or of one scenario, one after the other, until one is
// violated, and prints what came of each as a line of JSON. It is built with
// mistakes woven into the packages below it; see package mistakes.
package main

import (
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"runtime/debug"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/causeway-sync/causeway/sim"
	"github.com/causeway-sync/causeway/sim/check"
	"github.com/causeway-sync/causeway/sim/mistakes"
	"github.com/causeway-sync/causeway/sim/plan"
	"github.com/causeway-sync/causeway/sim/scenario"
)

// patience is how much processor time one seed may take: many times more than any
// does. The machine may be busy with other things.
const patience = 30 * time.Second

func main() {
	debug.SetGCPercent(800) // as causeway sim explore does: a run makes little that lasts
	debug.SetMemoryLimit(1 << 30)
	if err := run(os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(2)
	}
}

func run(args []string) error {
	if len(args) != 3 {
		return errors.New("usage: runner FIRST LAST SCENARIO.yaml|MISTAKE")
	}
	first, err := strconv.ParseUint(args[0], 10, 64)
	if err != nil {
		return fmt.Errorf("first seed: %w", err)
	}
	last, err := strconv.ParseUint(args[1], 10, 64)
	if err != nil {
		return fmt.Errorf("last seed: %w", err)
	}
	for seed := first; seed <= last; seed++ {
		p, err := planOf(seed, args[2])
		if err != nil {
			return err
		}
		f, err := watched(p, seed)
		if err != nil {
			return err
		}
		if err := json.NewEncoder(os.Stdout).Encode(f); err != nil {
			return err
		}
		if f.Caught() {
			return nil
		}
	}
	return nil
}

// planOf loads a scenario file, or draws a plan for the hunt of a mistake.
func planOf(seed uint64, source string) (*plan.Plan, error) {
	if !strings.HasSuffix(source, ".yaml") {
		return mistakes.PlanOf(source, seed), nil
	}
	data, err := os.ReadFile(source)
	if err != nil {
		return nil, err
	}
	return scenario.Load(source, data, seed, nil)
}

// watched runs a seed, whether it ends or not.
func watched(p *plan.Plan, seed uint64) (mistakes.Found, error) {
	type outcome struct {
		found mistakes.Found
		err   error
	}
	done := make(chan outcome, 1) // never closed
	go func() {
		f, err := one(p, seed)
		done <- outcome{f, err}
	}()
	look := time.NewTicker(time.Second)
	defer look.Stop()
	for begin, now := used(), time.Duration(0); now < begin+patience; now = used() {
		select {
		case o := <-done:
			return o.found, o.err
		case <-look.C:
		}
	}
	return mistakes.Found{Seed: seed, Check: "a run comes to an end", Text: "not within " + patience.String()}, nil
}

// used is the processor time that the process has used.
func used() time.Duration {
	var u syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &u); err != nil {
		panic(err) // it knows who asks
	}
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}

// one runs a seed. A panic is a broken invariant of the product.
func one(plan *plan.Plan, seed uint64) (f mistakes.Found, err error) {
	defer func() {
		if p := recover(); p != nil {
			f, err = mistakes.Found{Seed: seed, Check: "no step panics", Text: fmt.Sprint(p)}, nil
		}
	}()
	r, err := sim.Run(plan, seed, sim.Options{First: true})
	if err != nil {
		return f, err
	}
	f = mistakes.Found{Seed: seed, Hash: hex.EncodeToString(r.Hash[:])}
	if r.Failed() {
		p := tell(r)
		f.Check, f.Text = p.Check, p.Node+": "+p.Text
	}
	return f, nil
}

// tell chooses the violation that tells most: the first one that is not only
// that the nodes do not agree, which much may lead to.
func tell(r *sim.Result) check.Violation {
	for _, p := range r.Problems {
		if !strings.Contains(p.Check, "agree") && !strings.HasPrefix(p.Text, "and ") {
			return p
		}
	}
	return r.Problems[0]
}
