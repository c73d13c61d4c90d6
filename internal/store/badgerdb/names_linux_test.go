package badgerdb

import (
	"log/slog"
	"path/filepath"
	"sync"
	"testing"

	badger "github.com/dgraph-io/badger/v4"
)

// Each file that Badger makes is in the directory when that is synced.
func TestNamesOfNewFilesAreSynced(t *testing.T) {
	t.Parallel()
	db := &DB{cfg: Config{Dir: t.TempDir(), Log: slog.New(slog.DiscardHandler)}}
	var err error
	if db.room, err = newRoom(db.cfg.path(), db.cfg.Log); err != nil {
		t.Fatal(err)
	}
	var synced sync.Map
	db.room.sync = func(dir string) error {
		names, err := listed(dir)
		for _, name := range names {
			synced.Store(filepath.Ext(name), true)
		}
		return err
	}
	if err := db.room.watch(); err != nil {
		t.Fatal(err)
	}
	defer db.room.unwatch()
	if err := db.start(false); err != nil {
		t.Fatal(err)
	}
	if err := db.Update(func(txn *badger.Txn) error { return txn.Set([]byte("k"), []byte("v")) }); err != nil {
		t.Fatal(err)
	}
	if err := db.Close(); err != nil { // writes a table
		t.Fatal(err)
	}
	for _, ext := range []string{".mem", ".vlog", ".sst"} {
		if _, ok := synced.Load(ext); !ok {
			t.Errorf("the directory was not synced with a %s file in it", ext)
		}
	}
}
