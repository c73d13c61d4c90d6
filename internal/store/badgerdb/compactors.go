package badgerdb

import (
	"reflect"
	ptr "unsafe" // the package has a function of that name

	badger "github.com/dgraph-io/badger/v4"
	"github.com/dgraph-io/ristretto/v2/z"
)

// compactors is how many goroutines compact tables; Badger wants at least two.
const compactors = 2

// runCompactor is the loop of one of Badger's compactors. Badger offers no way to start them later than it opens.
//
// HAZARD: the signature is a copy of that in Badger v4.9.6. Compare it when Badger is upgraded;
// TestCompactionsBeginAfterTheCheck runs it.
//
//go:linkname runCompactor github.com/dgraph-io/badger/v4.(*levelsController).runCompactor
func runCompactor(levels ptr.Pointer, id int, closer *z.Closer)

// startCompactors starts the compactors of a Badger that was opened without any. stop must be called before Badger is closed.
func startCompactors(db *badger.DB) (stop func()) {
	levels := reflect.ValueOf(db).Elem().FieldByName("lc").UnsafePointer()
	closer := z.NewCloser(compactors)
	for id := range compactors {
		go runCompactor(levels, firstCompactor()+id, closer)
	}
	return closer.SignalAndWait
}
