package main

import (
	"cmp"
	"fmt"
	"os"
	"runtime"
	"slices"
	"strings"

	"github.com/causeway-sync/causeway/internal/testing/need"
)

// group names packages by their paths. A path that ends in "/..." includes the packages below it.
type group []string

func (g group) has(path string) bool {
	return slices.ContainsFunc(g, func(pattern string) bool {
		top, tree := strings.CutSuffix(pattern, "/...")
		return path == top || tree && strings.HasPrefix(path, top+"/")
	})
}

var (
	// The tests of these packages compute in one goroutine and wait for nothing. They get the processor time that the
	// other tests leave, and no race detector. The tests of their callers run the same code under the detector.
	computing = group{"sim/scenario", "sim", "internal/session/...", "sim/check", "sim/plan", "sim/generate", "sim/ledger",
		"sim/clock", "sim/oracle", "sim/trace", "sim/mistakes", "vclock", "clocksync", "conflict/...", "protocol/...",
		"internal/format/...", "internal/chatfile", "internal/sync/...", "internal/store/migrate", "internal/region", "internal/rollout/...", "internal/store/journal",
		"internal/testing/purity", "internal/search"}
	// These packages lie among those, but their tests start goroutines.
	concurrent = group{"internal/sync/ahead"}
	// These packages test other programs: Python, JavaScript, a browser, or binaries that were built without the detector.
	programs = group{"integrations/...", "client/js", "sim/report", "internal/testing/releases/..."}
	// These packages start clusters in real time, because their parts reach each other only by sockets: the NATS servers
	// of several core nodes, gossip, brokers and processes.
	realTime = group{"cmd/causeway", "core", "internal/cluster/bus", "internal/cluster/gossip", "internal/feed",
		"internal/tool/devcluster", "sim/live", "examples/agent"}
	// These packages start clusters. `make stress` repeats them, and `make race` leaves them out.
	clusters = slices.Concat(realTime, group{"internal/testing/e2e/..."})
	// All tests of these packages are system tests, as if each had the marker //test:system.
	systemPackages = slices.Concat(programs, realTime)
	// These packages run test suites of other projects that rely on pauses of a few milliseconds. No other test runs beside them.
	timed = group{"integrations/langgraph"}
	// These packages have code for 32-bit processes, so their tests also run in one.
	narrow = group{"internal/store", "internal/store/badgerdb", "internal/store/disk"}
	// These modules have a go.mod of their own, to keep their dependencies out of the product's. Their tests are a slow suite.
	otherModules = []string{"integrations/telemetry", ".ci/release", "internal/tool/bench"}
)

// These tests compute for long under the race detector. `make race` leaves them to `make test FULL=1`; a plain run has them too.
var slowUnderRace = []string{"TestTextThatTakesLongToMerge", "TestListCostIgnoresHistory", "TestDumpsLikeRedis", "TestDrawnScriptsLikeRedis",
	"TestMemoryLimit", "TestStreamGarbage", "TestFillOnFullDisk", "TestFillWithoutRoomForTables", "TestDamagedValueCostsOneRecord",
	"TestEveryTestOfTheRepositoryRunsOnce"}

// The one cluster that `make race` runs under the detector.
const oneClusterPackage, oneClusterTest = "internal/testing/e2e", "TestCutLinkConverges"

type options struct {
	system       bool // only the system tests
	full         bool
	race         bool     // only the race detector, for the packages without clusters and for one cluster
	integrations bool     // only the tests that begin with need.Integrations
	run          string   // as for `go test -run`; only without the race detector
	stress       int      // rounds
	cache        bool     // Go may reuse the results of tests that start no program
	patterns     []string // empty: everything
}

// onlyGo reports whether this is a plain `make test`, which leaves the system tests to `make test-system`.
// A run of named packages, and any other kind of run, includes them.
func (o options) onlyGo() bool {
	return !o.system && !o.full && !o.race && !o.integrations && o.run == "" && o.stress == 0 && len(o.patterns) == 0
}

// pass is one call of `go test`.
type pass struct {
	name       string
	dir        string
	env, flags []string
	packages   []string
	background bool   // runs at a low priority, beside the other passes
	beside     bool   // runs at the usual priority, beside the other passes
	cached     bool   // Go may reuse results, so the tests run in the order of their files
	parallel   int    // the tests of a package that run at once; 0: one for each core
	omitted    string // the reason why the pass does not run; empty if it runs
}

func (p *pass) add(path string) { p.packages = append(p.packages, "./"+path) }

func (p pass) isEmpty() bool { return len(p.packages) == 0 }

func (p pass) command() []string {
	// `make lint` runs vet. -parallel is always given, because nodetest.Main changes its default.
	command := []string{"go", "test", "-json", "-vet=off", fmt.Sprint("-parallel=", cmp.Or(p.parallel, runtime.GOMAXPROCS(0)))}
	if !p.cached { // either flag turns Go's test cache off
		command = append(command, "-count=1", "-shuffle="+cmp.Or(os.Getenv("RAPID_SEED"), "on"))
	}
	if p.background {
		return slices.Concat([]string{"nice", "-n", "19"}, command, []string{"-timeout=80m"}, p.flags, p.packages)
	}
	return slices.Concat(command, []string{"-timeout=40m"}, p.flags, p.packages)
}

func racePass(name string) pass {
	// Only the test itself needs cgo. Programs that it builds share the build cache of the shipped binary.
	return pass{name: name, flags: []string{"-race", "-exec=env CGO_ENABLED=0"}, env: []string{"CGO_ENABLED=1", "GORACE=atexit_sleep_ms=0"}}
}

// waitingPass is for tests that spend much of their time waiting for elections and timers. More tests than cores run at
// once, within the limit of nodetest.AwaitSlot.
func waitingPass(name string) pass {
	cores := runtime.GOMAXPROCS(0)
	return pass{name: name, parallel: 3 * cores, flags: []string{fmt.Sprint("-p=", cores+2)}}
}

// slowPass leaves out a package that has only slow tests, because linking it would take longer than most tests do.
func slowPass(p testPackage) pass {
	return pass{name: p.path, packages: []string{"./" + p.path}, omitted: need.SlowSuite}
}

// anyOf returns the pattern for `go test -run` that matches exactly the named tests.
func anyOf(tests []string) string { return "^(" + strings.Join(tests, "|") + ")$" }

// plan divides the tests of the packages among passes.
func plan(o options, packages []testPackage) ([]pass, error) {
	if o.integrations {
		return planIntegrations(packages), nil
	}
	systemTests, err := markedAsSystem(packages)
	if err != nil {
		return nil, err
	}
	if o.system {
		return planSystem(packages, systemTests), nil
	}
	compute := pass{name: "computing", background: true, env: []string{"GOGC=400"}}
	cached := compute
	cached.name, cached.cached = "computing, cacheable", true
	plain, plainCached := waitingPass("plain"), waitingPass("plain, cacheable")
	plainCached.cached = true
	race, norace, slow := racePass("race"), pass{name: "norace"}, []pass{}
	bits32 := pass{name: "32-bit store", env: []string{"GOARCH=386"}, omitted: o.whyNot32Bit()}
	var raced, marked []string
	for _, p := range packages {
		switch {
		case o.stress > 0 && len(o.patterns) == 0 && !clusters.has(p.path), o.race && clusters.has(p.path):
			continue
		case o.onlyGo() && (systemPackages.has(p.path) || p.hasOnly(p.system)):
			continue
		case o.run != "":
			plain.add(p.path)
		case computing.has(p.path) && !concurrent.has(p.path):
			if o.cache && !p.runsPrograms { // Go does not see what a program depends on
				cached.add(p.path)
			} else {
				compute.add(p.path)
			}
		case !o.full && p.hasOnly(p.slow):
			slow = append(slow, slowPass(p))
		case o.onlyGo() && o.cache && !p.runsPrograms:
			plainCached.add(p.path)
		case programs.has(p.path) || !o.full && !o.race:
			plain.add(p.path)
		default:
			race.add(p.path)
			raced, marked = append(raced, p.raced...), append(marked, p.norace...)
			if len(p.norace) > 0 {
				norace.add(p.path)
			}
		}
		if narrow.has(p.path) {
			bits32.add(p.path)
		}
	}
	for _, name := range marked {
		if slices.Contains(raced, name) { // -skip applies to all packages, so the other test would not run at all
			return nil, fmt.Errorf("two tests are named %s, and only one has the marker //test:norace: rename one", name)
		}
	}
	if o.race {
		marked = append(marked, slowUnderRace...)
	}
	names := anyOf(marked)
	race.flags, norace.flags = append(race.flags, "-skip="+names), []string{"-run=" + names}

	passes := append([]pass{compute, cached, race, plain, plainCached, norace, bits32}, slow...)
	if o.onlyGo() {
		passes = withoutSystemTests(passes, systemTests)
	}
	switch {
	case o.run != "":
		plain.flags = append(plain.flags, "-run="+o.run)
		passes = []pass{plain}
	case o.race:
		cluster := racePass("race, one cluster")
		cluster.add(oneClusterPackage)
		cluster.flags = append(cluster.flags, "-run=^"+oneClusterTest+"$")
		passes = []pass{race, cluster}
	case len(o.patterns) == 0 && o.stress == 0:
		for _, dir := range otherModules {
			passes = append(passes, pass{name: dir, dir: dir, packages: []string{"./..."}, omitted: o.whyNotSlow()})
		}
	}
	return slices.DeleteFunc(passes, pass.isEmpty), nil
}

// planIntegrations selects the tests that `make test FULL=1` skips. Their programs compute more than they wait, so the passes
// keep to Go's default of one package for each core.
func planIntegrations(packages []testPackage) []pass {
	env := []string{"CAUSEWAY_INTEGRATIONS=1"}
	together := pass{name: "integrations", env: env}
	alone := pass{name: "alone", env: env, parallel: 1, flags: []string{"-p=1"}}
	var names []string
	for _, p := range packages {
		if timed.has(p.path) {
			alone.add(p.path)
		} else if len(p.integrations) > 0 {
			together.add(p.path)
			names = append(names, p.integrations...)
		}
	}
	together.flags = []string{"-run=" + anyOf(names)}
	return slices.DeleteFunc([]pass{alone, together}, pass.isEmpty)
}

// mayCache reports whether a run with this environment may reuse results. Go's test cache does not see a variable that
// a package reads as it starts, such as those of rapid, nor a file outside the module. So only a run with the usual
// seed and none of the tests' other variables uses the cache.
func mayCache(environment []string) bool {
	for _, entry := range environment {
		name, value, _ := strings.Cut(entry, "=")
		ofTests := name == "UPDATE" || strings.HasPrefix(name, "RAPID_") || strings.HasPrefix(name, "CAUSEWAY_")
		if ofTests && value != "" && name != "RAPID_SEED" && name != "CAUSEWAY_BINARY" {
			return false
		}
	}
	return slices.Contains(environment, "RAPID_SEED=1")
}

func (o options) whyNotSlow() string {
	if o.full {
		return ""
	}
	return need.SlowSuite
}

func (o options) whyNot32Bit() string {
	if runtime.GOOS != "linux" || runtime.GOARCH != "amd64" {
		return "needs linux/amd64"
	}
	return o.whyNotSlow()
}
