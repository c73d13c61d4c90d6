package store_test

import (
	"errors"
	"fmt"
	"testing"

	badger "github.com/dgraph-io/badger/v4"

	"github.com/causeway-sync/causeway/session"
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
	r.delete(t, 0, 2, 10)
	r.Reopen(t) // compacts, which counts what is dead
	return r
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
			compactAndLook := func(when string) {
				if err := r.Compact(); err != nil {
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
			deleteIf("before the collection")
			r.CollectAround(t.Context(), func() { deleteIf("during the collection") }, func() {
				if c.compacted == "after the rewrite" {
					compactAndLook(c.compacted)
				}
			})
			if n := r.Stats().Collected; n != 1 {
				t.Fatalf("%d files collected, want 1", n)
			}
			compactAndLook("after the collection")
			r.Reopen(t)
			compactAndLook("after a restart")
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

func TestOnlyThePreparedFileIsRewritten(t *testing.T) {
	t.Parallel()
	r := mostlyDead(t)
	first := r.valueFiles(t)[0]
	if err := r.Rewrite(7); !errors.Is(err, badger.ErrRejected) || r.valueFiles(t)[0] != first {
		t.Errorf("Rewrite of another file = %v; the files are %v", err, r.valueFiles(t))
	}
	if err := r.Rewrite(1); err != nil || r.valueFiles(t)[0] == first {
		t.Errorf("Rewrite = %v; the files are %v", err, r.valueFiles(t))
	}
}
