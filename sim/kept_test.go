package sim_test

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/sim"
	"github.com/causeway-sync/causeway/sim/check"
	"github.com/causeway-sync/causeway/sim/generate"
	"github.com/causeway-sync/causeway/sim/plan"
	"github.com/causeway-sync/causeway/sim/scenario"
)

func TestMain(m *testing.M) {
	debug.SetGCPercent(800) // as causeway sim explore does: a run makes little that lasts
	debug.SetMemoryLimit(1 << 30)
	m.Run()
}

// listedRun is a kept plan, or a seed of testdata/gate.txt.
type listedRun struct {
	name    string
	seed    uint64
	plan    func() (*plan.Plan, error)
	command string   // that repeats the run
	issue   string   // the name of the known issue that the run meets; empty if it must pass
	laws    []string // that the issue breaks, sorted
}

// expectedFailure is the comment of a plan that meets a row of docs/reference/known-issues.md: the name of the row, and
// the laws that the plan breaks, with "; " between them. An issue of [sim.KnownIssues] breaks no law, and is counted instead.
var expectedFailure = regexp.MustCompile(`(?m)^# known-issue ([a-z0-9-]+)(?:: (.+))?$`)

// keptPlans reads the plans of a directory in testdata. The number in the name of a file is its seed.
func keptPlans(t *testing.T, dir string) (list []listedRun) {
	t.Helper()
	files, err := filepath.Glob(filepath.Join("testdata", dir, "*"))
	if err != nil || len(files) == 0 {
		t.Fatalf("no plans in %s (%v)", dir, err)
	}
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		run := listedRun{name: filepath.Base(file)}
		if _, err := fmt.Sscanf(run.name, "seed-%d", &run.seed); err != nil {
			t.Fatalf("%s: %v", file, err)
		}
		run.plan = func() (*plan.Plan, error) { return scenario.Load(file, text, run.seed, nil) }
		run.command = fmt.Sprintf("causeway sim run sim/%s --seed %d", file, run.seed)
		if m := expectedFailure.FindStringSubmatch(string(text)); m != nil {
			run.issue = m[1]
			if m[2] != "" {
				run.laws = slices.Sorted(strings.SplitSeq(m[2], "; "))
			}
		}
		list = append(list, run)
	}
	return list
}

// seedLine is a range of seeds, and perhaps a key of shapes.
var seedLine = regexp.MustCompile(`^(\d{1,18})-(\d{1,18})(?: (large|regions|backlog))?$`)

var shapes = map[string]generate.Shape{"large": generate.Large(), "regions": {Regions: 3}, "backlog": {Backlog: true}}

// parseSeeds reads a list of seeds.
func parseSeeds(text string) (list []listedRun, _ error) {
	for line := range strings.Lines(text) {
		line, _, _ = strings.Cut(line, "#")
		line = strings.TrimSpace(line)
		if line == "" {
			continue
		}
		m := seedLine.FindStringSubmatch(line)
		if m == nil {
			return nil, fmt.Errorf("%q: want FIRST-LAST, and perhaps large, regions or backlog", line)
		}
		first, _ := strconv.ParseUint(m[1], 10, 64) // 18 digits fit
		last, _ := strconv.ParseUint(m[2], 10, 64)
		if last < first {
			return nil, fmt.Errorf("%q: the range ends before it begins", line)
		}
		for seed := first; seed <= last; seed++ {
			list = append(list, drawnRun(seed, shapes[m[3]]))
		}
	}
	if len(list) == 0 {
		return nil, errors.New("there is no seed")
	}
	return list, nil
}

func drawnRun(seed uint64, shape generate.Shape) listedRun {
	return listedRun{
		name:    fmt.Sprint(seed),
		seed:    seed,
		plan:    func() (*plan.Plan, error) { return generate.Draw(seed, shape), nil },
		command: fmt.Sprintf("causeway sim explore --first-seed %d --seeds 1%s", seed, shape.Flags()),
	}
}

// gateRuns returns the plans and the seeds of the gate.
func gateRuns(t *testing.T) []listedRun {
	t.Helper()
	text, err := os.ReadFile(filepath.Join("testdata", "gate.txt"))
	if err != nil {
		t.Fatal(err)
	}
	seeds, err := parseSeeds(string(text))
	if err != nil {
		t.Fatalf("gate.txt: %v", err)
	}
	return append(keptPlans(t, "gate"), seeds...)
}

// judge returns an error unless a run has broken exactly the laws that are expected, and has met its known issue.
func (l listedRun) judge(r *sim.Result) error {
	var broken, firsts []string
	for _, p := range r.Problems {
		if !slices.Contains(broken, p.Check) {
			broken = append(broken, p.Check)
			firsts = append(firsts, fmt.Sprintf("%v: %s: %s %s: %s", p.At, p.Check, p.Node, p.Session, p.Text))
		}
	}
	slices.Sort(broken)
	switch {
	case len(broken) == 0 && l.issue != "" && r.Issues[l.issue] == 0:
		return fmt.Errorf("it passes, and should meet %s. If that is mended, remove the mark and the row; if not, find a plan that meets it", l.issue)
	case slices.Equal(broken, l.laws):
		return nil
	case l.issue != "":
		return fmt.Errorf("it should meet %s and break %q, and fails differently:\n%s", l.issue, l.laws, strings.Join(firsts, "\n"))
	}
	return errors.New(strings.Join(firsts, "\n"))
}

func (l listedRun) run(t *testing.T) *sim.Result {
	t.Helper()
	p, err := l.plan()
	if err != nil {
		t.Fatal(err)
	}
	r, err := sim.Run(p, l.seed, sim.Options{})
	if err != nil {
		t.Fatalf("%s: %v", l.name, err)
	}
	if err := l.judge(r); err != nil {
		t.Errorf("%s: %v\n%s", l.name, err, l.command)
	}
	return r
}

// TestQuickPlans runs the plans that once showed a fault, and that every run of the tests has time for.
func TestQuickPlans(t *testing.T) {
	t.Parallel()
	for _, kept := range keptPlans(t, "quick") {
		t.Run(kept.name, func(t *testing.T) {
			t.Parallel()
			kept.run(t)
		})
	}
}

func TestExpectedFailures(t *testing.T) {
	t.Parallel()
	expected, plain := listedRun{issue: "some-row", laws: []string{"law a", "law b"}}, listedRun{}
	for name, c := range map[string]struct {
		run    listedRun
		broken []string
		ok     bool
	}{
		"a counted issue is met":       {listedRun{issue: "counted"}, nil, true},
		"a counted issue is not met":   {listedRun{issue: "mended"}, nil, false},
		"a counted issue hides no law": {listedRun{issue: "counted"}, []string{"law a"}, false},
		"a plain run passes":           {plain, nil, true},
		"a plain run fails":            {plain, []string{"law a"}, false},
		"it fails as expected":         {expected, []string{"law a", "law b", "law a"}, true},
		"it starts to pass":            {expected, nil, false},
		"it breaks fewer laws":         {expected, []string{"law a"}, false},
		"it breaks another law beside": {expected, []string{"law a", "law b", "law c"}, false},
	} {
		var problems []check.Violation
		for _, law := range c.broken {
			problems = append(problems, check.Violation{Check: law})
		}
		if err := c.run.judge(&sim.Result{Problems: problems, Issues: map[string]int{"counted": 1}}); (err == nil) != c.ok {
			t.Errorf("%s: got %v, want it accepted: %v", name, err, c.ok)
		}
	}
}

// Each known issue that a run counts has a plan that meets it, and each issue that a plan names has a row in the manual.
func TestKnownIssuesHaveRowsAndPlans(t *testing.T) {
	t.Parallel()
	page, err := os.ReadFile("../docs/reference/known-issues.md")
	if err != nil {
		t.Fatal(err)
	}
	plans := slices.Concat(keptPlans(t, "quick"), keptPlans(t, "gate"))
	for _, kept := range plans {
		if kept.issue != "" && !strings.Contains(string(page), "| `"+kept.issue+"`") {
			t.Errorf("%s expects the failure %s, which is not among the known issues", kept.name, kept.issue)
		}
	}
	for _, issue := range sim.KnownIssues() {
		if !slices.ContainsFunc(plans, func(kept listedRun) bool { return kept.issue == issue.Name }) {
			t.Errorf("no plan meets %s", issue.Name)
		}
	}
}

func TestListsOfSeeds(t *testing.T) {
	t.Parallel()
	for _, text := range []string{"# nothing", "7", "9-7", "7-9 huge"} {
		if list, err := parseSeeds(text); err == nil {
			t.Errorf("parseSeeds(%q) gives %d seeds, want an error", text, len(list))
		}
	}
	list, err := parseSeeds("7-8\n9-9 backlog # why\n")
	if err != nil || len(list) != 3 || !strings.HasSuffix(list[2].command, "--first-seed 9 --seeds 1 --backlog") {
		t.Errorf("got %+v, %v, want 7, 8, and 9 with a backlog", list, err)
	}
	gateRuns(t)
}
