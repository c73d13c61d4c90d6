package store

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store/badgerdb"
	"github.com/causeway-sync/causeway/internal/store/disk"
)

// VerifyRecords reads about so many bytes of records, from a key on, and returns the keys of the damaged ones. next is the
// key at which to go on, or nil behind the last record. It reads past all caches.
func (s *Store) VerifyRecords(from []byte, bytes int) (damaged [][]byte, next []byte, err error) {
	next = append([]byte{}, from...)
	err = s.view(func(r reader) error {
		c, err := r.cursor(nil, from, false)
		if err != nil {
			return err
		}
		defer c.close()
		for bytes > 0 {
			e, _, err := c.next()
			if e.Key == nil && err == nil {
				next = nil
			}
			if e.Key == nil {
				return err
			}
			next, bytes = append(slices.Clip(e.Key), 0), bytes-len(e.Key)-len(e.Value)-tableEntryBytes
			if err != nil { // the record may have been written again, or moved by the collector
				_, err = r.Get(e.Key)
			}
			if errors.Is(err, session.ErrCorrupt) {
				damaged = append(damaged, e.Key)
			} else if err != nil {
				return err
			}
		}
		return nil
	})
	if errors.Is(err, badgerdb.ErrReadAgain) {
		err = nil
	}
	return damaged, next, err
}

// VerifyRecord reads one record past all caches. It returns a [*session.CorruptError] if the record is damaged.
func (s *Store) VerifyRecord(key []byte) error {
	return s.view(func(r reader) error {
		_, err := r.Get(key)
		return err
	})
}

// RewriteCached writes a record again, if a transaction can read it. The cache can hold the sound value of a record that
// is damaged on the disk. A repair would then find nothing to do, and the damage would stay.
func (s *Store) RewriteCached(ctx context.Context, key []byte) error {
	return s.Update(ctx, Sync, func(tx session.Tx) error {
		value, err := tx.Get(key)
		if value == nil || err != nil {
			return err
		}
		return tx.Put(key, value)
	})
}

// RandomKey returns a key from anywhere in the store, or nil. The key need not have a record.
func (s *Store) RandomKey() []byte { return s.db().Check().RandomKey() }

// suspectRecordsFile says that damaged records were found, and that not all are known to be repaired.
const suspectRecordsFile = "verify-records"

// Suspect reports what [Store.SetSuspect] has stored, also before a restart.
func (s *Store) Suspect() bool { return disk.Exists(filepath.Join(s.opt.Dir, suspectRecordsFile)) }

// SetSuspect stores durably whether the store may have damaged records.
func (s *Store) SetSuspect(suspect bool) error {
	path := filepath.Join(s.opt.Dir, suspectRecordsFile)
	if !suspect {
		return disk.RemoveIfThere(path)
	}
	return errors.Join(os.WriteFile(path, nil, 0o600), disk.SyncDir(s.opt.Dir))
}
