package badgerdb

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"sync"
	"time"
	ptr "unsafe" // the package has a function of that name

	badger "github.com/dgraph-io/badger/v4"
	"github.com/dgraph-io/ristretto/v2/z"

	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/store/disk"
)

// compactorID is the number of the one compactor that merges tables. With a second one, nobody could tell which tables a
// merge reads; see merges.go.
//
// It is not 0. That compactor alone merges level 0 into itself, after which Badger sorts the level by key instead of by age.
// A value that the collector has moved keeps its version, so the pointer into the deleted file could then win.
const compactorID = 1

// runCompactor is the loop of one of Badger's compactors. Badger offers no way to start them later than it opens.
//
// HAZARD: the signature is a copy of Badger's, and the compiler does not check it. tryCompactor calls it in the trial.
//
//go:linkname runCompactor github.com/dgraph-io/badger/v4.(*levelsController).runCompactor
func runCompactor(levels ptr.Pointer, id int, closer *z.Closer)

func levelsOf(db *badger.DB) reflect.Value { return reflect.ValueOf(db).Elem().FieldByName("lc") }

// tryCompactor runs a compactor that is told to stop at once. It stays in this goroutine, so the trial catches a panic.
func tryCompactor(db *badger.DB) error {
	levels := levelsOf(db)
	if name := levels.Type().String(); name != "*badger.levelsController" {
		return fmt.Errorf("the compactors belong to a %s", name)
	}
	closer := z.NewCloser(1)
	closer.Signal()
	runCompactor(levels.UnsafePointer(), compactorID, closer)
	return nil
}

// Badger writes a table some time after the write that fills its memtable. So the levels are looked at after each write,
// with pauses that grow from levelsLook, until nothing was written for calmAfter.
const (
	levelsLook = 50 * time.Millisecond
	calmAfter  = time.Minute
)

// errCompactorStopped is the value with which [DB.gateMerge] panics.
var errCompactorStopped = errors.New("the compactor is stopped")

// startCompactor starts the compactor of a Badger that was opened without any. [DB.stopCompactor] must be called before
// Badger is closed.
//
// Badger's compactor polls twenty times a second, and begins a merge without notice. So it is started only when a merge is
// due, and after each merge Badger's log holds it up until the next one is due and prepared.
func (db *DB) startCompactor() {
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	db.awaitNextMerge = func() bool { return db.awaitMerge(ctx) }
	db.stopCompactor = func() {
		cancel()
		running.Wait()
	}
	running.Go(func() {
		defer func() {
			if cause := recover(); cause != nil && cause != errCompactorStopped {
				panic(cause)
			}
		}()
		db.gateMerge(compactorID)
		closer := z.NewCloser(1)
		defer context.AfterFunc(ctx, closer.Signal)()
		runCompactor(levelsOf(db.DB).UnsafePointer(), compactorID, closer)
	})
}

// gateMerge is called by Badger's log, in the goroutine that has finished a merge. It returns when the compactor may
// go on. Only a panic ends the compactor before it can begin another merge.
func (db *DB) gateMerge(compactor int) {
	if compactor == compactorID && !db.awaitNextMerge() {
		panic(errCompactorStopped)
	}
}

// awaitMerge waits until a level is too full, and prepares the merge. Meanwhile it has the check follow new tables.
// It returns false if ctx has ended, or if a table is damaged beyond repair.
func (db *DB) awaitMerge(ctx context.Context) bool {
	for lastWrite := time.Now(); ctx.Err() == nil; {
		levels := db.Levels()
		err := db.check.follow(levels)
		due := len(db.levelsToMerge(levels)) > 0
		if err == nil && due {
			err = db.check.prepareMerge(mergeState{})
		}
		if err == nil && due {
			return true
		}
		if err != nil && !disk.Passing(err) { // the store has failed, and said why
			return false
		}
		var look <-chan time.Time
		if quiet := time.Since(lastWrite); quiet < calmAfter || due {
			look = time.After(max(min(quiet, calmAfter)/4, levelsLook))
		}
		select {
		case <-ctx.Done():
		case <-look:
		case <-db.written:
			lastWrite = time.Now()
			if lifecycle.Sleep(ctx, levelsLook) != nil {
				return false
			}
		}
	}
	return false
}

// withoutCompactor calls do while the compactor does not run. It has one caller at a time.
func (db *DB) withoutCompactor(do func() error) error {
	if err := db.Ready(); err != nil { // a compactor that waits for room would not stop
		return err
	}
	db.stopCompactor()
	defer db.startCompactor()
	return do()
}
