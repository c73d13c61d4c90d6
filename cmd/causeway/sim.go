package main

import (
	"bufio"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/causeway-sync/causeway/internal/store/disk"
	"github.com/causeway-sync/causeway/sim"
	"github.com/causeway-sync/causeway/sim/check"
	"github.com/causeway-sync/causeway/sim/generate"
	"github.com/causeway-sync/causeway/sim/ledger"
	"github.com/causeway-sync/causeway/sim/live"
	"github.com/causeway-sync/causeway/sim/plan"
	"github.com/causeway-sync/causeway/sim/report"
	"github.com/causeway-sync/causeway/sim/scenario"
)

// simGCPercent lets the heap of a simulation grow further between collections:
// it makes little that lasts. With a still larger heap, page faults cost more
// than the collections that are saved. simMemory bounds the heap.
const (
	simGCPercent = 800
	simMemory    = 3 << 30
	// scenarioGCPercent is for a scenario, which may be long, and keeps all that its nodes store.
	scenarioGCPercent = 150
)

// tuneForSimulation sets the garbage collector up for simulations.
func tuneForSimulation(ctx context.Context, gcPercent int) {
	if ownsProcess(ctx) {
		debug.SetGCPercent(gcPercent)
		debug.SetMemoryLimit(min(simMemory, debug.SetMemoryLimit(-1))) // GOMEMLIMIT may be lower
	}
}

// simTotals is the last line with --json.
type simTotals struct {
	Seeds       int                 `json:"seeds"`
	Violations  int                 `json:"violations"` // seeds with at least one
	Failed      []uint64            `json:"failed_seeds,omitempty"`
	Broken      map[uint64][]string `json:"broken,omitempty"` // the laws that each of those seeds broke
	Events      uint64              `json:"events"`
	EventsPerS  float64             `json:"events_per_s"`
	SimulatedS  float64             `json:"simulated_s"`
	RealS       float64             `json:"real_s"`
	TraceSHA256 string              `json:"trace_sha256,omitempty"` // of a single run

	Sites json.Marshaler `json:"sites,omitempty"` // of a single run

	Checks map[string]simExamined `json:"checks"`
	Facts  map[string]int         `json:"facts"` // how often the machines noticed what
	// Excused counts the acknowledged writes and the reads that were not judged, by reason.
	Excused map[string]int `json:"excused"`
	// Exceptions counts the broken laws that a fault of the plan explains, and Issues the known faults of the product, by name.
	Exceptions map[string]int `json:"exceptions"`
	Issues     map[string]int `json:"known_issues"`
	Limits     map[string]int `json:"limits"` // in how many seeds each limit of sync was reached
}

// simExamined tells how much a check had to look at.
type simExamined struct {
	Seeds    int `json:"seeds"` // in which it had anything to examine
	Examined int `json:"examined"`
}

func (t *simTotals) add(r *sim.Result) {
	t.Seeds++
	t.Events += r.Events
	t.SimulatedS += r.Simulated.Seconds()
	if t.Checks == nil {
		t.Checks, t.Facts, t.Excused = map[string]simExamined{}, map[string]int{}, map[string]int{}
		t.Exceptions, t.Issues = map[string]int{}, map[string]int{}
		t.Limits, t.Broken = map[string]int{}, map[uint64][]string{}
	}
	if r.Failed() {
		t.Violations++
		t.Failed = append(t.Failed, r.Seed)
		slices.Sort(t.Failed)
	}
	for _, p := range r.Problems {
		if !slices.Contains(t.Broken[r.Seed], p.Check) {
			t.Broken[r.Seed] = append(t.Broken[r.Seed], p.Check)
		}
	}
	for _, v := range r.Verdicts {
		t.examined(v.Check, v.Examined)
	}
	for law, n := range r.Judged {
		t.examined(law, n)
	}
	for name, n := range r.Facts {
		t.Facts[name] += n
	}
	for name := range r.Limits {
		t.Limits[name]++
	}
	for name, n := range r.Excused {
		t.Excused[name] += n
	}
	for name, n := range r.Exceptions {
		t.Exceptions[name] += n
	}
	for name, n := range r.Issues {
		t.Issues[name] += n
	}
}

// examined adds how often one run has judged a law.
func (t *simTotals) examined(law string, n int) {
	c := t.Checks[law]
	if n > 0 {
		c.Seeds++
	}
	c.Examined += n
	t.Checks[law] = c
}

func (t *simTotals) end(began time.Time) {
	t.RealS = time.Since(began).Seconds()
	t.EventsPerS = float64(t.Events) / max(t.RealS, 1e-9)
}

// errViolated says that a promise was broken; what and how was printed.
var errViolated = errors.New("a promise was broken")

func runSimRun(ctx context.Context, args []string, std streams) error {
	tuneForSimulation(ctx, scenarioGCPercent)
	fs := newFlags("sim run")
	seed := fs.Uint64("seed", 1, "random seed; the same seed repeats the same run")
	until := fs.Duration("until", 0, "stop at this simulated time, and skip the final checks")
	trace := fs.Bool("trace", false, "print every event on standard error")
	page := fs.String("report", "", "`FILE` write a report of the run to this HTML file")
	asJSON := fs.Bool("json", false, "print the totals as JSON, in the last line")
	files, err := parseArgs(fs, args, 1, 1)
	if err != nil {
		return err
	}
	plan, err := loadScenario(files[0], *seed)
	if err != nil {
		return err
	}
	if *until < 0 || *until > plan.Length {
		return usagef("sim run: --until: got %v, want at most the %v of the scenario", *until, plan.Length)
	}
	fmt.Fprintf(std.out, "seed %d scenario %s\n", *seed, files[0])
	began := time.Now()
	progress := simProgress{out: std.err, plan: plan, length: cmp.Or(*until, plan.Length)}
	r, err := sim.Run(plan, *seed, sim.Options{
		Trace: *trace || *page != "", Thin: !*trace, Impact: true, Until: *until, Stop: over(ctx),
		Progress: func(simulated time.Duration) { progress.show(simulated, time.Since(began)) },
	})
	if errors.Is(err, sim.ErrStopped) {
		return ctx.Err()
	}
	if err != nil {
		return usageError{err}
	}
	r.Real, r.Command = time.Since(began), fmt.Sprintf("causeway sim run %s --seed %d", files[0], *seed)
	var totals simTotals
	totals.add(r)
	totals.end(began)
	totals.TraceSHA256 = fmt.Sprintf("%x", r.Hash)
	if *trace {
		if err := printTrace(std.err, r); err != nil {
			return err
		}
	}
	return withReport(showRun(std, r, &totals, *asJSON), *page, r)
}

// over says when a run is to stop.
func over(ctx context.Context) func() bool { return func() bool { return ctx.Err() != nil } }

// withReport writes the page, whatever was found.
func withReport(found error, page string, r *sim.Result) error {
	if page == "" {
		return found
	}
	err := save(page, report.Write, r)
	if err != nil && found != nil {
		return errors.Join(err, errViolated) // not shown yet
	}
	return errors.Join(err, found)
}

// showRun prints what came of a run; the last line of a failure repeats it. With
// JSON on standard output the failure is told on standard error.
func showRun(std streams, r *sim.Result, totals *simTotals, asJSON bool) error {
	w := std.out
	if !asJSON {
		if err := printSites(w, r); err != nil {
			return err
		}
		printVerdicts(w, r)
		fmt.Fprintf(w, "%d events, %v simulated in %.2f s (%.0f times real time, %.0f events/s), trace %x\n", r.Events,
			r.Simulated.Round(time.Millisecond), totals.RealS, totals.SimulatedS/max(totals.RealS, 1e-9), totals.EventsPerS, r.Hash[:8])
	} else {
		totals.Sites = r.Impact
		if err := printJSON(w, totals); err != nil {
			return err
		}
		w = std.err
	}
	if !r.Failed() {
		return nil
	}
	printProblems(w, r)
	fmt.Fprintln(w, r.Command)
	return usageShown(errViolated)
}

// usageShown keeps an error from being printed again behind the last line.
func usageShown(err error) error { return errors.Join(errShown, err) }

func printVerdicts(w io.Writer, r *sim.Result) {
	for _, note := range r.Notes {
		fmt.Fprintln(w, "note:", note)
	}
	for _, rate := range r.Rates {
		fmt.Fprintf(w, "%s: nominal %.4g %%, in the long run %.4g %%, measured %.4g %% of %d\n", rate.What, 100*rate.Nominal, 100*rate.Theory,
			100*rate.Measured, rate.Drawn)
	}
	for _, v := range r.Verdicts {
		state := "ok"
		if len(v.Violations) > 0 {
			state = "BROKEN"
		} else if v.Examined == 0 {
			state = "nothing to examine"
		}
		fmt.Fprintf(w, "%-18s %-45s %d examined\n", state, v.Check, v.Examined)
	}
	printLaws(w, r)
	printExcused(w, r.Excused)
	printExceptions(w, r.Exceptions, r.Issues)
	if r.History.Settled > 0 {
		fmt.Fprintln(w, "all nodes agreed in the end")
	}
}

// printLaws prints how often the simulated world has judged its own laws. Those that never came up share one line.
func printLaws(w io.Writer, r *sim.Result) {
	var unjudged []string
	for _, law := range slices.Sorted(maps.Keys(r.Judged)) {
		switch {
		case slices.ContainsFunc(r.Problems, func(p check.Violation) bool { return p.Check == law }):
			fmt.Fprintf(w, "%-18s %-45s %d examined\n", "BROKEN", law, r.Judged[law])
		case r.Judged[law] > 0:
			fmt.Fprintf(w, "%-18s %-45s %d examined\n", "ok", law, r.Judged[law])
		default:
			unjudged = append(unjudged, law)
		}
	}
	if len(unjudged) > 0 {
		fmt.Fprintln(w, "nothing to examine:", strings.Join(unjudged, "; "))
	}
}

// printExcused prints how often each excuse was used.
func printExcused(w io.Writer, counts map[string]int) {
	if len(counts) == 0 {
		fmt.Fprintln(w, "excused: nothing")
	}
	for _, e := range ledger.Excuses() {
		if n := counts[e.Name]; n > 0 {
			fmt.Fprintf(w, "excused: %6d %-16s %s\n", n, e.Name, e.Says)
		}
	}
}

// printExceptions prints how often each exception to a law was applied, and how often each known issue was met.
func printExceptions(w io.Writer, exceptions, issues map[string]int) {
	for _, e := range sim.Exceptions() {
		if n := exceptions[e.Name]; n > 0 {
			fmt.Fprintf(w, "exception: %6d %-22s %s\n", n, e.Name, e.Says)
		}
	}
	for _, e := range sim.KnownIssues() {
		if n := issues[e.Name]; n > 0 {
			fmt.Fprintf(w, "known fault: %4d %s: %s\n", n, e.Name, e.Says)
		}
	}
}

const maxProblems = 20 // printed for one run

func printProblems(w io.Writer, r *sim.Result) {
	for i, p := range r.Problems {
		if i == maxProblems {
			fmt.Fprintf(w, "… and %d more\n", len(r.Problems)-i)
			return
		}
		fmt.Fprintf(w, "%v  %s  %s %s: %s\n", p.At.Round(time.Millisecond), p.Check, p.Node, p.Session, p.Text)
	}
	if r.Panic != "" {
		fmt.Fprintln(w, r.Panic)
	}
}

func printTrace(w io.Writer, r *sim.Result) error {
	b := bufio.NewWriter(w)
	for _, e := range r.Trace {
		fmt.Fprintf(b, "%d %v %s %s %s %s %s %s %s\n", e.Serial, e.At, e.Kind, e.Node, e.Peer, e.What, e.Space, e.Session, e.Detail)
	}
	return b.Flush()
}

// save creates the named file, and writes v to it.
func save[T any](name string, write func(io.Writer, T) error, v T) error {
	if info, err := os.Lstat(name); err != nil || info.Mode().IsRegular() {
		return disk.Write(disk.PartName(name), 0o666, func(w io.Writer) (string, error) { return name, write(w, v) })
	}
	f, err := os.Create(name) // a link or a device, such as /dev/stdout, must not be replaced
	if err != nil {
		return err
	}
	return errors.Join(write(f, v), f.Close())
}

// loadScenario reads a file, or a shipped scenario by its name.
func loadScenario(name string, seed uint64) (*plan.Plan, error) {
	data, err := os.ReadFile(name)
	if errors.Is(err, fs.ErrNotExist) && !strings.ContainsAny(name, "./\\") {
		if !slices.Contains(scenario.Names(), name) {
			return nil, usagef("sim: there is no file and no shipped scenario %q; causeway sim list shows them", name)
		}
		return usagePlan(scenario.LoadShipped(name, seed))
	}
	if err != nil {
		return nil, usageError{err}
	}
	return usagePlan(scenario.Load(filepath.Base(name), data, seed, os.DirFS(filepath.Dir(name))))
}

func usagePlan(p *plan.Plan, err error) (*plan.Plan, error) {
	if err != nil {
		return nil, usageError{err}
	}
	return p, nil
}

func runSimList(_ context.Context, args []string, std streams) error {
	fs := newFlags("sim list")
	names, err := parseArgs(fs, args, 0, 1)
	if err != nil {
		return err
	}
	if len(names) == 1 {
		data, err := scenario.Shipped(names[0])
		if err != nil {
			return usagef("sim list: there is no shipped scenario %q", names[0])
		}
		_, err = std.out.Write(data)
		return err
	}
	for _, name := range scenario.Names() {
		p, err := scenario.LoadShipped(name, 1)
		if err != nil {
			return err
		}
		fmt.Fprintf(std.out, "%-32s %s\n", name, p.Shows)
	}
	return nil
}

// exploring is one search through seeds.
type exploring struct {
	first  uint64
	seeds  uint64
	until  time.Time // zero: no end
	shape  generate.Shape
	draw   func(seed uint64) *plan.Plan
	shrink int
	save   string
	page   string
	goesOn bool // after a failure
}

func runSimExplore(ctx context.Context, args []string, std streams) error {
	tuneForSimulation(ctx, simGCPercent)
	fs := newFlags("sim explore")
	e := exploring{}
	e.draw = func(seed uint64) *plan.Plan { return generate.Draw(seed, e.shape) }
	fs.Uint64Var(&e.first, "first-seed", 1, "first random seed to run")
	fs.Uint64Var(&e.seeds, "seeds", 200, "number of seeds to run; unlimited if 0, or if only --minutes is given")
	minutes := fs.Float64("minutes", 0, "stop after this many minutes (default: no time limit)")
	fs.IntVar(&e.shape.Cores, "cores", 0, "number of core nodes: 1, 3 or 5 (default: drawn from the seed)")
	fs.IntVar(&e.shape.Regions, "regions", 1, "maximum number of regions, 1 to 3; each has one core node, or as many as --cores")
	fs.IntVar(&e.shape.Edges, "edges", 0, "number of edges (default: drawn from the seed)")
	fs.DurationVar(&e.shape.Length, "length", 0, "maximum simulated time during which faults occur (default: drawn from the seed)")
	fs.BoolVar(&e.shape.Backlog, "backlog", false, "give each cluster a large backlog, which reaches the limits of sync")
	fs.IntVar(&e.shrink, "shrink", 400, "number of runs to spend on reducing a failing scenario")
	fs.StringVar(&e.save, "save", ".", "`DIR` directory for the scenario file of a failure")
	fs.StringVar(&e.page, "report", "", "`FILE` write a report of the first failure to this HTML file")
	fs.BoolVar(&e.goesOn, "keep-going", false, "continue after a failure, and list every seed that failed")
	workers := fs.Int("workers", runtime.GOMAXPROCS(0), "number of seeds to run in parallel")
	fs.Lookup("workers").DefValue = "one per processor"
	asJSON := fs.Bool("json", false, "print the totals as JSON, in the last line")
	if err := parseFlags(fs, args); err != nil {
		return err
	}
	switch {
	case given(fs, "cores") && !slices.Contains([]int{1, 3, 5}, e.shape.Cores):
		return usagef("sim explore: --cores: got %d, want 1, 3 or 5", e.shape.Cores)
	case e.shape.Regions < 1 || e.shape.Regions > 3:
		return usagef("sim explore: --regions: got %d, want 1 to 3", e.shape.Regions)
	case given(fs, "edges") && (e.shape.Edges < 1 || e.shape.Edges > 200):
		return usagef("sim explore: --edges: got %d, want 1 to 200", e.shape.Edges)
	case e.shape.Backlog && e.shape.Regions > 1:
		return usagef("sim explore: --backlog works only with one region")
	case *minutes < 0 || e.shape.Length < 0:
		return usagef("sim explore: --minutes and --length must not be negative")
	case e.seeds == 0 && *minutes == 0:
		return usagef("sim explore: give --seeds or --minutes, or it would never end")
	}
	if *minutes > 0 && !given(fs, "seeds") {
		e.seeds = 0
	}
	began := time.Now()
	if *minutes > 0 {
		e.until = began.Add(time.Duration(*minutes * float64(time.Minute)))
	}
	fmt.Fprintf(std.out, "seeds from %d%s\n", e.first, e.shape.Flags())
	totals, failed := e.search(ctx, max(*workers, 1))
	totals.end(began)
	if failed == nil {
		return errors.Join(showTotals(std.out, &totals, *asJSON), ctx.Err())
	}
	again, err := e.explain(ctx, std, failed, *asJSON)
	if err := showTotals(std.out, &totals, *asJSON); err != nil {
		return err
	}
	last := std.out
	if *asJSON {
		last = std.err
	}
	fmt.Fprintln(last, again)
	if err != nil { // the failure was told all the same
		return errors.Join(err, errViolated)
	}
	return usageShown(errViolated)
}

func showTotals(w io.Writer, t *simTotals, asJSON bool) error {
	if asJSON {
		return json.NewEncoder(w).Encode(t)
	}
	for _, name := range slices.Sorted(maps.Keys(t.Checks)) {
		c := t.Checks[name]
		fmt.Fprintf(w, "%-45s examined in %d seeds, %d in all\n", name, c.Seeds, c.Examined)
	}
	facts := make([]string, 0, len(t.Facts))
	for _, name := range slices.Sorted(maps.Keys(t.Facts)) {
		facts = append(facts, fmt.Sprintf("%s %d", name, t.Facts[name]))
	}
	fmt.Fprintln(w, "noticed:", strings.Join(facts, ", "))
	var reached []string
	for _, name := range sim.Limits() {
		reached = append(reached, fmt.Sprintf("%s %d", name, t.Limits[name]))
	}
	fmt.Fprintln(w, "seeds that reached a limit:", strings.Join(reached, ", "))
	printExcused(w, t.Excused)
	printExceptions(w, t.Exceptions, t.Issues)
	if len(t.Failed) > 0 {
		fmt.Fprintln(w, "failed seeds:", t.Failed)
	}
	for _, seed := range t.Failed {
		fmt.Fprintf(w, "seed %d broke: %s\n", seed, strings.Join(t.Broken[seed], "; "))
	}
	fmt.Fprintf(w, "%d seeds, %d with violations, %d events (%.0f/s), %.0f s simulated in %.1f s (%.0f times real time)\n",
		t.Seeds, t.Violations, t.Events, t.EventsPerS, t.SimulatedS, t.RealS, t.SimulatedS/max(t.RealS, 1e-9))
	return nil
}

// search runs seeds, several at a time, and gives the failure with the lowest
// seed. After a failure no later seeds are begun, unless the search is to go on.
func (e *exploring) search(ctx context.Context, workers int) (totals simTotals, failed *sim.Result) {
	var mu sync.Mutex // guards totals, failed, next
	next := e.first
	var all sync.WaitGroup
	for range workers {
		all.Go(func() {
			for ctx.Err() == nil {
				mu.Lock()
				seed := next
				end := failed != nil && !e.goesOn || e.seeds > 0 && seed >= e.first+e.seeds || !e.until.IsZero() && time.Now().After(e.until)
				next++
				mu.Unlock()
				if end {
					return
				}
				r, err := sim.Run(e.draw(seed), seed, sim.Options{Stop: over(ctx)})
				if errors.Is(err, sim.ErrStopped) {
					return
				}
				if err != nil {
					panic(fmt.Sprintf("sim: drawn plan of seed %d: %v", seed, err)) // a drawn plan makes sense
				}
				mu.Lock()
				totals.add(r)
				if r.Failed() && (failed == nil || seed < failed.Seed) {
					failed = r
				}
				mu.Unlock()
			}
		})
	}
	all.Wait()
	return totals, failed
}

// explain makes a failure small, saves it as a scenario and prints it. It gives
// the command that repeats it, with an error too.
func (e *exploring) explain(ctx context.Context, std streams, failed *sim.Result, quiet bool) (again string, err error) {
	w := std.out
	if quiet {
		w = std.err
	}
	fmt.Fprintf(w, "seed %d broke a promise:\n", failed.Seed)
	printProblems(w, failed)
	small := sim.Shrink(failed, e.shrink, over(ctx))
	again = fmt.Sprintf("causeway sim explore --first-seed %d --seeds 1%s", failed.Seed, e.shape.Flags())
	if small != failed {
		name := filepath.Join(e.save, fmt.Sprintf("causeway-seed-%d.yaml", failed.Seed))
		if err := errors.Join(os.MkdirAll(e.save, 0o755), save(name, scenario.Write, small.Plan)); err != nil {
			return again, err
		}
		fmt.Fprintf(w, "made smaller: %d nodes, %d calls, %d faults, %v; saved as %s\n", len(small.Plan.Nodes), len(small.Plan.Calls),
			len(small.Plan.Faults), small.Plan.Length, name)
		printProblems(w, small)
		again = fmt.Sprintf("causeway sim run %s --seed %d", name, failed.Seed)
	}
	if e.page != "" {
		r, err := sim.Run(small.Plan, small.Seed, sim.Options{Trace: true})
		if err != nil {
			return again, err
		}
		r.Command = again
		if err := save(e.page, report.Write, r); err != nil {
			return again, err
		}
	}
	return again, nil
}

func runSimLive(ctx context.Context, args []string, std streams) error {
	tuneForSimulation(ctx, simGCPercent)
	fs := newFlags("sim live")
	seed := fs.Uint64("seed", 1, "random seed of the workload")
	opt := live.Options{}
	fs.StringVar(&opt.Dir, "dir", "", "`DIR` directory for the nodes' data (default: a temporary directory)")
	fs.BoolVar(&opt.Keep, "keep", false, "keep the nodes' data and logs after the run")
	fs.BoolVar(&opt.Netns, "netns", false, "put each node into a network namespace and filter packets; needs root")
	fs.BoolVar(&opt.SkipUnsupported, "skip-unsupported", false,
		"skip the parts of a scenario that work only in simulation, instead of failing")
	fs.Float64Var(&opt.Speed, "speed", 1, "run the scenario this many times faster")
	fs.DurationVar(&opt.MaxLength, "max-length", 0, "maximum length of the run (default: 15m)")
	level := fs.String("log", "info", "`LEVEL` log level: debug, info, warn or error")
	page := fs.String("report", "", "`FILE` write a report of the run to this HTML file")
	asJSON := fs.Bool("json", false, "print the totals as JSON, in the last line")
	files, err := parseArgs(fs, args, 1, 1)
	if err != nil {
		return err
	}
	plan, err := loadScenario(files[0], *seed)
	if err != nil {
		return err
	}
	if opt.Log, _, err = newLog(std.err, *level); err != nil {
		return err
	}
	fmt.Fprintf(std.out, "seed %d scenario %s, live\n", *seed, files[0])
	began := time.Now()
	r, err := live.Run(ctx, plan, *seed, opt)
	if unfit, ok := errors.AsType[*live.UnfitError](err); ok {
		return usageError{unfit}
	}
	if err != nil {
		return err
	}
	r.Real, r.Command = time.Since(began), liveCommand(files[0], *seed, &opt)
	var totals simTotals
	totals.add(r)
	totals.end(began)
	return withReport(showRun(std, r, &totals, *asJSON), *page, r)
}

// liveCommand repeats a live run, as far as that can be repeated.
func liveCommand(file string, seed uint64, opt *live.Options) string {
	b := fmt.Sprintf("causeway sim live --seed %d", seed)
	if opt.Speed != 1 {
		b += fmt.Sprintf(" --speed %v", opt.Speed)
	}
	if opt.Netns {
		b += " --netns"
	}
	if opt.SkipUnsupported {
		b += " --skip-unsupported"
	}
	if opt.MaxLength > 0 {
		b += fmt.Sprintf(" --max-length %v", opt.MaxLength)
	}
	return b + " " + file
}
