package sim_test

import (
	"cmp"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/testing/need"
	"github.com/causeway-sync/causeway/sim"
	"github.com/causeway-sync/causeway/sim/generate"
)

// swarmSeeds is how many drawn clusters are run by the tests: make test stays
// within minutes. CAUSEWAY_SEEDS sets another number; causeway sim explore and
// make explore run as many as there is time for.
const swarmSeeds = 150

func TestSwarm(t *testing.T) {
	t.Parallel()
	need.Full(t)
	count, err := strconv.Atoi(cmp.Or(os.Getenv("CAUSEWAY_SEEDS"), strconv.Itoa(swarmSeeds)))
	if err != nil {
		t.Fatalf("CAUSEWAY_SEEDS: %v", err)
	}
	var seeds []int
	for seed := 1; seed <= count; seed++ {
		seeds = append(seeds, seed)
	}
	var facts [2]map[string]int
	t.Run("seeds", func(t *testing.T) {
		for worker := range facts {
			facts[worker] = map[string]int{}
			t.Run(fmt.Sprint(worker), func(t *testing.T) {
				t.Parallel()
				for i := worker; i < len(seeds); i += len(facts) {
					r := runSeed(t, uint64(seeds[i]), generate.Shape{})
					for name, n := range r.Facts {
						facts[worker][name] += n
					}
				}
			})
		}
	})
	if count < swarmSeeds {
		return
	}
	missing := slices.DeleteFunc(slices.Clone(noticed[:]), func(name string) bool { return facts[0][name]+facts[1][name] > 0 })
	const lastSeed = 1000 // some facts come up in only one seed of a hundred
	for seed := uint64(count + 1); seed <= lastSeed && len(missing) > 0; seed++ {
		r := runSeed(t, seed, generate.Shape{})
		missing = slices.DeleteFunc(missing, func(name string) bool { return r.Facts[name] > 0 })
	}
	if len(missing) > 0 {
		t.Errorf("no seed up to %d has noticed %v: the swarm does not get there any more", lastSeed, missing)
	}
}

// noticed are facts that are hard to get to, and that some of the seeds show: a
// swarm that is only mild finds nothing.
var noticed = [...]string{
	"clone_suspected", "forked", "gap_found", "messages_missing", "ops_reissued", "origin_renewed",
	"record_repaired", "regressed", "store_replaced",
}

// Drawn plans with small frames have their batches stored, refused, abandoned and overtaken by receipts.
func TestSwarmReachesBatches(t *testing.T) {
	t.Parallel()
	need.Full(t)
	const seeds = 1000
	shape := generate.Large()
	missing := []string{"batch_stored", "batch_refused", "batch_abandoned", "batch_overtaken"}
	for seed := uint64(1); seed <= seeds && len(missing) > 0; seed++ {
		p := generate.Draw(seed, shape)
		if p.OpenBatches == 0 || !p.Messages || p.Net.Loss.P == 0 { // the likeliest plans, to keep the test short
			continue
		}
		r := runSeed(t, seed, shape)
		missing = slices.DeleteFunc(missing, func(name string) bool { return r.Facts[name] > 0 })
		t.Logf("seed %d: %d batches stored, %d refused, %d abandoned, %d overtaken", seed,
			r.Facts["batch_stored"], r.Facts["batch_refused"], r.Facts["batch_abandoned"], r.Facts["batch_overtaken"])
	}
	if len(missing) > 0 {
		t.Errorf("no plan of %d seeds got to %v", seeds, missing)
	}
}

func runSeed(t *testing.T, seed uint64, shape generate.Shape) *sim.Result {
	t.Helper()
	return drawnRun(seed, shape).run(t)
}

// hashes runs ten small clusters and gives their traces' hashes.
func hashes(t *testing.T, keep bool) string {
	t.Helper()
	var b strings.Builder
	for seed := range uint64(10) {
		r, err := sim.Run(generate.Draw(seed, generate.Shape{Cores: 3, Edges: 3, Length: 20 * time.Second}), seed, sim.Options{Trace: keep})
		if err != nil {
			t.Fatal(err)
		}
		fmt.Fprintf(&b, "%d %x %d\n", seed, r.Hash, r.Events)
	}
	return b.String()
}

// TestTraceIsAFunctionOfTheSeed: twice in a row, with the trace kept and not,
// and in other processes, on one processor and on two.
func TestTraceIsAFunctionOfTheSeed(t *testing.T) {
	t.Parallel()
	if name := os.Getenv("CAUSEWAY_HASHES"); name != "" {
		if err := os.WriteFile(name, []byte(hashes(t, false)), 0o600); err != nil {
			t.Fatal(err)
		}
		return
	}
	want := hashes(t, false)
	if got := hashes(t, true); got != want {
		t.Errorf("with the trace kept:\n%swant\n%s", got, want)
	}
	binary, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	for _, procs := range []string{"1", "2"} {
		name := filepath.Join(t.TempDir(), "hashes")
		again := exec.CommandContext(t.Context(), binary, "-test.run", "^TestTraceIsAFunctionOfTheSeed$")
		again.Env = append(os.Environ(), "CAUSEWAY_HASHES="+name, "GOMAXPROCS="+procs)
		if out, err := again.CombinedOutput(); err != nil {
			t.Fatalf("run with GOMAXPROCS=%s: %v\n%s", procs, err, out)
		}
		got, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		if string(got) != want {
			t.Errorf("GOMAXPROCS=%s:\n%swant\n%s", procs, got, want)
		}
	}
}
