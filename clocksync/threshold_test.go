package clocksync_test

import (
	"fmt"
	"os"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/clocksync"
)

// The promise in numbers: four sources behind asymmetric ways of 80 ms ± 40 ms,
// 5 % loss, a clock that is 20 ppm off, all sources lost for 24 h. True time is
// inside the reported bound in at least 99.99 % of the readings. The length of
// the run is CAUSEWAY_SEEDS (12 here; the figures in docs/reference/benchmarks.md are of 100).
func TestBoundCoversTheTruth(t *testing.T) {
	t.Parallel()
	seeds := 12
	if s := os.Getenv("CAUSEWAY_SEEDS"); s != "" {
		n, err := strconv.Atoi(s)
		if err != nil {
			t.Fatal(err)
		}
		seeds = n
	}
	phases := []struct {
		name string
		till time.Duration
	}{{"first 12 h", 12 * time.Hour}, {"24 h without sources", 36 * time.Hour}, {"6 h with them again", 42 * time.Hour}}
	offs, bounds := make([][]time.Duration, len(phases)), make([][]time.Duration, len(phases))
	readings, outside := 0, 0
	var drifts []time.Duration // errors of the drift, a ppm as a second
	for seed := range seeds {
		s := server{base: 80 * time.Millisecond, jitter: 40 * time.Millisecond, loss: 0.05,
			down: func(now time.Duration) bool { return now > phases[0].till && now < phases[1].till }}
		w := newWorld(t, uint64(seed+1), s, s, s, s)
		w.tick, w.drift, w.wall = 16*time.Second, 20e-6, 3*time.Second
		if seed%2 == 1 {
			w.drift = -20e-6
		}
		phase := 0
		w.each = func(w *world, m clocksync.Moment) {
			if w.now < time.Minute {
				return
			}
			readings++
			off := time.Duration(m.Time - w.truth())
			if off.Abs() > m.Bound || !m.Known {
				outside++
			}
			if readings%8 == 0 {
				offs[phase], bounds[phase] = append(offs[phase], off.Abs()), append(bounds[phase], m.Bound)
			}
		}
		for i, p := range phases {
			phase = i
			w.run(p.till - w.now)
			if i == 0 {
				w.want(clocksync.StateSynced, clocksync.Synced)
				off := w.keeper.Report(w.reading()).Drift.PPM() - w.drift*1e6
				drifts = append(drifts, time.Duration(off*float64(time.Second)).Abs())
			}
		}
		w.want(clocksync.StateSynced, clocksync.Synced)
	}
	if outside*10_000 > readings {
		t.Errorf("true time was outside the bound in %d of %d readings, want at most 0.01 %%", outside, readings)
	}
	t.Logf("%d seeds, %d readings, %d outside the bound", seeds, readings, outside)
	for i, p := range phases {
		t.Logf("%s: error %s; bound %s", p.name, quantiles(offs[i]), quantiles(bounds[i]))
	}
	t.Logf("drift after 12 h, error in ppm (s): %s", quantiles(drifts))
	limit := func(what string, got []time.Duration, q int, most time.Duration) {
		if v := quantile(got, q); v > most {
			t.Errorf("%s: %d %% of readings within %v, want %v", what, q, v, most)
		}
	}
	limit("error, synced", offs[0], 50, 12*time.Millisecond)
	limit("error, synced", offs[0], 99, 30*time.Millisecond)
	limit("bound, synced", bounds[0], 99, 150*time.Millisecond)
	limit("error, a day without sources", offs[1], 99, 300*time.Millisecond)
	limit("drift", drifts, 95, 3*time.Second)
}

func quantile(v []time.Duration, q int) time.Duration {
	slices.Sort(v)
	return v[min(len(v)*q/100, len(v)-1)]
}

func quantiles(v []time.Duration) string {
	r := func(q int) time.Duration { return quantile(v, q).Round(100 * time.Microsecond) }
	return fmt.Sprintf("p50 %v p90 %v p99 %v max %v", r(50), r(90), r(99), r(100))
}

// TestNoisyWaysTeachNoDrift: over ways that vary by more than clocks drift while they
// are measured, no drift is learnt, so that the bound still covers true time when the
// sources have been silent for an hour.
func TestNoisyWaysTeachNoDrift(t *testing.T) {
	t.Parallel()
	for seed := range uint64(40) {
		s := server{base: 310 * time.Millisecond, jitter: 300 * time.Millisecond}
		lost := time.Duration(seed%8+1) * time.Minute
		s.down = func(now time.Duration) bool { return now > lost }
		cfg := clocksync.Config{Poll: 2 * time.Second, PollMax: 2 * time.Second, Limit: time.Second,
			Sources: []clocksync.SourceConfig{{Name: "a"}, {Name: "b"}, {Name: "c"}}}
		w := newWorldOf(t, seed, cfg, s, s, s)
		for range 60 {
			w.run(time.Minute)
			if m := w.moment(); w.off().Abs() > m.Bound {
				t.Fatalf("seed %d, after %v: %v off, with a bound of %v", seed, w.now, w.off(), m.Bound)
			}
		}
	}
}
