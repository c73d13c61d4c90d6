package badgerdb

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"time"

	badger "github.com/dgraph-io/badger/v4"
)

// keepingDeleted calls rewrite, and keeps it from bringing deleted records back.
//
// Badger v4.9.6 moves every value that no compaction has dropped yet, also that of a deleted record. The moved value
// keeps its old version, but lies above its tombstone in the tree. If a compaction drops the tombstone before the two
// meet, the record is back. So such records are deleted again, twice:
//   - before the rewrite, since their old tombstones can be dropped at any moment;
//   - after it, which puts a tombstone above each moved value, also of records that were deleted meanwhile.
//
// HAZARD: if the process ends after the rewrite has begun and before the second round is written, a record can still
// come back. For that its tombstone must have gone to Badger during this call, and into an earlier memtable of
// Badger's than the moved value.
func (db *DB) keepingDeleted(ctx context.Context, file ValueFile, rewrite func(ValueFile) error) error {
	pin := db.NewTransaction(false) // compactions keep the tombstones that are newer than this
	defer pin.Discard()
	keys, err := keysOf(file.path)
	if err != nil {
		return fmt.Errorf("read %s: %w", file.path, err)
	}
	if keys, err = db.deleteAgain(ctx, keys); err != nil {
		return err
	}
	failed := rewrite(file) // it may have moved values even so
	for {
		_, err := db.deleteAgain(context.WithoutCancel(ctx), keys)
		if err == nil {
			return failed
		}
		db.cfg.Log.Warn("deleted records can come back until their tombstones are written", slog.Any("error", err))
		if ctx.Err() != nil || db.cfg.Failure() != nil {
			return errors.Join(failed, err)
		}
		select {
		case <-ctx.Done():
		case <-time.After(tombstoneRetry):
		}
	}
}

const (
	tombstoneBatch = 4096 // keys in one write
	tombstoneRetry = 5 * time.Second
)

// deleteAgain writes a new tombstone for each key whose latest version in Badger is one. It returns the keys of which
// Badger has any version.
func (db *DB) deleteAgain(ctx context.Context, keys [][]byte) (present [][]byte, err error) {
	for part := range slices.Chunk(keys, tombstoneBatch) {
		if ctx.Err() != nil {
			return nil, context.Cause(ctx)
		}
		live, deleted, err := db.latestVersions(part)
		if err != nil {
			return nil, err
		}
		present = append(append(present, live...), deleted...)
		if err := db.cfg.DeleteAbsent(ctx, deleted); err != nil {
			return nil, fmt.Errorf("write tombstones: %w", err)
		}
	}
	return present, nil
}

// Shadowed looks at some keys from one on, and lists those with older versions below a tombstone. next is nil at the end.
// Badger panics over some damage, so the caller has to recover.
func (db *DB) Shadowed(from []byte) (keys [][]byte, next []byte) {
	var key []byte
	var count int
	var pending bool // the latest version of key is a tombstone, and key is not listed yet
	db.versions(badger.IteratorOptions{}, from, func(item *badger.Item) bool {
		switch {
		case bytes.Equal(item.Key(), key):
			if pending {
				keys, pending = append(keys, key), false
			}
		case count == tombstoneBatch:
			next = item.KeyCopy(nil)
		default:
			key, pending = item.KeyCopy(nil), item.IsDeletedOrExpired()
			count++
		}
		return next == nil
	})
	return keys, next
}

// latestVersions divides keys into those that are live in Badger and those that have a tombstone. It leaves out the rest.
//
// It also verifies what the collector will read of the tables. The collector gives up a value whose key it does not find.
func (db *DB) latestVersions(keys [][]byte) (live, deleted [][]byte, err error) {
	txn := db.NewTransaction(false)
	defer txn.Discard()
	it := txn.NewIterator(badger.IteratorOptions{AllVersions: true})
	defer it.Close()
	for _, key := range keys {
		if err := db.check.VerifyKey(key, txn.ReadTs()); err != nil {
			return nil, nil, err
		}
		it.Seek(key)
		switch {
		case !it.Valid() || !bytes.Equal(it.Item().Key(), key):
		case it.Item().IsDeletedOrExpired():
			deleted = append(deleted, key)
		default:
			live = append(live, key)
		}
	}
	return live, deleted, nil
}
