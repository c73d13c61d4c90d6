package dense

import (
	"cmp"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/need"
)

func TestMain(m *testing.M) {
	debug.SetGCPercent(800) // a history keeps almost nothing
	m.Run()
}

// defaultHistories is the number of drawn histories in a run without CAUSEWAY_DENSE.
const defaultHistories = 1000

// mostFailures is the number of failed histories after which a run ends.
const mostFailures = 25

// historiesToDraw returns the number in CAUSEWAY_DENSE, or else the given one.
func historiesToDraw(t *testing.T, otherwise int) int {
	count, err := strconv.Atoi(cmp.Or(os.Getenv("CAUSEWAY_DENSE"), strconv.Itoa(otherwise)))
	if err != nil {
		t.Fatalf("CAUSEWAY_DENSE: %v", err)
	}
	return count
}

func TestDrawnHistories(t *testing.T) {
	t.Parallel()
	count := historiesToDraw(t, defaultHistories)
	first := need.Seed(t) * 1_000_000 // runs with neighbouring seeds share no history
	reported := map[string]bool{}
	for i, failures := 0, 0; i < count && failures < mostFailures; i++ {
		p := draw(first + uint64(i))
		o := options{further: []law{furtherLaws[i%len(furtherLaws)]}, avoidsKnownFaults: true}
		failed := run(p, o)
		if failed == nil {
			continue
		}
		failures++
		p = shrink(p, func(smaller plan) bool {
			f := run(smaller, o)
			return f != nil && f.law == failed.law
		})
		fault := fmt.Sprint(failed.law, p.kinds()) // failures that agree in these are probably one fault
		if reported[fault] {
			continue
		}
		reported[fault] = true
		trace, failed := runWithTrace(p, o)
		t.Errorf("history %d breaks the law %q. Its plan:\n\n%v\n%s\n%s",
			i+1, failed.law, p, trace, shortenNames(failed.text))
		if flag.Lookup("test.failfast").Value.String() == "true" {
			return
		}
	}
}

func runWithTrace(p plan, o options) (string, *failure) {
	o.trace = new(strings.Builder)
	failed := run(p, o)
	return shortenNames(o.trace.String()), failed
}

func TestKeptPlans(t *testing.T) {
	t.Parallel()
	forEachPlan(t, "testdata/plans", func(t *testing.T, p plan) {
		trace, failed := runWithTrace(p, options{further: furtherLaws})
		t.Log("\n" + trace)
		if failed != nil {
			t.Errorf("the plan breaks the law %q: %s", failed.law, shortenNames(failed.text))
		}
	})
}

// Whoever mends a known fault moves its plan to testdata/plans, and removes its use of avoidsKnownFaults.
func TestKnownFaults(t *testing.T) {
	t.Parallel()
	forEachPlan(t, "testdata/known", func(t *testing.T, p plan) {
		if run(p, options{further: furtherLaws}) == nil {
			t.Error("the plan passes")
		}
		if failed := run(p, options{further: furtherLaws, avoidsKnownFaults: true}); failed != nil {
			t.Errorf("the plan also breaks the law %q: %s", failed.law, failed.text)
		}
	})
}

// forEachPlan runs a subtest for each plan in a folder.
func forEachPlan(t *testing.T, folder string, test func(t *testing.T, p plan)) {
	files, err := filepath.Glob(filepath.Join(folder, "*.txt"))
	if err != nil || len(files) == 0 {
		t.Fatalf("%s has %d plans: %v", folder, len(files), err)
	}
	for _, file := range files {
		t.Run(strings.TrimSuffix(filepath.Base(file), ".txt"), func(t *testing.T) {
			text, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			p, err := parsePlan(string(text))
			if err != nil {
				t.Fatal(err)
			}
			test(t, p)
		})
	}
}

// A printed plan is the plan that ran, and the drawn histories have every kind of step.
func TestPlansAreText(t *testing.T) {
	t.Parallel()
	drawn := map[string]bool{}
	for seed := range uint64(500) {
		p := draw(seed)
		if read, err := parsePlan(p.String()); err != nil || !slices.Equal(read, p) {
			t.Fatalf("the plan\n%v\nis read as\n%v\n%v", p, read, err)
		}
		for _, s := range p {
			drawn[s.kind] = true
		}
	}
	if want := len(requests) + len(events) + 1; len(drawn) != want {
		t.Errorf("%d of %d kinds of step are drawn: %v", len(drawn), want, drawn)
	}
	for _, line := range []string{"say", "e say", "a fly", "a say x", "a say -1", "a pull", "a pull 1", "a say 1 2"} {
		if p, err := parsePlan(line); err == nil {
			t.Errorf("%q is read as %v", line, p)
		}
	}
}

func TestShrinkKeepsOnlyWhatFails(t *testing.T) {
	t.Parallel()
	p, err := parsePlan("a open 3\nb edit 2\nb pull-one a\nsync\nb clear 5\na say")
	if err != nil {
		t.Fatal(err)
	}
	got := shrink(p, func(p plan) bool { return p.has("clear") && p.has("pull", "pull-one") }).String()
	if want := "b pull a\nb clear\n"; got != want {
		t.Errorf("the shrunk plan is %q, want %q", got, want)
	}
}
