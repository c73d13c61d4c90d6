package badgerdb

import (
	"context"
	"fmt"
	"reflect"
	"slices"
	"sync"
	"time"
	ptr "unsafe" // the package has a function of that name

	badger "github.com/dgraph-io/badger/v4"
	"github.com/dgraph-io/ristretto/v2/z"

	"github.com/causeway-sync/causeway/internal/run/lifecycle"
)

// compactors is how many goroutines compact tables; Badger wants at least two.
const compactors = 2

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
	runCompactor(levels.UnsafePointer(), 1, closer)
	return nil
}

// calmAfter is how long the compactors go on after the last write. It is longer than their random delay at a start.
const calmAfter = 3 * time.Second

// startCompactors sees to the compactors of a Badger that was opened without any. Each compactor polls twenty times a
// second. So they rest when no level is too full, and the next write wakes them. stop must be called before Badger is closed.
func (db *DB) startCompactors() (stop func()) {
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() {
		for ctx.Err() == nil {
			db.compactUntilCalm(ctx)
			select {
			case <-ctx.Done():
			case <-db.written:
			}
		}
	})
	return func() {
		cancel()
		running.Wait()
	}
}

// compactUntilCalm runs the compactors until nothing was written for calmAfter and no level is too full, or until ctx ends.
//
// Compactor 0 is left out. It alone merges level 0 into itself, after which Badger sorts that level by key instead of by age.
// A value that the collector has moved keeps its version, so the pointer into the deleted file could then win.
func (db *DB) compactUntilCalm(ctx context.Context) {
	levels := levelsOf(db.DB).UnsafePointer()
	closer := z.NewCloser(compactors)
	defer closer.SignalAndWait()
	for id := range compactors {
		go runCompactor(levels, 1+id, closer)
	}
	tooFull := func(l badger.LevelInfo) bool { return l.Score >= 1 }
	for lifecycle.Sleep(ctx, calmAfter) == nil {
		select {
		case <-db.written:
		default:
			if !slices.ContainsFunc(db.Levels(), tooFull) {
				return
			}
		}
	}
}

// withoutCompactors calls do while no compactor runs. It needs the end of [TableCheck.Await], and has one caller at a time.
func (db *DB) withoutCompactors(do func() error) error {
	if err := db.Ready(); err != nil { // a compactor that waits for room would not stop
		return err
	}
	db.check.stopCompactors()
	defer func() { db.check.stopCompactors = db.startCompactors() }()
	return do()
}
