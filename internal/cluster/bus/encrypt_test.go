package bus

import (
	"bytes"
	"context"
	"errors"
	"log/slog"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/cluster/streamfiles"
	"github.com/causeway-sync/causeway/internal/store/keyring"
	"github.com/causeway-sync/causeway/internal/testing/streamtest"
)

// stepsLeft is a context that ends after so many looks. The conversion looks before each write and each rename, and
// undoes nothing, so it leaves the files as a crash would.
type stepsLeft struct {
	context.Context
	steps int
}

func (c *stepsLeft) Err() error {
	if c.steps--; c.steps < 0 {
		return context.Canceled
	}
	return nil
}

// written returns the configuration of a stopped node whose stream has m1 to m3.
func written(t *testing.T, keys *keyring.Ring) Config {
	t.Helper()
	cfg := testConfig(t.TempDir())
	cfg.Partitions, cfg.Keys = 1, keys
	b, stop := runBus(t, cfg)
	keep(t, b, 1, 3)
	if err := stop(); err != nil {
		t.Fatal(err)
	}
	return cfg
}

func TestConversionStopsAtEachStep(t *testing.T) {
	t.Parallel()
	quiet := slog.New(slog.DiscardHandler)
	for name, before := range map[string]*keyring.Ring{"from plain": nil, "from another key": ringOf(t, "a")} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			cfg, both := written(t, before), ringOf(t, "b", "a")
			original := os.DirFS(cfg.Dir)
			for steps, done := 0, false; !done; steps++ {
				cfg.Dir, cfg.Keys = t.TempDir(), ringOf(t, "b")
				if err := os.CopyFS(cfg.Dir, original); err != nil {
					t.Fatal(err)
				}
				err := streamfiles.Convert(&stepsLeft{t.Context(), steps}, cfg.Dir, both, quiet)
				if done = err == nil && steps > 0; !done && !errors.Is(err, context.Canceled) {
					t.Fatalf("after %d steps: %v", steps, err)
				}
				if err := streamfiles.Convert(t.Context(), cfg.Dir, both, quiet); err != nil {
					t.Fatalf("after %d steps: %v", steps, err)
				}
				if found := streamtest.Find(t, cfg.Dir, nil, "cw.op.0."); len(found) > 0 {
					t.Errorf("after %d steps %v are plain", steps, found)
				}
				b, stop := runBus(t, cfg)
				put(t, b, "m4")
				f := follow(t, b, Position{})
				got, _ := f.wait(t, 4)
				wantRun(t, got, 1, 4)
				f.stop()
				if err := stop(); err != nil {
					t.Fatal(err)
				}
			}
		})
	}
}

func TestCrashBeforeANewBlockHasItsKey(t *testing.T) {
	t.Parallel()
	cfg := written(t, ringOf(t, "a"))
	if err := os.WriteFile(filepath.Join(streamfiles.Stream(cfg.Dir, StreamName(0), nil).Dir, "msgs", "2.blk"), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	b, _ := runBus(t, cfg)
	if seq := put(t, b, "m4"); seq != 4 {
		t.Fatalf("the stream goes on at %d, want 4", seq)
	}
	got, _ := follow(t, b, Position{}).wait(t, 4)
	wantRun(t, got, 1, 4)
}

func TestWrongKeyChangesNothing(t *testing.T) {
	t.Parallel()
	cfg := written(t, ringOf(t, "a"))
	before := streamtest.Contents(t, cfg.Dir, nil)
	for _, cfg.Keys = range []*keyring.Ring{nil, ringOf(t, "b"), ringOf(t, "b", "c")} {
		if _, err := startBus(t.Context(), cfg); !errors.Is(err, streamfiles.ErrKey) {
			t.Errorf("Start with keys %v = %v, want ErrKey", cfg.Keys.IDs(), err)
		}
		if !maps.EqualFunc(before, streamtest.Contents(t, cfg.Dir, nil), bytes.Equal) {
			t.Errorf("Start with keys %v has changed files", cfg.Keys.IDs())
		}
	}
}

// One node of three gets a key, and then another key. Its Raft logs are converted too.
func TestKeysInClusterOfThree(t *testing.T) {
	t.Parallel()
	configs, buses, stops := clusterOfThree(t)
	keep(t, buses[0], 1, 1)
	i := slices.IndexFunc(buses, func(b *Bus) bool { // a node whose stop needs no election
		return !b.srv.JetStreamIsLeader() && !b.srv.GlobalAccount().JetStreamIsStreamLeader(StreamName(0))
	})
	cfg, text := configs[i], strings.Repeat("forget me", 1000) // so long that the Raft log compresses it
	put(t, buses[i], text)
	await(t, "the text is in the stream and in its Raft log", func() bool { return len(streamtest.Find(t, cfg.Dir, nil, text)) == 2 })
	if err := stops[i](); err != nil {
		t.Fatal(err)
	}
	if err := streamfiles.Convert(t.Context(), cfg.Dir, ringOf(t, "a"), slog.New(slog.DiscardHandler)); err != nil {
		t.Fatal(err)
	}
	cfg.Keys = ringOf(t, "b", "a")
	buses[i], _ = runBus(t, cfg)
	last := put(t, buses[i], text)
	await(t, "the new key opens the stream and its Raft log", func() bool { return len(streamtest.Find(t, cfg.Dir, ringOf(t, "b"), text)) >= 2 })
	if found := streamtest.Find(t, cfg.Dir, nil, "forget me"); len(found) > 0 {
		t.Errorf("%v are plain", found)
	}
	if err := buses[i].AddRoutes(configs[(i+1)%3].Peers); err != nil { // the server loads its options again
		t.Fatal(err)
	}
	for _, b := range buses {
		answer(t, b, func() Position { return Position{Seq: last} })
	}
	for _, b := range buses {
		wantCompacted(t, b, "forget me")
	}
}
