package badgerdb

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	badger "github.com/dgraph-io/badger/v4"

	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/store/disk"
)

// Bounds of a [Drop]. Reads wait while Badger rewrites the tables, and Badger compares each key in them with each prefix.
const (
	dropPrefixes   = 128
	dropVersions   = 2 * rangeVersions
	dropLiveBytes  = 2 << 20
	dropTableBytes = 12 << 20
)

// Drop collects ranges that are taken out of the tables together.
type Drop struct {
	Prefixes [][]byte

	db         *DB
	untouched  []badger.TableInfo // the tables that none of the prefixes lies in
	firstKeys  map[string]bool    // of all tables
	versions   int
	liveBytes  int64
	tableBytes int64
}

// NewDrop returns a drop without ranges.
func (db *DB) NewDrop() *Drop {
	d := &Drop{db: db, untouched: db.Tables(), firstKeys: map[string]bool{}}
	for _, t := range d.untouched {
		d.firstKeys[string(unversioned(t.Left))] = true
	}
	return d
}

// Add adds a range, and reports whether the drop is full.
func (d *Drop) Add(r Range) (full bool) {
	if d.Covers(r.Prefix) {
		return false
	}
	prefix := d.safe(r.Prefix)
	d.Prefixes = append(d.Prefixes, prefix)
	d.versions += r.Versions
	d.liveBytes += r.LiveBytes
	d.untouched = slices.DeleteFunc(d.untouched, func(t badger.TableInfo) bool {
		first, last := unversioned(t.Left), unversioned(t.Right)
		touched := t.Level > 0 && bytes.Compare(prefix, last) <= 0 && bytes.Compare(first[:min(len(first), len(prefix))], prefix) <= 0
		if touched {
			d.tableBytes += int64(t.UncompressedSize) // OnDiskSize also counts the value log
		}
		return touched
	})
	return len(d.Prefixes) >= dropPrefixes || d.versions >= dropVersions || d.liveBytes >= dropLiveBytes || d.tableBytes >= dropTableBytes
}

// Covers reports whether a key has one of the prefixes.
func (d *Drop) Covers(key []byte) bool {
	return slices.ContainsFunc(d.Prefixes, func(prefix []byte) bool { return bytes.HasPrefix(key, prefix) })
}

// safe shortens a prefix that begins with a whole key, where Badger would get that prefix wrong. Badger passes over a table
// whose first key begins the prefix, and it drops a key that the prefix continues with bytes 0xff.
func (d *Drop) safe(prefix []byte) []byte {
	for end := 1; end < len(prefix); end++ {
		key := prefix[:end]
		if d.firstKeys[string(key)] || prefix[end] == 0xff && bytes.Equal(d.db.firstKey(key, key), key) {
			return key
		}
	}
	return prefix
}

// Room returns about how much free space the drop needs. Badger writes its memtable as a table, rewrites the tables that
// have the prefixes, and then merges level 0 into the next level.
func (d *Drop) Room() uint64 {
	merged := d.db.Opts().MemTableSize
	for _, level := range d.db.Levels() {
		if level.Level == 0 || level.IsBaseLevel {
			merged += level.Size
		}
	}
	return uint64(d.db.Opts().MemTableSize + max(merged, d.tableBytes))
}

// ErrDropAgain says that a drop was not finished for a passing reason, and did no harm.
var ErrDropAgain = errors.New("the tables are in use")

// Do takes all versions of the keys out of the tables and the write-ahead files, also the live versions, and also for open
// transactions. Nobody else may write meanwhile. write is as for [DB.EndValueFile].
//
// An open iterator keeps write-ahead files on the disk, and a start after a crash replays them. That would bring back a
// value whose tombstone was dropped, or a placeholder. So Do waits for those files before and after, as long as patient agrees.
//
// HAZARD: after an error or a crash, each prefix can be a key with an empty value. The caller must overwrite or delete it.
func (d *Drop) Do(write func([]*badger.Entry) error, patient func() bool) error {
	var placeholders []*badger.Entry // Badger ignores a prefix that has no live key
	for _, prefix := range d.Prefixes {
		placeholders = append(placeholders, badger.NewEntry(prefix, nil))
	}
	if err := write(placeholders); err != nil { // a write can wait for the compactor
		return err
	}
	if err := d.db.awaitLogs(patient); err != nil {
		return err
	}
	if err := d.db.withoutCompactor(d.dropPrefixes); err != nil {
		return err
	}
	return d.db.awaitLogs(patient)
}

func (d *Drop) dropPrefixes() error {
	db, now := d.db, d.db.NewDrop()
	if slices.ContainsFunc(d.Prefixes, func(prefix []byte) bool { return !d.Covers(now.safe(prefix)) }) {
		return fmt.Errorf("%w: they have changed since the step was planned", ErrDropAgain)
	}
	if err := db.check.prepareMerge(mergeState{forced: true, prefixes: d.Prefixes}); err != nil {
		return err
	}
	if err := db.DropPrefix(d.Prefixes...); err != nil {
		db.cfg.Fail(err) // Badger may have no memtable now
		return err
	}
	if err := db.check.list(); err != nil {
		return err
	}
	if slices.ContainsFunc(d.Prefixes, func(prefix []byte) bool { return db.firstKey(prefix, prefix) != nil }) {
		return errors.New("the newest tables were not rewritten") // Badger only logs that
	}
	return nil
}

const (
	look         = 10 * time.Millisecond
	calmPatience = 3 * time.Second
)

// AwaitCalm gives the compactor some time to shrink the levels that a [Drop] rewrites as a whole.
func (db *DB) AwaitCalm(ctx context.Context) error {
	db.written.Ring()
	crowded := func(l badger.LevelInfo) bool { return (l.Level == 0 || l.IsBaseLevel) && l.Score >= 1 }
	for end := time.Now().Add(calmPatience); slices.ContainsFunc(db.Levels(), crowded) && time.Now().Before(end); {
		if err := lifecycle.Sleep(ctx, look); err != nil {
			return err
		}
	}
	return nil
}

// awaitLogs waits until all write-ahead files before the present one are durably deleted.
func (db *DB) awaitLogs(patient func() bool) error {
	dir := db.cfg.path()
	names, err := listed(dir)
	ids, failed := numbered(dir, names, ".mem")
	if err := errors.Join(err, failed); err != nil {
		return err
	}
	earlier := false
	for _, id := range slices.Backward(ids) {
		for ; earlier && disk.Exists(walPath(dir, id)); time.Sleep(look) {
			if !patient() {
				return fmt.Errorf("%w: a long read holds %s", ErrDropAgain, walPath(dir, id))
			}
		}
		if info, err := os.Stat(walPath(dir, id)); err != nil || info.Size() > 0 { // an empty one was made ahead
			earlier = true
		}
	}
	return disk.SyncDir(dir)
}

// AwaitDeletions waits until the tables and write-ahead files that Badger has replaced are durably deleted, with their
// parity files. Badger keeps such a file while an iterator is open on it.
func (db *DB) AwaitDeletions(ctx context.Context) error {
	dir, waiting := db.cfg.path(), map[string]bool{}
	if err := db.awaitLogs(func() bool { return ctx.Err() == nil && db.Ready() == nil }); err != nil {
		return cmp.Or(context.Cause(ctx), db.Ready(), err)
	}
	names, err := listed(dir)
	if err != nil {
		return err
	}
	for _, name := range names {
		if filepath.Ext(name) == ".sst" {
			waiting[filepath.Join(dir, name)] = true
		}
	}
	for path := range waiting {
		for waiting[path] && disk.Exists(path) {
			for _, t := range db.Tables() {
				delete(waiting, tablePath(dir, t.ID))
			}
			if err := errors.Join(db.Ready(), lifecycle.Sleep(ctx, look)); err != nil {
				return fmt.Errorf("wait for the deletion of %s: %w", path, err)
			}
		}
	}
	return errors.Join(db.check.removeReplacedParity(), disk.SyncDir(dir))
}
