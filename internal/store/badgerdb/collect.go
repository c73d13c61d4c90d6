package badgerdb

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math"
	"runtime/debug"

	badger "github.com/dgraph-io/badger/v4"

	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/store/disk"
)

// collectRatio is the share of a value log file that must be dead before the
// rest is moved out of it.
const collectRatio = 0.5

// Collected returns how many value log files were rewritten.
func (db *DB) Collected() uint64 { return db.collected.Load() }

// HasSmallFiles reports whether the start has found small files for [DB.CollectAll] to merge.
func (db *DB) HasSmallFiles() bool { return db.hasSmallFiles }

// CollectAll has every file rewritten that is worth it. rewrite is [DB.Rewrite], or a test's wrapper of it.
func (db *DB) CollectAll(ctx context.Context, rewrite func(ValueFile) error) {
	before := db.collected.Load()
	var err error
	for misses := 0; err == nil && ctx.Err() == nil && db.cfg.Failure() == nil; {
		switch err = db.collectOnce(ctx, rewrite); {
		case err == nil:
			misses = 0
		case errors.Is(err, errOtherFile) && misses < missesMax:
			misses, err = misses+1, nil
		}
	}
	if err != nil && !errors.Is(err, badger.ErrNoRewrite) && !errors.Is(err, badger.ErrRejected) && ctx.Err() == nil {
		db.cfg.Log.Error("value log is not collected", slog.Any("error", err))
	}
	if db.collected.Load() > before {
		debug.FreeOSMemory() // moving values takes memory that is not needed soon again
	}
}

// collectOnce has one file rewritten. It returns [badger.ErrNoRewrite] if none is worth it.
func (db *DB) collectOnce(ctx context.Context, rewrite func(ValueFile) error) (err error) {
	defer func() {
		if cause := recover(); cause != nil {
			err = fmt.Errorf("badger panicked: %v", cause)
		}
	}()
	file, err := db.nextToCollect()
	if err != nil {
		return err
	}
	if err := db.keepingDeleted(ctx, file, rewrite); err != nil {
		return err
	}
	db.collected.Add(1)
	for disk.Exists(file.path) { // Badger deletes it when no iterator is open
		if err := lifecycle.Sleep(ctx, look); err != nil {
			return err
		}
	}
	return disk.RemoveIfThere(ownersPath(db.cfg.path(), file.ID))
}

// errOtherFile is the value with which [DB.checkRewrite] panics.
var errOtherFile = fmt.Errorf("badger picked another file: %w", badger.ErrRejected)

// missesMax is how often in a row the collector tries again after errOtherFile.
const missesMax = 3

// Rewrite has Badger move the values of a file to the end of the value log, and delete the file.
//
// Badger looks up the latest version without a lock here. An old one does no harm, but the race detector objects if a
// memtable is flushed at the same time.
func (db *DB) Rewrite(file ValueFile) error {
	db.written.Ring()
	moves := min(file.size-file.dead+db.room.step, file.size) // Badger counts what is dead, but not to the byte
	return db.room.collect(moves, func() (err error) {
		defer func() {
			if cause := recover(); cause == errOtherFile {
				err = errOtherFile
			} else if cause != nil {
				err = fmt.Errorf("badger panicked: %v", cause)
			}
		}()
		db.preparedFile = file.ID
		return db.RunValueLogGC(math.SmallestNonzeroFloat64) // nextToCollect has decided
	})
}

// checkRewrite is called by Badger's log, in the goroutine of [DB.Rewrite], before Badger reads a file. A compaction
// can have changed the statistics, so that Badger picks a file that was not prepared. Only a panic stops it.
func (db *DB) checkRewrite(id int) {
	if id != db.preparedFile {
		panic(errOtherFile)
	}
}
