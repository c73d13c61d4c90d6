package store_test

import (
	"errors"
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	badger "github.com/dgraph-io/badger/v4"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store"
)

func (r *running) delete(t *testing.T, run, from, to int) {
	t.Helper()
	err := r.Update(func(tx session.Tx) error {
		for i := from; i < to; i++ {
			key, _ := runRecord(run, i)
			if err := tx.Delete(key); err != nil {
				return err
			}
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
}

// fillUntil writes small records until done is true.
func (r *running) fillUntil(t *testing.T, done func() bool) {
	t.Helper()
	for n := 0; !done(); n++ {
		err := r.Update(func(tx session.Tx) error {
			for i := range 100 {
				if err := tx.Put(fmt.Appendf(nil, "f/%d/%d", n, i), make([]byte, 200)); err != nil {
					return err
				}
			}
			return nil
		})
		if err != nil {
			t.Fatal(err)
		}
	}
}

// mostlyDead gives a store whose first value log file is worth collecting. Records 0 and 1 of run 0 live in it.
func mostlyDead(t *testing.T) *running {
	t.Helper()
	o := options(t)
	o.CollectEvery = 0 // see Collect
	r := start(t, o)
	r.writeAndReopen(t, 0, 10)
	// Closing compacts, which counts what is dead. Badger learns in the background that a reader has ended, so the
	// first compaction can still keep the values for that reader.
	for range 2 {
		r.delete(t, 0, 2, 10)
		r.Reopen(t)
	}
	return r
}

// compactAndLook checks that record 0 of run 0 is there after a compaction, and that record 1 is not.
func (r *running) compactAndLook(t *testing.T, when string) {
	t.Helper()
	if err := r.Flatten(); err != nil {
		t.Fatal(err)
	}
	key, _ := runRecord(0, 1)
	err := r.View(func(v session.Reader) error {
		value, err := v.Get(key)
		if value != nil {
			t.Errorf("the deleted record is back %s", when)
		}
		return err
	})
	if err != nil || r.readable(t, 0, 1) != 1 {
		t.Errorf("%s: %v, or the live record is lost", when, err)
	}
}

// Badger's collector also moves the value of a deleted record. A compaction can then drop the tombstone before it
// meets the moved value.
func TestCollectionKeepsRecordsDeleted(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ deleted, compacted string }{
		{"before the collection", "after the rewrite"},
		{"during the collection", "after the rewrite"},
		{"during the collection", "after the collection"},
	} {
		t.Run(c.deleted+", compacted "+c.compacted, func(t *testing.T) {
			t.Parallel()
			r := mostlyDead(t)
			deleteIf := func(when string) {
				if when == c.deleted {
					r.delete(t, 0, 1, 2)
					r.fillUntil(t, func() bool { return r.TablesOnLevelZero() > 0 })
				}
			}
			deleteIf("before the collection")
			r.CollectAround(t.Context(), func() { deleteIf("during the collection") }, func() {
				if c.compacted == "after the rewrite" {
					r.compactAndLook(t, c.compacted)
				}
			})
			if n := r.Stats().Collected; n != 1 {
				t.Fatalf("%d files collected, want 1", n)
			}
			r.compactAndLook(t, "after the collection")
			r.Reopen(t)
			r.compactAndLook(t, "after a restart")
		})
	}
}

// Badger has the tombstone of a record, but not yet its new value.
func TestCollectionKeepsRecordsThatWereWrittenAgain(t *testing.T) {
	t.Parallel()
	r := mostlyDead(t)
	r.delete(t, 0, 1, 2)
	r.fillUntil(t, func() bool { return r.TablesOnLevelZero() > 0 })
	if err := r.Update(func(tx session.Tx) error { return tx.Put(runRecord(0, 1)) }); err != nil {
		t.Fatal(err)
	}
	r.Collect(t.Context())
	if collected, n := r.Stats().Collected, r.readable(t, 0, 2); collected != 1 || n != 2 {
		t.Errorf("%d files collected, %d records readable; want 1 and 2", collected, n)
	}
}

// The first release has moved the value of a deleted record, and no compaction has dropped the tombstone yet.
func TestRenewTombstones(t *testing.T) {
	t.Parallel()
	r := mostlyDead(t)
	r.delete(t, 0, 1, 2)
	r.fillUntil(t, func() bool { return r.TablesOnLevelZero() > 0 }) // more keys than one step reads, all before it
	if err := errors.Join(r.RewriteFile(1), r.RenewTombstones(t.Context())); err != nil {
		t.Fatal(err)
	}
	r.compactAndLook(t, "after a compaction")
}

func TestCollectionGoesOnWithinTheReserve(t *testing.T) {
	t.Parallel()
	r := mostlyDead(t)
	var free atomic.Uint64
	free.Store(1 << 40)
	r.opt.ReserveBytes, r.opt.Free = 64<<20, func() (uint64, error) { return free.Load(), nil }
	r.Reopen(t)
	r.delete(t, 0, 1, 2)
	r.fillUntil(t, func() bool { return r.TablesOnLevelZero() > 0 })
	free.Store(30 << 20)
	for r.Store.Update(t.Context(), store.Sync, func(session.Tx) error { return nil }) == nil {
		<-time.After(10 * time.Millisecond) // the store looks at the disk now and then
	}
	if r.Collect(t.Context()); r.Stats().Collected != 1 {
		t.Errorf("%d files collected, want 1", r.Stats().Collected)
	}
	r.compactAndLook(t, "after a compaction")
}

func TestOnlyThePreparedFileIsRewritten(t *testing.T) {
	t.Parallel()
	r := mostlyDead(t)
	first := r.valueFiles(t)[0]
	if err := r.RewriteFile(7); !errors.Is(err, badger.ErrRejected) || r.valueFiles(t)[0] != first {
		t.Errorf("Rewrite of another file = %v; the files are %v", err, r.valueFiles(t))
	}
	if err := r.RewriteFile(1); err != nil || r.valueFiles(t)[0] == first {
		t.Errorf("Rewrite = %v; the files are %v", err, r.valueFiles(t))
	}
}
