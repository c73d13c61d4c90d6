package store

import (
	"encoding/binary"
	"errors"
	"path/filepath"
	"testing"

	badger "github.com/dgraph-io/badger/v4"
	"github.com/dgraph-io/badger/v4/options"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store/kv"
	"github.com/causeway-sync/causeway/internal/store/migrate"
)

// A process can end after it has opened the store and before the node has acted on Foreign.
func TestForeignOutlastsARestart(t *testing.T) {
	t.Parallel()
	o := DefaultOptions(t.TempDir())
	use := func(foreign bool, write func(session.Tx) error) {
		t.Helper()
		s, err := Open(o)
		if err != nil {
			t.Fatal(err)
		}
		if s.Foreign() != foreign {
			t.Errorf("Foreign() = %v, want %v", s.Foreign(), foreign)
		}
		if err := errors.Join(s.Prepare(write), s.Close()); err != nil {
			t.Fatal(err)
		}
	}
	nothing := func(session.Tx) error { return nil }
	use(false, func(tx session.Tx) error { return tx.Put([]byte("k"), []byte("v")) })

	// The first release advances the number of the commit, and knows nothing of the journal.
	db, err := badger.Open(badger.DefaultOptions(filepath.Join(o.Dir, "db")).WithLogger(nil).
		WithCompression(options.None).WithMemTableSize(8 << 20).WithValueLogFileSize(1 << 20))
	if err != nil {
		t.Fatal(err)
	}
	err = db.Update(func(txn *badger.Txn) error {
		return txn.Set(commitKey, kv.AppendSealed(nil, commitKey, binary.BigEndian.AppendUint64(nil, 2)))
	})
	if err := errors.Join(err, db.Close()); err != nil {
		t.Fatal(err)
	}

	use(true, nothing)
	use(true, migrate.Started)
	use(false, nothing)
}
