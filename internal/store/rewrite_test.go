package store_test

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store"
	"github.com/causeway-sync/causeway/internal/store/disk"
	"github.com/causeway-sync/causeway/internal/store/keyring"
	"github.com/causeway-sync/causeway/internal/testing/storetest"
)

func ringOf(t *testing.T, letters string) *keyring.Ring {
	t.Helper()
	if letters == "" {
		return nil
	}
	var secret strings.Builder
	for _, c := range letters {
		secret.WriteString(strings.Repeat(string(c), 40) + "\r\n")
	}
	ring, err := keyring.Parse([]byte(secret.String()))
	noError(t, err)
	return ring
}

func noError(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// compacted is a running store beside a map with the same content.
type compacted struct {
	*store.Store
	t    *testing.T
	want map[string]string
	stop func()
}

func openCompacted(t *testing.T, dir, keys string, want map[string]string, change ...func(*store.Options)) *compacted {
	t.Helper()
	o := store.DefaultOptions(dir)
	o.Keys = ringOf(t, keys)
	for _, f := range change {
		f(&o)
	}
	s, err := store.Open(o)
	noError(t, err)
	ctx, cancel := context.WithCancel(context.Background())
	ran := make(chan error, 1)
	go func() { ran <- s.Run(ctx) }()
	c := &compacted{Store: s, t: t, want: want, stop: sync.OnceFunc(func() {
		cancel()
		noError(t, errors.Join(<-ran, s.Close()))
	})}
	t.Cleanup(c.stop)
	c.compare()
	return c
}

// set writes the values in one commit. An empty value deletes.
func (c *compacted) set(values map[string]string) {
	c.t.Helper()
	noError(c.t, c.Update(c.t.Context(), store.Bulk, func(tx session.Tx) (err error) {
		for key, value := range values {
			c.want[key] = value
			if value != "" {
				err = errors.Join(err, tx.Put([]byte(key), []byte(value)))
			} else {
				delete(c.want, key)
				err = errors.Join(err, tx.Delete([]byte(key)))
			}
		}
		return err
	}))
}

// churn writes and deletes all over the keys, more than a memtable holds.
func (c *compacted) churn(rng *rand.Rand) {
	values := map[string]string{}
	for range 400 {
		values[fmt.Sprintf("%c-%d", 'a'+rng.IntN(26), rng.IntN(50))] = strings.Repeat(fmt.Sprint("living", rng.Int32()), []int{0, 1, 15, 800}[rng.IntN(4)])
	}
	c.set(values)
}

func contentOf(r session.Reader) (map[string]string, error) {
	got := map[string]string{}
	for e, err := range r.Scan(nil, nil, false) {
		if err != nil {
			return nil, err
		}
		if !store.Own(e.Key) {
			got[string(e.Key)] = string(e.Value)
		}
	}
	return got, nil
}

func (c *compacted) compare() {
	c.t.Helper()
	noError(c.t, c.View(func(r session.Reader) error {
		got, err := contentOf(r)
		if err == nil && (!maps.Equal(got, c.want) || c.Lost() != nil) {
			err = fmt.Errorf("the store's %d records differ from the %d that were written; lost: %v", len(got), len(c.want), c.Lost())
		}
		return err
	}))
}

func noRest(time.Duration) time.Duration { return 0 }

func TestRewriteRemovesDeletedBytes(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	c := openCompacted(t, dir, "", map[string]string{})
	noError(t, c.Rewrite(t.Context(), noRest))
	for range 3 {
		c.set(map[string]string{"small": "secret", "large": strings.Repeat("secret", 300_000), "secret key": "1", "stays": "living"})
		c.set(map[string]string{"replaced": "secret"})
		c.set(map[string]string{"small": "", "large": "", "secret key": "", "replaced": "living"})
		if len(storetest.FilesWith(t, dir, "secret")) == 0 {
			t.Fatal("the search finds nothing before the compaction")
		}
		noError(t, c.Rewrite(t.Context(), noRest))
		if found := storetest.FilesWith(t, dir, "secret"); found != nil {
			t.Fatalf("deleted bytes are in %v", found)
		}
		c.compare()
	}
	c.stop()
	if left, err := filepath.Glob(filepath.Join(dir, "db-*")); left != nil || err != nil {
		t.Errorf("a stop leaves %v, %v", left, err)
	}
	openCompacted(t, dir, "", c.want)
}

func TestRewriteKeepsWritesAndViews(t *testing.T) {
	t.Parallel()
	dir, rng := t.TempDir(), rand.New(rand.NewPCG(1, 2))
	c := openCompacted(t, dir, "a", map[string]string{})
	for range 5 {
		c.churn(rng)
	}
	before, done, steps := maps.Clone(c.want), make(chan error, 1), 0
	noError(t, c.View(func(r session.Reader) error {
		go func() {
			done <- c.Rewrite(t.Context(), func(time.Duration) time.Duration {
				c.churn(rng)
				c.churn(rng)
				c.AwaitFlush()
				steps++
				return 0
			})
		}()
		for !disk.Exists(filepath.Join(dir, "db-chosen")) && len(done) == 0 {
			<-time.After(time.Millisecond)
		}
		got, err := contentOf(r)
		if !maps.Equal(got, before) {
			t.Error("a view has changed under a compaction")
		}
		return err
	}))
	noError(t, <-done)
	if steps < 3 {
		t.Errorf("%d steps, want writes between several", steps)
	}
	c.compare()
	c.stop()
	openCompacted(t, dir, "a", c.want)
}

func TestRewriteGivesUpWithoutRoom(t *testing.T) {
	t.Parallel()
	dir, rng := t.TempDir(), rand.New(rand.NewPCG(3, 4))
	var free atomic.Uint64
	free.Store(1 << 30)
	c := openCompacted(t, dir, "", map[string]string{}, func(o *store.Options) { o.Free = func() (uint64, error) { return free.Load(), nil } })
	c.churn(rng)
	c.churn(rng)
	for _, when := range []string{"during the copy", "before it"} {
		err := c.Rewrite(t.Context(), func(time.Duration) time.Duration { free.Store(65 << 20); return 0 })
		if left, _ := filepath.Glob(filepath.Join(dir, "db-*")); !errors.Is(err, store.ErrReserve) || left != nil {
			t.Errorf("no room %s: %v, and %v is left", when, err, left)
		}
		c.churn(rng)
		c.compare()
	}
	free.Store(60 << 20) // below the reserve
	noError(t, c.Rewrite(t.Context(), noRest))
	c.compare()
}

func TestConversionAndRotation(t *testing.T) {
	t.Parallel()
	dir, want := t.TempDir(), map[string]string{}
	refuses := func(keys ...string) {
		t.Helper()
		for _, k := range keys {
			o := store.DefaultOptions(dir)
			o.Keys = ringOf(t, k)
			if _, err := store.Open(o); !errors.Is(err, store.ErrKey) {
				t.Fatalf("with the keys %q: %v, want ErrKey", k, err)
			}
		}
	}
	run := func(keys string, converting, convert bool) {
		t.Helper()
		c := openCompacted(t, dir, keys, want)
		defer c.stop()
		if c.Converting() != converting {
			t.Fatalf("with the keys %q: converting is %v", keys, !converting)
		}
		if convert {
			noError(t, errors.Join(c.Rewrite(t.Context(), noRest), c.Converted()))
		}
		c.set(map[string]string{fmt.Sprint("small", len(want)): "living", fmt.Sprint("large", len(want)): strings.Repeat("living", 99)})
		if found := storetest.FilesWith(t, dir, "living"); convert && found != nil {
			t.Fatalf("plain values are in %v", found)
		}
	}
	run("", false, false)
	if storetest.FilesWith(t, dir, "living") == nil {
		t.Fatal("the search finds nothing before the conversion")
	}
	run("a", true, false)
	refuses("", "b")
	run("a", true, true)
	run("ba", true, false)
	refuses("", "a", "b", "cb")
	run("ba", true, true)
	refuses("a")
	run("b", false, false)
}

// Many small values fill a transaction of Badger sooner when they are encrypted.
func TestLargeEncryptedCommit(t *testing.T) {
	t.Parallel()
	dir, values := t.TempDir(), map[string]string{}
	for i := range 10_000 {
		values[fmt.Sprint(i)] = strings.Repeat("x", 1+i%270)
	}
	c := openCompacted(t, dir, "a", map[string]string{})
	c.set(values)
	c.stop()
	openCompacted(t, dir, "a", values)
}
