package readcache_test

import (
	"bytes"
	"fmt"
	"iter"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store/readcache"
	"github.com/causeway-sync/causeway/internal/testing/seedtest"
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
	d := dice{rand.New(rand.NewPCG(seedtest.Seed(t), 0))}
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
