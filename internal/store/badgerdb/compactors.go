package badgerdb

import (
	"fmt"
	"reflect"
	ptr "unsafe" // the package has a function of that name

	badger "github.com/dgraph-io/badger/v4"
	"github.com/dgraph-io/ristretto/v2/z"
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

// startCompactors starts the compactors of a Badger that was opened without any. stop must be called before Badger is closed.
//
// Compactor 0 is left out. It alone merges level 0 into itself, after which Badger sorts that level by key instead of by age.
// A value that the collector has moved keeps its version, so the pointer into the deleted file could then win.
func startCompactors(db *badger.DB) (stop func()) {
	levels := levelsOf(db).UnsafePointer()
	closer := z.NewCloser(compactors)
	for id := range compactors {
		go runCompactor(levels, 1+id, closer)
	}
	return closer.SignalAndWait
}

// withoutCompactors calls do while no compactor runs. It needs the end of [TableCheck.Await], and has one caller at a time.
func (db *DB) withoutCompactors(do func() error) error {
	if err := db.Ready(); err != nil { // a compactor that waits for room would not stop
		return err
	}
	db.check.stopCompactors()
	defer func() { db.check.stopCompactors = startCompactors(db.DB) }()
	return do()
}
