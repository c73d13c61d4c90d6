package readcache_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"iter"
	"math/rand/v2"
	"reflect"
	"slices"
	"sync"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store/readcache"
	"github.com/causeway-sync/causeway/internal/testing/need"
)

func scanned(scan iter.Seq2[session.Entry, error]) (all []string) {
	for e, err := range scan {
		all = append(all, fmt.Sprintf("%q=%s %v", e.Key, e.Value, err))
	}
	return all
}

// Records, names and contexts are those of the reader's snapshot, whatever is written and whatever is evicted.
func TestReadersAgainstTheStore(t *testing.T) {
	t.Parallel()
	d := dice{rand.New(rand.NewPCG(need.Seed(t), 0))}
	drawKey := func() []byte {
		return []byte(pick(d, "s/a\x00x\x00", "s/a\x00x\x00", "s/a\x00y\x00", "i/a\x00", "n/") +
			pick(d, "r", "r", "m", "i", "j", "k", "l", "x") + pick(d, "", "/a", "/b") + pick(d, "", "/a", "/b"))
	}
	for range 40 {
		disk := newMemDisk(0)
		old := disk.snapshot()
		for step := range 600 {
			key := drawKey()
			if n := pick(d, -1, -1, 0, 1, 1, 1, 100, 3000, 9000); d.oneIn(3) {
				must(t, disk.Update(func(tx session.Tx) error {
					if n < 0 {
						return tx.Delete(key)
					}
					return tx.Put(key, bytes.Repeat([]byte{byte(step)}, n))
				}))
			}
			if d.oneIn(50) {
				old = disk.snapshot()
			}
			at := pick(d, disk, disk, old)
			must(t, at.View(func(store session.Reader) error {
				cached := at.cache.Reader(store, at.Commits())
				r := pick[session.Reader](d, cached, cached, readcache.Stored(cached))
				want, err := store.Get(key)
				must(t, err)
				if got, err := r.Get(key); err != nil || !reflect.DeepEqual(got, want) {
					t.Fatalf("Get(%q) = %.20q, %v; want %.20q", key, got, err, want)
				}
				prefix, from, reverse := drawKey(), pick(d, nil, key), d.oneIn(7)
				if got, want := scanned(r.Scan(prefix, from, reverse)), scanned(store.Scan(prefix, from, reverse)); !slices.Equal(got, want) {
					t.Fatalf("Scan(%q, %q) = %.40q, want %.40q", prefix, from, got, want)
				}
				return nil
			}))
			if n := disk.cache.UnreadBytes(); n > unreadBytes {
				t.Fatalf("the states take %d bytes", n)
			}
		}
	}
}

// The filter is filled once, and not from a snapshot that lacks names.
func TestNamesAreScannedOnce(t *testing.T) {
	t.Parallel()
	b := newBench(t)
	b.write("s/a\x00x\x00k1")
	old := b.snapshot()
	b.write("s/a\x00x\x00k2")
	for _, c := range []struct {
		at   bench
		want int
	}{{old, 100}, {b, 12 + 3}, {b, 0}} {
		must(t, c.at.View(func(store session.Reader) error {
			counted := &countingReader{Reader: store}
			for i := range 100 {
				must(t, gets(fmt.Sprint("s/a\x00x\x00i", i))(b.cache.Reader(counted, c.at.Commits())))
			}
			if counted.records != c.want {
				t.Errorf("%d records were read, want %d", counted.records, c.want)
			}
			return nil
		}))
	}
}

// A large commit gives up the cache's lock several times. Readers see all of it or nothing.
func TestReadersBesideLargeCommits(t *testing.T) {
	t.Parallel()
	disk := newRealDisk(t)
	key := func(i int) []byte { return fmt.Appendf(nil, "s/a\x00%d\x00%c", i/3, "mkr"[i%3]) }
	check := func(r session.Reader) error {
		want, err := r.Get(key(0))
		for i := 0; i < 900 && err == nil; i++ {
			var got []byte
			if got, err = r.Get(key(i)); !bytes.Equal(got, want) {
				return fmt.Errorf("%q is %v, want %v", key(i), got, want)
			}
		}
		return err
	}
	writing, stop := context.WithCancel(t.Context())
	var readers sync.WaitGroup
	defer readers.Wait()
	defer stop()
	for range 2 {
		readers.Go(func() {
			for writing.Err() == nil {
				if err := errors.Join(disk.View(check), disk.CachedView(func(v *readcache.View) error { return check(v) })); err != nil {
					t.Error(err)
					return
				}
			}
		})
	}
	for round := range byte(30) {
		must(t, disk.Update(func(tx session.Tx) error {
			err := check(tx)
			for i := range 900 {
				if round%3 == 2 {
					err = errors.Join(err, tx.Delete(key(i)))
				} else {
					err = errors.Join(err, tx.Put(key(i), []byte{round}))
				}
			}
			return err
		}))
	}
}
