package main

import (
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
)

// runs reports whether `go test` runs the named test of a package in this pass.
func (p pass) runs(path, test string) bool {
	runs := slices.Contains(p.packages, "./"+path) && p.omitted == ""
	for _, flag := range p.flags {
		if name, pattern, _ := strings.Cut(flag, "="); runs && (name == "-run" || name == "-skip") {
			runs = compiled(pattern).MatchString(test) == (name == "-run")
		}
	}
	return runs
}

// compiledPatterns keeps the patterns of the passes, which are long and are matched against thousands of tests.
var compiledPatterns sync.Map

func compiled(pattern string) *regexp.Regexp {
	found, known := compiledPatterns.Load(pattern)
	if !known {
		found, _ = compiledPatterns.LoadOrStore(pattern, regexp.MustCompile(pattern))
	}
	return found.(*regexp.Regexp)
}

func TestEveryTestOfTheRepositoryRunsOnce(t *testing.T) {
	t.Parallel()
	packages, err := list([]string{module + "..."})
	if err != nil || len(packages) == 0 {
		t.Fatalf("%d packages, %v", len(packages), err)
	}
	for name, runs := range map[string][]options{
		"make test FULL=1":                  {{full: true}},
		"make test and make test-system":    {{cache: true}, {system: true, cache: true}},
		"the same two without Go's cache":   {{}, {system: true}},
		"make test with all packages named": {{patterns: []string{"./..."}}},
	} {
		var passes []pass
		for _, o := range runs {
			planned, err := plan(o, packages)
			if err != nil {
				t.Fatal(err)
			}
			passes = append(passes, planned...)
		}
		for _, p := range packages {
			for _, test := range p.tests() {
				var in []string
				for _, pass := range passes {
					if pass.runs(p.path, test) && !slices.Contains(pass.env, "GOARCH=386") {
						in = append(in, pass.name)
					}
				}
				leftToFullRun := len(in) == 0 && !runs[0].full && slices.Contains(p.slow, test)
				if len(in) != 1 && !leftToFullRun {
					t.Errorf("%s: %s %s runs in the passes %v", name, p.path, test, in)
				}
			}
		}
	}
	for _, pattern := range slices.Concat(computing, programs, clusters, timed, narrow) {
		if !slices.ContainsFunc(packages, func(p testPackage) bool { return group{pattern}.has(p.path) }) {
			t.Errorf("%s names no package with tests", pattern)
		}
	}
}

func TestOnlyTestsThatStartNoProgramAreCached(t *testing.T) {
	t.Parallel()
	packages := []testPackage{{path: "vclock"}, {path: "sim/mistakes", runsPrograms: true}, {path: "internal/node"},
		{path: "internal/store", runsPrograms: true}, {path: "core"}}
	for _, c := range []struct {
		options options
		want    []string
	}{
		{options{cache: true}, []string{"./vclock", "./internal/node"}},
		{options{cache: true, patterns: []string{"./..."}}, []string{"./vclock"}}, // this run includes system tests
		{options{cache: true, system: true}, nil},
		{options{}, nil},
	} {
		passes, err := plan(c.options, packages)
		if err != nil {
			t.Fatal(err)
		}
		var got []string
		for _, p := range passes {
			if !slices.Contains(p.command(), "-count=1") {
				got = append(got, p.packages...)
			}
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%+v: Go may cache %v, want %v", c.options, got, c.want)
		}
	}
}

func TestSystemTestsAreLeftToTheirStage(t *testing.T) {
	t.Parallel()
	mixed, marked, whole := testPackage{path: "mixed"}, testPackage{path: "marked"}, testPackage{path: "core"}
	mixed.addTests("func TestPlain(t *testing.T) {}\n//test:system Node\n//test:norace large\nfunc TestNode(t *testing.T) {}\n")
	marked.addTests("//test:system root\nfunc TestRoot(t *testing.T) {}\n//test:norace large\nfunc TestLarge(t *testing.T) {}\n")
	whole.addTests("func TestCore(t *testing.T) {}\n")
	packages := []testPackage{mixed, marked, whole}
	for system, want := range map[bool][]string{false: {"TestPlain"}, true: {"TestNode", "TestRoot", "TestLarge", "TestCore"}} {
		passes, err := plan(options{system: system}, packages)
		if err != nil {
			t.Fatal(err)
		}
		var got []string
		for _, p := range packages {
			for _, test := range p.tests() {
				if slices.ContainsFunc(passes, func(in pass) bool { return in.runs(p.path, test) }) {
					got = append(got, test)
				}
			}
		}
		if !slices.Equal(got, want) {
			t.Errorf("system=%v: the tests %v run, want %v", system, got, want)
		}
		if !system && !slices.Equal(passes[0].packages, []string{"./mixed"}) {
			t.Errorf("make test links %v, want only the package with a test that runs", passes[0].packages)
		}
	}
}

func TestVariablesTurnTheCacheOff(t *testing.T) {
	t.Parallel()
	for environment, want := range map[string]bool{
		"HOME=/ RAPID_SEED=1 CAUSEWAY_FULL= CAUSEWAY_BINARY=bin/causeway": true,
		"HOME=/":                                false,
		"RAPID_SEED=7":                          false,
		"RAPID_SEED=1 RAPID_CHECKS=1000":        false,
		"RAPID_SEED=1 UPDATE=1":                 false,
		"RAPID_SEED=1 CAUSEWAY_DATA=/data":      false,
		"RAPID_SEED=1 CAUSEWAY_REQUIRE_TOOLS=1": false, // as in CI
	} {
		if got := mayCache(strings.Fields(environment)); got != want {
			t.Errorf("mayCache(%s) = %v, want %v", environment, got, want)
		}
	}
}

func TestIntegrationsRepeatNoTestOfTheFullRun(t *testing.T) {
	t.Parallel()
	packages, err := list([]string{module + "integrations/..."})
	if err != nil {
		t.Fatal(err)
	}
	passes := planIntegrations(packages)
	if len(passes) != 2 || !passes[0].runs("integrations/langgraph", "TestOwnTests") || !passes[1].runs("integrations/kafka", "TestLogin") {
		t.Fatalf("the passes are %+v", passes)
	}
	for _, p := range packages {
		for _, test := range p.tests() {
			runs := slices.ContainsFunc(passes, func(in pass) bool { return in.runs(p.path, test) })
			if want := slices.Contains(p.integrations, test); runs != want {
				t.Errorf("%s %s: runs is %v, want %v", p.path, test, runs, want)
			}
		}
	}
}

func TestShortRaceRunHasOneCluster(t *testing.T) {
	t.Parallel()
	packages, err := list([]string{module + "internal/testing/e2e/...", module + "internal/node"})
	if err != nil {
		t.Fatal(err)
	}
	passes, err := plan(options{race: true}, packages)
	if err != nil {
		t.Fatal(err)
	}
	var withCluster []string
	for _, p := range packages {
		for _, test := range p.raced {
			runs := slices.ContainsFunc(passes, func(in pass) bool { return in.runs(p.path, test) && slices.Contains(in.flags, "-race") })
			if runs && clusters.has(p.path) {
				withCluster = append(withCluster, test)
			} else if !runs && !clusters.has(p.path) && !slices.Contains(slowUnderRace, test) {
				t.Errorf("%s %s does not run", p.path, test)
			}
		}
	}
	if !slices.Equal(withCluster, []string{oneClusterTest}) {
		t.Errorf("the tests with clusters are %v, want %s", withCluster, oneClusterTest)
	}
}

func TestOneQuickTestKeepsItsPackage(t *testing.T) {
	t.Parallel()
	var p testPackage
	p.addTests("func TestMain(m *testing.M) {}\nfunc TestSlow(t *testing.T) {\n\tt.Parallel()\n\tneed.Full(t)\n}\n")
	if !p.hasOnly(p.slow) {
		t.Error("a package with only a slow test is built")
	}
	p.addTests("func TestQuick(t *testing.T) {\n\tcheck(t)\n\tneed.Full(t)\n}\n")
	if p.hasOnly(p.slow) {
		t.Error("a package with a quick test is left out")
	}
}

func TestAMarkerHidesNoOtherTest(t *testing.T) {
	t.Parallel()
	for _, marker := range []string{"//test:norace large input", "//test:system runs Node"} {
		a, b := testPackage{path: "a"}, testPackage{path: "b"}
		a.addTests("// Text.\n//\n" + marker + "\nfunc TestSame(t *testing.T) {}\n")
		b.addTests("func TestSame(t *testing.T) {}\n")
		if _, err := plan(options{full: true}, []testPackage{a, b}); err == nil || !strings.Contains(err.Error(), "TestSame") {
			t.Errorf("%s: plan = %v, want an error that names the test", marker, err)
		}
	}
}

func TestReportShowsFailuresAndSkips(t *testing.T) {
	t.Parallel()
	const events = `{"Action":"output","Package":"a","Test":"TestGood","Output":"noise\n"}
{"Action":"pass","Package":"a","Test":"TestGood","Elapsed":7}
{"Action":"output","Package":"a","Test":"TestRedis","Output":"    a_test.go:9: needs redis-server: install it\n"}
{"Action":"output","Package":"a","Test":"TestRedis","Output":"--- SKIP: TestRedis (0.00s)\n"}
{"Action":"skip","Package":"a","Test":"TestRedis"}
{"Action":"output","Package":"a","Test":"TestBad","Output":"got 1, want 2\n"}
{"Action":"output","Package":"a","Test":"TestBad","Output":"the nodes' logs are kept in /logs\n"}
{"Action":"fail","Package":"a","Test":"TestBad"}
{"Action":"fail","Package":"a"}
{"Action":"output","Package":"b","Test":"TestHangs","Output":"panic: test timed out\n"}
{"Action":"fail","Package":"b"}
{"Action":"build-output","Output":"c.go:1: undefined: x\n"}
not an event
{"Action":"pass","Package":"d","Test":"TestOfYesterday","Elapsed":9}
{"Action":"output","Package":"d","Output":"ok  \td\t(cached)\n"}
{"Action":"pass","Package":"d"}
`
	var out strings.Builder
	r := newReport(&out)
	if err := r.read("plain", strings.NewReader(events)); err != nil {
		t.Fatal(err)
	}
	r.summarize(0)
	for _, want := range []string{"got 1, want 2", "panic: test timed out", "undefined: x", "not an event", "tests:\n    7.0s  a TestGood",
		"NOT RUN, needs redis-server: install it\n    a TestRedis\n", "got 1, want 2\n\nFAILED\n    a TestBad\n    b\n",
		"ok  \td\tcached", "\n2 passed, 2 failed, 1 skipped\n"} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("the report lacks %q:\n%s", want, &out)
		}
	}
	if strings.Contains(out.String(), "noise") {
		t.Errorf("the report has the output of a test that passed:\n%s", &out)
	}
}
