package store_test

import (
	"errors"
	"fmt"
	"sync"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store"
)

// Each commit adds a key and counts it. A view sees as many keys as its count says and not the next one, also if that
// was absent in an earlier view, and while memtables go to Badger.
func TestViewsBesideCommits(t *testing.T) {
	t.Parallel()
	const commits = 300
	r := start(t, store.DefaultOptions(t.TempDir()))
	key := func(n int) []byte { return fmt.Appendf(nil, "k/%04d", n) }
	look := func(v session.Reader, reverse bool) (count int, err error) {
		counted, err := v.Get([]byte("count"))
		if err != nil {
			return 0, err
		}
		for _, err := range v.Scan([]byte("k/"), nil, reverse) {
			if count++; err != nil {
				return 0, err
			}
		}
		last, err := v.Get(key(count))
		next, also := v.Get(key(count + 1))
		if count != len(counted) || next != nil || last == nil && count > 0 {
			return 0, fmt.Errorf("%d keys, count %d; the last is there: %v, the next: %v", count, len(counted), last != nil, next != nil)
		}
		return count, errors.Join(err, also)
	}
	var readers sync.WaitGroup
	for _, reverse := range []bool{false, true} {
		readers.Go(func() {
			for seen := 0; seen < commits && !t.Failed(); {
				err := r.View(func(v session.Reader) (err error) {
					seen, err = look(v, reverse)
					return err
				})
				if err != nil {
					t.Error(err)
				}
			}
		})
	}
	for n := 1; n <= commits && !t.Failed(); n++ {
		err := r.Update(func(tx session.Tx) error {
			return errors.Join(tx.Put(key(n), []byte("v")), tx.Put([]byte("count"), make([]byte, n)), tx.Put([]byte("fill"), make([]byte, 32<<10)))
		})
		if err != nil {
			t.Error(err)
		}
	}
	readers.Wait()
}
