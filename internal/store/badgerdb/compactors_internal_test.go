package badgerdb

import (
	"bytes"
	"fmt"
	"log/slog"
	"testing"
	"testing/synctest"
	"time"

	badger "github.com/dgraph-io/badger/v4"

	"github.com/causeway-sync/causeway/internal/run/lifecycle"
)

// The compactors rest when nothing is written. A burst after a quiet hour wakes them, and they work until no level is
// too full. Without them the burst would stall for ever.
func TestCompactorsRestAndWake(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := badger.DefaultOptions("").WithInMemory(true).WithNumCompactors(0).WithValueThreshold(1 << 10)
		db := &DB{written: lifecycle.NewBell()}
		o.Logger = &badgerLog{log: slog.New(slog.DiscardHandler), onMergeDone: db.gateMerge}
		o.MemTableSize, o.NumMemtables = 64<<10, 2
		o.NumLevelZeroTables, o.NumLevelZeroTablesStall = 2, 4
		o.Compression, o.BlockCacheSize = 0, 0
		inner, err := badger.Open(o)
		if err != nil {
			t.Fatal(err)
		}
		db.DB = inner
		db.startCompactor()
		written := 0
		write := func() {
			written++
			err := db.Update(func(txn *badger.Txn) error { return txn.Set(fmt.Append(nil, written), bytes.Repeat([]byte("x"), 500)) })
			if err != nil {
				t.Fatal(err)
			}
			synctest.Wait()
		}
		tables := func() int { return db.Levels()[0].NumTables }

		time.Sleep(time.Hour)
		for tables() < o.NumLevelZeroTables { // behind the back of the compactors
			write()
		}
		time.Sleep(time.Minute)
		if got := tables(); got != o.NumLevelZeroTables {
			t.Errorf("%d tables in level 0, want %d: the compactors do not rest", got, o.NumLevelZeroTables)
		}
		for range 2000 {
			db.written.Ring()
			write()
		}
		time.Sleep(time.Minute)
		if got := tables(); got >= o.NumLevelZeroTables {
			t.Errorf("%d tables in level 0 a minute after a burst, want less than %d", got, o.NumLevelZeroTables)
		}
		db.stopCompactor()
		if err := inner.Close(); err != nil {
			t.Error(err)
		}
	})
}
