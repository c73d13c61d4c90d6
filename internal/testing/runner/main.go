// Runner is the program behind `make test`, `make test-system`, `make race`, `make stress` and `make integrations`.
// It divides the tests among a few calls of `go test`, so that each test runs once. It ends with a summary: the slowest
// tests, the tests that did not run, and the failures.
//
//	[CAUSEWAY_FULL=1] runner [-system | -stress ROUNDS | -race | -integrations | -run REGEXP] [PACKAGE...]
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"sync"
	"time"

	"github.com/causeway-sync/causeway/internal/testing/need"
	"github.com/causeway-sync/causeway/internal/testing/panicfile"
)

func main() {
	o := options{full: need.IsFull()}
	flag.BoolVar(&o.system, "system", false, "run only the system tests, which a plain run leaves out")
	flag.IntVar(&o.stress, "stress", 0, "run the packages that start clusters this many times, beside a busy core")
	flag.BoolVar(&o.race, "race", false, "run only the race detector, for the packages without clusters and for one cluster")
	flag.BoolVar(&o.integrations, "integrations", false, "run only the tests with large programs of other projects")
	flag.StringVar(&o.run, "run", "", "run only the tests that match this regular expression, without the race detector")
	flag.Parse()
	o.patterns = flag.Args()
	o.cache = o.stress == 0 && mayCache(os.Environ())
	began, r := time.Now(), newReport(os.Stdout)
	err := run(o, r)
	r.summarize(time.Since(began))
	if err == nil && o.run != "" && r.passed == 0 {
		err = fmt.Errorf("no test that matches %s has run", o.run)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func run(o options, r *report) error {
	packages, err := list(o.patterns)
	if err != nil {
		return err
	}
	passes, err := plan(o, packages)
	if err != nil {
		return err
	}
	if o.stress == 0 {
		return runPasses(passes, r)
	}
	ctx, stop := context.WithCancel(context.Background())
	defer stop()
	go keepCoreBusy(ctx)
	for round := 1; round <= o.stress; round++ {
		fmt.Printf("round %d of %d\n", round, o.stress)
		err = errors.Join(err, runPasses(passes, r))
	}
	return err
}

func keepCoreBusy(ctx context.Context) {
	for ctx.Err() == nil {
		continue
	}
}

// runPasses runs the foreground passes one after the other, and the other passes beside them.
func runPasses(passes []pass, r *report) error {
	errs := make([]error, len(passes))
	var wg sync.WaitGroup
	for i, p := range passes {
		if p.background || p.beside {
			wg.Go(func() { errs[i] = runPass(p, r) })
		}
	}
	for i, p := range passes {
		if !p.background && !p.beside {
			errs[i] = runPass(p, r)
		}
	}
	wg.Wait()
	return errors.Join(errs...)
}

func runPass(p pass, r *report) error {
	if p.omitted != "" {
		r.omit(p.name, p.omitted)
		return nil
	}
	if err := panicfile.Watch(func(path string) error { return runCommand(p, r, path) }); err != nil {
		return fmt.Errorf("the pass %q failed: %w", p.name, err)
	}
	return nil
}

// runCommand runs the tests of a pass. Their nodes report panics to the file at panicPath.
func runCommand(p pass, r *report, panicPath string) error {
	args := p.command()
	cmd := exec.Command(args[0], args[1:]...)
	cmd.Dir, cmd.Env, cmd.Stderr = p.dir, append(os.Environ(), p.env...), os.Stderr
	cmd.Env = append(cmd.Env, panicfile.Variable+"="+panicPath)
	events, err := cmd.StdoutPipe()
	if err != nil {
		return err
	}
	if err := cmd.Start(); err != nil {
		return err
	}
	err = errors.Join(r.read(p.name, events), cmd.Wait())
	if cmd.ProcessState != nil {
		r.addProcessorTime(cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime())
	}
	return err
}
