package badgerdb

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"path/filepath"
	"sync/atomic"

	badger "github.com/dgraph-io/badger/v4"
	"github.com/dgraph-io/ristretto/v2/z"

	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/store/disk"
)

// Config says where the database is, and how it reaches the store that owns it.
type Config struct {
	// Dir is the store's directory. Badger's files are in its subdirectory db.
	Dir string
	// Large chooses the big write buffers of a core node. It must be false if [Narrow] is true.
	Large bool
	Log   *slog.Logger
	// Collect says that the store means to call [DB.CollectAll].
	Collect bool
	// Pause replaces the pauses of the patrol of tables, in tests. It may be nil.
	Pause func(context.Context) error

	// Fail must stop the store's writes for good. After a failed sync it is called before Badger answers the commit.
	Fail func(cause error)
	// Failure returns why the store has stopped writing, or nil.
	Failure func() error
	// DeleteAbsent writes, in order with the store's other commits, a tombstone for each of the keys that has no value.
	DeleteAbsent func(ctx context.Context, keys [][]byte) error

	generation string // empty for the directory db
}

// path returns the directory of Badger's files.
func (c Config) path() string { return filepath.Join(c.Dir, cmp.Or(c.generation, usualName)) }

// DB is an open Badger with the workarounds in place. Its user calls [DB.MakeRoom] before each transaction that writes,
// and passes reads through [DB.Check].
type DB struct {
	*badger.DB
	cfg     Config
	room    *room
	check   *TableCheck    // nil during a fill
	written lifecycle.Bell // wakes the compactor; rung before anything that can add a table

	// Set by [DB.startCompactor].
	awaitNextMerge func() bool
	stopCompactor  func()

	repaired  atomic.Uint64
	diskBytes uint64 // the size of the file system
	examined  atomic.Uint64

	collected     atomic.Uint64
	hasSmallFiles bool // that are marked for the collector
	preparedFile  int  // number of the value log file that Badger may rewrite; owned by the collector
}

// Open checks the build and the files, and then opens Badger. It returns the error of [CheckBuild],
// or a [*disk.DamageError] for a damaged file. The caller must have locked the directory.
func Open(cfg Config) (_ *DB, err error) {
	if err := CheckBuild(cfg.Dir); err != nil {
		return nil, err
	}
	db := &DB{cfg: cfg, written: lifecycle.NewBell()}
	if db.room, err = newRoom(cfg.path(), cfg.Log); err != nil {
		return nil, fmt.Errorf("examine store files: %w", err)
	}
	if err := db.open(); err != nil {
		return nil, errors.Join(err, db.Release())
	}
	return db, nil
}

func (db *DB) open() error {
	if err := db.room.watch(); err != nil { // before any file is mapped: watch changes how
		return err
	}
	suspect := filepath.Join(db.cfg.Dir, suspectFile)
	large, err := db.probe(disk.Exists(suspect))
	if err != nil {
		return err
	}
	if err := disk.RemoveIfThere(suspect); err != nil {
		return err
	}
	if db.hasSmallFiles, err = prepareDiscards(db.cfg.path(), db.cfg.Collect); err != nil { // the next start tries again
		db.cfg.Log.Warn("some value log files cannot be collected", slog.Any("error", err))
	}
	if db.diskBytes, err = disk.TotalBytes(db.cfg.Dir); err != nil {
		return err
	}
	return db.start(large)
}

// filesToOpen are those that Badger makes when it is opened.
const filesToOpen = 6

// start opens Badger over files that were probed.
func (db *DB) start(large bool) (err error) {
	if err := canMake(db.cfg.path(), filesToOpen); err != nil {
		return err // Badger would wait for itself over it
	}
	if err := db.room.tryMap(z.Mmap); err != nil {
		return err
	}
	o := db.options()
	if Narrow {
		o = narrowOptions(o)
	}
	o.CompactL0OnClose = !large // or a stop would take long
	db.room.size(o)
	release := spaceHeap(o.MemTableSize)
	defer release()
	if db.DB, err = openBadger(o); err != nil {
		return err
	}
	db.room.opened()
	if err := db.checkTables(); err != nil {
		return err // Badger stays open, because it may hold a lock; see tableInfos
	}
	db.startCompactor()
	if err := db.loadExamined(); err != nil {
		return errors.Join(err, db.Close())
	}
	return nil
}

// MakeRoom allocates the blocks for a transaction that puts so many bytes into the value log. An error wraps
// [disk.ErrReserve] or [disk.ErrShort]: nothing was written, and a later call may succeed.
// It also wakes the compactor.
func (db *DB) MakeRoom(bytes int) error {
	db.written.Ring()
	return db.room.prepare(bytes)
}

// Ready returns such an error while Badger waits for room on the disk.
func (db *DB) Ready() error { return db.room.ready() }

// Check returns the check of the tables.
func (db *DB) Check() *TableCheck { return db.check }

// Repaired returns how often a damaged file was repaired in place.
func (db *DB) Repaired() uint64 { return db.repaired.Load() }

func (db *DB) noteRepair(path string, damage error) {
	db.repaired.Add(1)
	db.cfg.Log.Warn("store file repaired", slog.String("file", path), slog.Any("damage", damage))
}

// BeginFill must be called before Badger's stream writer is used. That writer stops only Badger's own compactors, and
// deletes all tables.
func (db *DB) BeginFill() error {
	db.stopCompactor()
	db.check.endPatrol()
	err := db.check.release()
	db.check = nil
	return errors.Join(err, removeStrayParity(db.cfg.path(), func(uint64) bool { return false }))
}

// EndFill starts again what [DB.BeginFill] has stopped.
func (db *DB) EndFill() error {
	if err := db.checkTables(); err != nil {
		return err
	}
	db.startCompactor()
	return nil
}

// Close closes Badger. It can wait without end: for room on a full disk, or in a merge that has met damage.
// [DB.Release] follows it.
func (db *DB) Close() error {
	db.stopCompactor()
	db.check.endPatrol()
	if db.Opts().CompactL0OnClose {
		if err := db.check.prepareMerge(mergeState{forced: true}); err != nil { // confirmMerge then decides
			db.cfg.Log.Warn("tables are not verified before their last merge", slog.Any("error", err))
		}
	}
	if err := errors.Join(closeBadger(db.DB), db.check.release()); err != nil {
		return err
	}
	if err := db.check.protectClosed(); err != nil {
		db.cfg.Log.Warn("parity files are left to the next start", slog.Any("error", err))
	}
	return nil
}

// Release stops watching the directory, and removes the file that was made ahead for Badger.
func (db *DB) Release() error { return db.room.close() }
