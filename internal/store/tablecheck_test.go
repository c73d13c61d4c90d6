package store_test

import (
	"bytes"
	"errors"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store"
	"github.com/causeway-sync/causeway/internal/store/disk"
	"github.com/causeway-sync/causeway/internal/testing/need"
)

// Records whose values lie in the tables. So many are too large to be verified before the store opens.
const (
	tableRecords    = 24_000
	tableValueBytes = 240
)

func recordKey(i int) []byte { return fmt.Appendf(nil, "k/%06d", i) }

func recordValue(i, size int) []byte {
	return append(fmt.Appendf(nil, "value %06d ", i), bytes.Repeat([]byte{'x'}, size-13)...)
}

// putRecords writes the records with the numbers from and above, below to.
func putRecords(t *testing.T, r *running, from, to, size int) {
	t.Helper()
	for step := 200_000 / size; from < to; from += step {
		err := r.Update(func(tx session.Tx) (err error) {
			for i := from; i < min(from+step, to) && err == nil; i++ {
				err = tx.Put(recordKey(i), recordValue(i, size))
			}
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
	}
}

// largeTables returns the image of a closed store with tableRecords.
func largeTables(t *testing.T) image {
	t.Helper()
	r := start(t, options(t))
	putRecords(t, r, 0, tableRecords, tableValueBytes)
	r.end(t)
	return readImage(t, r.opt.Dir)
}

// withDamagedRecord returns an image in which the table block of a record is damaged, and the name of the table. The
// table has no parity file, like one of an earlier release.
func withDamagedRecord(t *testing.T, im image, i int, damage func(around []byte)) (image, string) {
	t.Helper()
	for name, f := range im {
		if at := bytes.Index(f.content, recordValue(i, tableValueBytes)); at >= 0 && filepath.Ext(name) == ".sst" {
			content := bytes.Clone(f.content)
			damage(content[at:])
			damaged := im.with(name, imageFile{content, f.size})
			delete(damaged, strings.TrimSuffix(name, ".sst")+".parity")
			return damaged, name
		}
	}
	t.Fatalf("no table has record %d", i)
	return nil, ""
}

func wantDamageOf(t *testing.T, what string, err error, file string) {
	t.Helper()
	if damage, ok := errors.AsType[*disk.DamageError](err); !ok || damage.File != file || errors.Is(err, session.ErrCorrupt) {
		t.Fatalf("%s: got %v, want the damage of %s", what, err, file)
	}
}

// scanRecords returns the error of a scan, and fails if a record before the error is wrong or missing.
func scanRecords(t *testing.T, v session.Reader, reverse bool) error {
	t.Helper()
	count := 0
	for e, err := range v.Scan([]byte("k/"), nil, reverse) {
		if err != nil {
			return err
		}
		i := count
		if reverse {
			i = tableRecords - 1 - count
		}
		if !bytes.Equal(e.Key, recordKey(i)) || !bytes.Equal(e.Value, recordValue(i, tableValueBytes)) {
			t.Fatalf("a scan gives %s in place of record %d", e.Key, i)
		}
		count++
	}
	if count != tableRecords {
		t.Fatalf("a scan ends after %d records in silence", count)
	}
	return nil
}

// A large store opens before its tables are verified. Whoever comes first to a block that cannot be repaired finds it,
// nothing is absent in silence, and the next start refuses the store.
//
//test:norace fills a large store
func TestDamagedBlockOfLargeStore(t *testing.T) {
	t.Parallel()
	need.Full(t)
	im := largeTables(t)
	damages := map[string]func([]byte){
		"bit":     func(b []byte) { b[20] ^= 4 },
		"zeros":   func(b []byte) { clear(b[:5000]) },
		"garbage": func(b []byte) { _, _ = rand.NewChaCha8([32]byte{}).Read(b[:5000]) }, // never fails
	}
	const record = 1000
	for _, finder := range []string{"get", "scan", "reverse scan", "commit", "background"} {
		for kind, damage := range damages {
			t.Run(finder+"/"+kind, func(t *testing.T) {
				hurry := make(chan struct{})
				o := options(t).WithCheckPauseUntil(time.Hour, hurry)
				bad, name := withDamagedRecord(t, im, record, damage)
				bad.write(t, o.Dir)
				file := filepath.Join(o.Dir, name)
				r := start(t, o)
				get := func(v session.Reader) error {
					_, err := v.Get(recordKey(record))
					return err
				}
				var err error
				switch finder {
				case "get":
					err = r.View(get)
				case "commit":
					err = r.Update(func(tx session.Tx) error { return get(tx) })
				case "background":
					close(hurry)
					err = r.AwaitCheck(t.Context())
				default:
					err = r.View(func(v session.Reader) error { return scanRecords(t, v, finder != "scan") })
				}
				wantDamageOf(t, finder, err, file)
				wantDamageOf(t, "Sound", r.Sound(), file)
				r.end(t)
				_, err = store.Open(o)
				wantDamageOf(t, "the next start", err, file)

				image{name: im[name]}.write(t, o.Dir)
				if err := start(t, o).View(func(v session.Reader) error { return scanRecords(t, v, false) }); err != nil {
					t.Errorf("with the table put back: %v", err)
				}
			})
		}
	}
}

// A merge would drop the records of a damaged block for good. So the store fails before it merges a table that cannot be
// repaired, and the table stays.
func TestTableBeyondRepairIsNotMerged(t *testing.T) {
	t.Parallel()
	need.Full(t)
	o := options(t).WithCheckPause(time.Hour)
	bad, name := withDamagedRecord(t, largeTables(t), 1000, func(b []byte) { b[20] ^= 4 })
	bad.write(t, o.Dir)
	r := start(t, o)
	for i := 0; r.Sound() == nil; i++ {
		if i == 10_000 {
			t.Fatal("no merge has come to the table")
		}
		err := r.Update(func(tx session.Tx) (err error) {
			for j := 0; j < 100 && err == nil; j++ {
				err = tx.Put(fmt.Appendf(nil, "k/new/%d/%d", i, j), recordValue(j, tableValueBytes))
			}
			return err
		})
		if err != nil && !errors.Is(err, store.ErrFailed) {
			t.Fatal(err)
		}
	}
	file := filepath.Join(o.Dir, name)
	wantDamageOf(t, "Sound", r.Sound(), file)
	r.end(t)
	_, err := store.Open(o)
	wantDamageOf(t, "the next start", err, file)
}
