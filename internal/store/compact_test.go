package store_test

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store"
	"github.com/causeway-sync/causeway/internal/store/kv"
	"github.com/causeway-sync/causeway/internal/testing/storetest"
)

// ofOwners selects the keys that begin with one of the names. A key's owner stands before its first dash.
type ofOwners []string

func (o ofOwners) Known() (all []kv.Removed) {
	for _, name := range o {
		all = append(all, kv.Removed{Prefixes: [][]byte{[]byte(name + "-")}, Owner: name})
	}
	return all
}

func (ofOwners) Changed(session.Reader, []byte, bool) (kv.Removed, error) { return kv.Removed{}, nil }

func (ofOwners) Complete() bool { return true }

func (ofOwners) Owners(key, _ []byte) []string {
	name, _, _ := strings.Cut(string(key), "-")
	return []string{name}
}

// eachChanged selects each changed key by itself.
type eachChanged struct {
	ofOwners
	asked *int
}

func (e eachChanged) Changed(_ session.Reader, key []byte, _ bool) (kv.Removed, error) {
	if bytes.HasPrefix(key, []byte("n/")) {
		return kv.Removed{}, nil
	}
	*e.asked++
	return kv.Removed{Prefixes: [][]byte{key}, Owner: e.Owners(key, nil)[0]}, nil
}

func (c *compacted) confide() {
	c.set(map[string]string{"ann-small": "secret", "ann-large": strings.Repeat("secret", 3000), "ann-secret key": "1",
		"ann-head": strings.Repeat("secret", 100), "ann-stays": "living"})
}

func (c *compacted) erase() {
	c.set(map[string]string{"ann-small": "", "ann-large": "", "ann-secret key": "", "ann-head": "living"})
}

// fill writes about so many megabytes under new keys, half into the tables and half into the value log.
func (c *compacted) fill(megabytes int) {
	for range megabytes {
		values, first := map[string]string{}, len(c.want)
		for i := range 2000 {
			values[fmt.Sprintf("other-%08d", first+i)] = strings.Repeat("x", 200)
		}
		values[fmt.Sprintf("other-%08d", first)] = storetest.Noise(500_000)
		c.set(values)
	}
}

func (c *compacted) wantSecret(dir string, want bool) {
	c.t.Helper()
	if found := storetest.FilesWith(c.t, dir, "secret"); (found != nil) != want {
		c.t.Fatalf("the secret is in %v; want it on the disk: %v", found, want)
	}
}

func TestCompactionRemovesDeletedBytes(t *testing.T) {
	t.Parallel()
	for _, state := range []string{"recent", "old", "already merged away"} {
		dir := t.TempDir()
		c := openCompacted(t, dir, "", map[string]string{})
		noError(t, c.Compact(t.Context(), ofOwners{}, noRest))
		c.confide()
		c.fill(2)
		if state != "recent" {
			c.stop()
			c = openCompacted(t, dir, "", c.want)
		}
		c.erase()
		if state == "already merged away" { // and a power cut has taken Badger's count of dead values
			c.stop()
			noError(t, os.Remove(filepath.Join(dir, "db", "DISCARD")))
			c = openCompacted(t, dir, "", c.want)
		}
		c.wantSecret(dir, true)
		noError(t, c.Compact(t.Context(), ofOwners{"ann"}, noRest))
		c.wantSecret(dir, false)
		c.compare()
		c.stop()
		openCompacted(t, dir, "", c.want)
	}
}

//test:norace writes a large store
func TestCompactionLeavesOtherFilesAlone(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	c := openCompacted(t, dir, "", map[string]string{})
	c.confide()
	c.fill(90)
	noError(t, c.Compact(t.Context(), ofOwners{}, noRest))
	noError(t, c.AwaitCalm(t.Context()))
	before, err := filepath.Glob(filepath.Join(dir, "db", "*.[sv][sl]*"))
	noError(t, err)
	c.erase()
	asked := 0
	noError(t, c.Compact(t.Context(), eachChanged{asked: &asked}, noRest))
	c.wantSecret(dir, false)
	after, err := filepath.Glob(filepath.Join(dir, "db", "*.[sv][sl]*"))
	noError(t, err)
	stayed := slices.DeleteFunc(after, func(path string) bool { return !slices.Contains(before, path) })
	if asked != 4 || len(stayed) < len(before)/2 {
		t.Errorf("looked at %d keys, want 4; %d of %d files stayed", asked, len(stayed), len(before))
	}
	c.compare()
}

// The keys begin with each other, and some go on with bytes 0xff: Badger's DropPrefix gets both wrong.
func TestCompactionKeepsWritesAndViews(t *testing.T) {
	t.Parallel()
	dir, rng := t.TempDir(), rand.New(rand.NewPCG(1, 2))
	c := openCompacted(t, dir, "a", map[string]string{})
	c.set(map[string]string{"0": "first of its table", "0a": "deleted", "1": "stays", "1\xff": "deleted"})
	for range 5 {
		c.churn(rng)
	}
	noError(t, c.Compact(t.Context(), ofOwners{}, noRest))
	c.stop()
	c = openCompacted(t, dir, "a", c.want)
	before, steps := maps.Clone(c.want), 0
	noError(t, c.View(func(r session.Reader) error {
		c.set(map[string]string{"0a": "", "1\xff": ""})
		c.churn(rng)
		noError(t, c.Compact(t.Context(), eachChanged{asked: new(int)}, func(time.Duration) time.Duration {
			c.compare()
			c.churn(rng)
			steps++
			return 0
		}))
		got, err := contentOf(r)
		for key, want := range before {
			if value, err := r.Get([]byte(key)); err != nil || string(value) != want {
				t.Fatalf("the view has lost %q: %v", key, err)
			}
		}
		if !maps.Equal(got, before) || steps < 3 {
			t.Errorf("a view has changed under a compaction, or %d steps are too few", steps)
		}
		return err
	}))
	c.compare()
	c.stop()
	openCompacted(t, dir, "a", c.want)
}

//test:norace writes a large store
func TestViewEndsWhenTooMuchIsErased(t *testing.T) {
	t.Parallel()
	c, gone := openCompacted(t, t.TempDir(), "", map[string]string{}), map[string]string{}
	for i := range 40 {
		c.set(map[string]string{fmt.Sprint("ann-", i): strings.Repeat("x", 1<<20)})
		gone[fmt.Sprint("ann-", i)] = ""
	}
	err := c.View(func(r session.Reader) error {
		c.set(gone)
		noError(t, c.Compact(t.Context(), ofOwners{"ann"}, noRest))
		_, err := contentOf(r)
		return err
	})
	if !errors.Is(err, store.ErrOutdated) {
		t.Errorf("got %v, want ErrOutdated", err)
	}
	c.compare()
}

func TestCompactionNeedsFixedRoom(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	var free atomic.Uint64
	free.Store(1 << 30)
	c := openCompacted(t, dir, "", map[string]string{}, func(o *store.Options) { o.Free = func() (uint64, error) { return free.Load(), nil } })
	c.confide()
	c.fill(3)
	c.erase()
	free.Store(1 << 20)
	if err := c.Compact(t.Context(), ofOwners{"ann"}, noRest); !errors.Is(err, store.ErrReserve) {
		t.Fatalf("got %v, want ErrReserve", err)
	}
	free.Store(32 << 20)
	noError(t, c.Compact(t.Context(), ofOwners{"ann"}, noRest))
	c.wantSecret(dir, false)
	c.compare()
}

func TestDamagedValueCostsOneRecord(t *testing.T) {
	t.Parallel()
	for name, damage := range map[string]struct{ in, with string }{
		"erased value": {"secretsecret", "S"}, "live value": {"besidebeside", "B"}, "zeros": {"besidebeside", strings.Repeat("\x00", 600)},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			dir, key := t.TempDir(), []byte("ann-beside")
			c := openCompacted(t, dir, "", map[string]string{})
			c.confide()
			c.set(map[string]string{string(key): strings.Repeat("beside", 200) + storetest.Noise(1000)})
			c.fill(12)
			c.stop()
			path := filepath.Join(dir, "db", "000001.vlog")
			content, err := os.ReadFile(path)
			noError(t, err)
			c = openCompacted(t, dir, "", c.want)
			c.erase()
			file, err := os.OpenFile(path, os.O_WRONLY, 0)
			noError(t, err)
			_, err = file.WriteAt([]byte(damage.with), int64(storetest.Places(content, damage.in)[0]))
			noError(t, errors.Join(err, file.Close()))
			noError(t, c.Compact(t.Context(), ofOwners{"ann"}, noRest))
			c.wantSecret(dir, false)
			if _, err := os.Stat(path); !errors.Is(err, os.ErrNotExist) {
				t.Errorf("the damaged file is still there: %v", err)
			}
			err = c.View(func(r session.Reader) error { _, err := r.Get(key); return err })
			if errors.Is(err, session.ErrCorrupt) == (name == "erased value") {
				t.Errorf("the live record reads with %v", err)
			}
			c.set(map[string]string{string(key): ""})
			c.compare()
		})
	}
}

func TestRewriteWaitsForLongViews(t *testing.T) {
	t.Parallel()
	c := openCompacted(t, t.TempDir(), "", map[string]string{})
	if err := c.LongView(func() error { return c.Rewrite(t.Context(), noRest) }); !errors.Is(err, store.ErrLongView) {
		t.Fatalf("got %v, want ErrLongView", err)
	}
}

func TestManifestRecordThatEndsInZeros(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	c := openCompacted(t, dir, "", map[string]string{})
	c.confide()
	c.stop()
	file, err := os.OpenFile(filepath.Join(dir, "db", "MANIFEST"), os.O_WRONLY|os.O_APPEND, 0)
	noError(t, err)
	_, err = file.Write([]byte{0, 0, 0, 6, 0xde, 0xad, 0xbe, 0xef, 0x0a, 4, 0, 0, 0, 0})
	noError(t, errors.Join(err, file.Close()))
	openCompacted(t, dir, "", c.want).compare()
}

// An open scan keeps Badger's write-ahead file, which a start after a crash replays.
func TestCrashAfterACompactionBesideAnOpenScan(t *testing.T) {
	t.Parallel()
	dir, crashed := t.TempDir(), t.TempDir()
	c := openCompacted(t, dir, "", map[string]string{})
	c.confide()
	noError(t, c.Compact(t.Context(), ofOwners{}, noRest))
	c.erase()
	done, copied := make(chan error, 1), make(chan struct{})
	noError(t, c.View(func(r session.Reader) error {
		for _, err := range r.Scan(nil, nil, false) {
			before := c.Commit()
			go func() {
				done <- c.Compact(t.Context(), ofOwners{"ann"}, func(time.Duration) time.Duration {
					if c.Commit() > before {
						<-copied
					}
					return 0
				})
			}()
			for c.Commit() == before && len(done) == 0 { // until the drop has begun
				<-time.After(time.Millisecond)
			}
			for range 3 { // these commits wait for the drop
				c.set(map[string]string{"other-large": strings.Repeat("x", 900_000)})
			}
			c.AwaitFlush()
			return errors.Join(err, os.CopyFS(crashed, os.DirFS(dir)))
		}
		return nil
	}))
	close(copied)
	if <-done == nil {
		t.Error("the compaction counts as finished")
	}
	noError(t, c.Compact(t.Context(), ofOwners{"ann"}, noRest))
	c.wantSecret(dir, false)
	openCompacted(t, crashed, "", c.want)
}
