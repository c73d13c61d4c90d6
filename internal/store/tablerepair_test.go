package store_test

import (
	"bytes"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/testing/need"
)

// changeFile lets change alter the content of a file, and writes the result over the file as a failing disk would.
func changeFile(t *testing.T, path string, change func(content []byte)) {
	t.Helper()
	content, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	change(content)
	file, err := os.OpenFile(path, os.O_WRONLY, 0)
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	if _, err := file.Write(content); err != nil {
		t.Fatal(err)
	}
}

func filesOf(t *testing.T, dir, pattern string) []string {
	t.Helper()
	names, err := filepath.Glob(filepath.Join(dir, "db", pattern))
	if err != nil {
		t.Fatal(err)
	}
	return names
}

// wantRecords reads the first count records in one way, and fails if one is wrong or missing.
func wantRecords(t *testing.T, r *running, how string, count, size int) {
	t.Helper()
	err := r.View(func(v session.Reader) error {
		if how == "get" {
			for i := range count {
				got, err := v.Get(recordKey(i))
				if err != nil || !bytes.Equal(got, recordValue(i, size)) {
					t.Fatalf("Get of record %d = %.20q, %v", i, got, err)
				}
			}
			return nil
		}
		seen := 0
		for e, err := range v.Scan([]byte("k/0"), nil, how == "reverse scan") {
			i := seen
			if how == "reverse scan" {
				i = count - 1 - seen
			}
			if err != nil || !bytes.Equal(e.Key, recordKey(i)) || !bytes.Equal(e.Value, recordValue(i, size)) {
				t.Fatalf("%s gives %q, %v in place of record %d", how, e.Key, err, i)
			}
			seen++
		}
		if seen != count {
			t.Fatalf("%s ends after %d of %d records", how, seen, count)
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
}

// A table is damaged under a running store. Whoever comes to the damage first repairs it, so no record is lost, and the
// store goes on.
//
//test:norace opens a store many times
func TestDamagedTableIsRepaired(t *testing.T) {
	t.Parallel()
	const records, size = 3000, 100
	r := start(t, options(t))
	putRecords(t, r, 0, records, size)
	r.end(t)
	im := readImage(t, r.opt.Dir)
	damages := map[string]func(table []byte){
		"a bit in each page": func(b []byte) {
			for at := 1000; at < len(b)-4096; at += 4096 {
				b[at] ^= 4
			}
		},
		"zeros":   func(b []byte) { clear(b[5000:][:60<<10]) },
		"garbage": func(b []byte) { _, _ = rand.NewChaCha8([32]byte{}).Read(b[len(b)/2:][:5000]) }, // never fails
	}
	finders := map[string]func(*testing.T, *running){
		"get":          func(t *testing.T, r *running) { wantRecords(t, r, "get", records, size) },
		"scan":         func(t *testing.T, r *running) { wantRecords(t, r, "scan", records, size) },
		"reverse scan": func(t *testing.T, r *running) { wantRecords(t, r, "reverse scan", records, size) },
		"merge at a stop": func(t *testing.T, r *running) {
			if err := r.Update(putOne("a", "lies before the records")); err != nil {
				t.Fatal(err)
			}
			r.Reopen(t)
		},
		"rewrite": func(t *testing.T, r *running) {
			if err := r.Rewrite(t.Context(), func(time.Duration) time.Duration { return 0 }); err != nil {
				t.Fatal(err)
			}
		},
		"start after a kill": func(t *testing.T, r *running) {
			o := options(t)
			readImage(t, r.opt.Dir).write(t, o.Dir)
			wantRecords(t, start(t, o), "scan", records, size)
		},
	}
	for finder, find := range finders {
		for kind, damage := range damages {
			t.Run(finder+"/"+kind, func(t *testing.T) {
				o := options(t).WithCheckPause(time.Hour)
				im.write(t, o.Dir)
				r := start(t, o)
				changeFile(t, filesOf(t, o.Dir, "*.sst")[0], damage)
				find(t, r)
				wantRecords(t, r, "scan", records, size)
				if err := r.Sound(); err != nil {
					t.Error(err)
				}
			})
		}
	}
}

// The index of a table and its Bloom filter lie behind the blocks. A wrong bit there hides no record either.
//
//test:norace reads a store many times
func TestDamagedIndexHidesNothing(t *testing.T) {
	t.Parallel()
	const records, size = 400, 100
	r := start(t, options(t).WithCheckPause(time.Hour))
	putRecords(t, r, 0, records, size)
	r.Reopen(t)
	table := filesOf(t, r.opt.Dir, "*.sst")[0]
	sound, err := os.ReadFile(table)
	if err != nil {
		t.Fatal(err)
	}
	random := rand.New(rand.NewPCG(1, 2))
	for at := len(sound) - 1500; at < len(sound); at += 1 + random.IntN(4) {
		changeFile(t, table, func(b []byte) { b[at] ^= 1 << random.IntN(8) })
		wantRecords(t, r, []string{"get", "get", "scan", "reverse scan"}[random.IntN(4)], records, size)
		changeFile(t, table, func(b []byte) { copy(b, sound) })
	}
	if r.Stats().Repaired == 0 {
		t.Error("no bit has hit the index")
	}
}

// The patrol repairs a table that nobody reads. It also gives the tables of an earlier release their parity files.
func TestPatrol(t *testing.T) {
	t.Parallel()
	r := start(t, options(t))
	putRecords(t, r, 0, 1000, 100)
	r.end(t)
	if err := os.Remove(filesOf(t, r.opt.Dir, "*.parity")[0]); err != nil {
		t.Fatal(err)
	}
	for _, damaged := range []bool{false, true} {
		hurry := make(chan struct{})
		r = start(t, r.opt.WithCheckPauseUntil(time.Hour, hurry))
		if damaged {
			changeFile(t, filesOf(t, r.opt.Dir, "*.sst")[0], func(b []byte) { clear(b[50_000:][:100]) })
		}
		close(hurry)
		if err := r.AwaitCheck(t.Context()); err != nil {
			t.Fatal(err)
		}
		if repaired := r.Stats().Repaired > 0; repaired != damaged {
			t.Errorf("repaired = %v, want %v", repaired, damaged)
		}
		r.end(t)
	}
}

// A busy store merges its tables without reading the old records. The merge repairs them first, and each table that is
// left has its parity file, and no other.
//
//test:norace fills a large store
func TestMergeRepairsItsTables(t *testing.T) {
	t.Parallel()
	need.Full(t)
	o := options(t).WithCheckPause(time.Hour)
	r := start(t, o)
	putRecords(t, r, 0, 1000, tableValueBytes)
	r.Reopen(t)
	first := filesOf(t, o.Dir, "*.sst")[0]
	changeFile(t, first, func(b []byte) { b[len(b)/10] ^= 4 })
	count := 1000
	for ; len(filesOf(t, o.Dir, filepath.Base(first))) > 0; count += 1000 {
		putRecords(t, r, count, count+1000, tableValueBytes)
		r.AwaitFlush()
		if err := r.AwaitCalm(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
	wantRecords(t, r, "scan", count, tableValueBytes)
	r.end(t)
	tables, parities := strings.Join(filesOf(t, o.Dir, "*.sst"), " "), strings.Join(filesOf(t, o.Dir, "*.parity"), " ")
	if strings.ReplaceAll(tables, ".sst", ".parity") != parities {
		t.Errorf("tables %s have the parity files %s", tables, parities)
	}
}

// The collector gives up a value whose key it does not find, so it must not read a damaged table.
func TestCollectorRepairsTables(t *testing.T) {
	t.Parallel()
	const records, size = 1000, 1000
	r := start(t, options(t).WithCheckPause(time.Hour))
	for range 3 {
		putRecords(t, r, 0, records, size)
		r.Reopen(t)
	}
	changeFile(t, filesOf(t, r.opt.Dir, "*.sst")[0], func(b []byte) { clear(b[5000:][:100]) })
	r.Collect(t.Context())
	if st := r.Stats(); st.Collected == 0 || st.Repaired != 1 {
		t.Fatalf("%d files are collected and %d tables repaired, want some and 1", st.Collected, st.Repaired)
	}
	wantRecords(t, r, "get", records, size)
}

// Badger reads its manifest only at a start. A wrong bit in one of its records does not keep the store from opening.
//
//test:norace opens a store many times
func TestWrongBitOfManifestIsCorrected(t *testing.T) {
	t.Parallel()
	r := start(t, options(t))
	putRecords(t, r, 0, 100, 100)
	r.end(t)
	im := readImage(t, r.opt.Dir)
	const head = 8
	for at := head; at < len(im["db/MANIFEST"].content); at += 3 {
		o := options(t)
		im.write(t, o.Dir)
		changeFile(t, filepath.Join(o.Dir, "db", "MANIFEST"), func(b []byte) { b[at] ^= 1 << (at % 8) })
		r := start(t, o)
		wantRecords(t, r, "scan", 100, 100)
		if repaired := r.Stats().Repaired; repaired != 1 {
			t.Errorf("byte %d: %d repairs, want 1", at, repaired)
		}
		r.end(t)
	}
}
