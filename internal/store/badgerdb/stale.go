package badgerdb

import (
	"bytes"
	"encoding/binary"
	"errors"
	"hash/crc32"
	"os"
	"path/filepath"
	"slices"

	badger "github.com/dgraph-io/badger/v4"
)

// A version of a key is stale if it is a tombstone, or if the key has a later version. Badger keeps a tombstone for as
// long as it has an earlier version, so the tables themselves say where deleted bytes remain.

// rangeVersions bounds a [Range]. A prefix with more versions is divided.
const rangeVersions = 32 << 10

// Range describes the keys with a prefix.
type Range struct {
	Prefix    []byte
	Versions  int
	LiveBytes int64
	stale     bool
	isKey     bool // the prefix is itself a key, so longer prefixes cannot cover the range
}

func (r Range) tooLarge(liveBytes int64) bool {
	return !r.isKey && (r.Versions > rangeVersions || r.LiveBytes > liveBytes)
}

// versions calls visit for the versions that o selects, from a key on, until visit returns false. If the tables cannot be
// verified, it ends early and fails the store, so that nothing is written on the strength of what it has missed.
func (db *DB) versions(o badger.IteratorOptions, from []byte, visit func(*badger.Item) bool) {
	txn := db.NewTransaction(false)
	defer txn.Discard()
	o.AllVersions = true
	var last []byte // the key of the last visit
	var lastVersion uint64
	pass := func() (err error) {
		check := db.check.BeginScan(Scan{Start: from, Version: txn.ReadTs(), Since: o.SinceTs})
		defer func() { // Badger panics over some damage, also in a block that it only reads ahead
			cause := recover()
			if cause == nil {
				return
			}
			if err = check.Reach(nil); err == nil {
				panic(cause)
			}
		}()
		it := txn.NewIterator(o)
		defer it.Close()
		for it.Seek(from); it.Valid(); it.Next() {
			item := it.Item()
			if err := check.Reach(item.Key()); err != nil {
				return err
			}
			if bytes.Equal(item.Key(), last) && item.Version() >= lastVersion { // an earlier pass has visited it
				continue
			}
			last, lastVersion = item.KeyCopy(last), item.Version()
			if !visit(item) {
				return nil
			}
		}
		return check.Reach(After(o.Prefix))
	}
	err := pass()
	for ; errors.Is(err, ErrReadAgain); err = pass() {
		if last != nil {
			from = bytes.Clone(last)
		}
	}
	if err != nil {
		db.cfg.Fail(err)
	}
}

// After returns a key behind all keys with a prefix, or nil if there is none.
func After(prefix []byte) []byte {
	end := bytes.Clone(prefix)
	for i := len(end) - 1; i >= 0; i-- {
		if end[i] != 0xff {
			end[i]++
			return end[:i+1]
		}
	}
	return nil
}

// firstKey returns the first key with a prefix that is not before from, or nil. A deleted key counts too.
func (db *DB) firstKey(prefix, from []byte) (key []byte) {
	db.versions(badger.IteratorOptions{Prefix: prefix}, from, func(item *badger.Item) bool {
		key = item.KeyCopy(nil)
		return false
	})
	return key
}

// measure reads the keys with a prefix, but stops when the range is too large.
func (db *DB) measure(prefix []byte, liveBytes int64) Range {
	r := Range{Prefix: prefix}
	var last []byte
	db.versions(badger.IteratorOptions{Prefix: prefix}, prefix, func(item *badger.Item) bool {
		if item.IsDeletedOrExpired() || bytes.Equal(item.Key(), last) {
			r.stale = true
		} else {
			r.LiveBytes += item.EstimatedSize()
		}
		last = item.KeyCopy(last)
		r.Versions++
		r.isKey = r.isKey || len(last) == len(prefix)
		return !r.tooLarge(liveBytes)
	})
	return r
}

// StaleRanges calls found with small ranges that together cover all stale versions with a prefix. Each has at most
// so many live bytes, unless its prefix is a whole key.
func (db *DB) StaleRanges(prefix []byte, liveBytes int64, found func(Range) error) error {
	if r := db.measure(prefix, liveBytes); !r.tooLarge(liveBytes) {
		if r.stale {
			return found(r)
		}
		return nil
	}
	for next := 0; next <= 0xff; next++ {
		key := db.firstKey(prefix, append(slices.Clip(prefix), byte(next)))
		if key == nil {
			break
		}
		next = int(key[len(prefix)])
		if err := db.StaleRanges(key[:len(prefix)+1], liveBytes, found); err != nil {
			return err
		}
	}
	return nil
}

// Change is a key that was written or deleted.
type Change struct {
	Key     []byte
	Deleted bool
}

// changesAtOnce bounds a result of [DB.Changes]. An open iterator keeps replaced tables on the disk.
const changesAtOnce = 4096

// Changes lists some keys, from one on, that were changed after a version. next is nil at the end. It reads only the
// tables that have such a key.
func (db *DB) Changes(after uint64, from []byte) (changes []Change, next []byte) {
	var last []byte
	db.versions(badger.IteratorOptions{SinceTs: after}, from, func(item *badger.Item) bool {
		if bytes.Equal(item.Key(), last) {
			return true
		}
		if last = item.KeyCopy(nil); len(changes) == changesAtOnce {
			next = last
			return false
		}
		changes = append(changes, Change{Key: last, Deleted: item.IsDeletedOrExpired()})
		return true
	})
	return changes, next
}

// Version returns the version of the last transaction.
func (db *DB) Version() uint64 {
	txn := db.NewTransaction(false)
	defer txn.Discard()
	return txn.ReadTs()
}

// examinedFile holds [DB.Examined]. It lies among Badger's files, because a copy of the records has other versions.
const examinedFile = "EXAMINED"

// Examined returns the version up to which a compaction has dealt with all changes, or 0.
func (db *DB) Examined() uint64 { return db.examined.Load() }

// SetExamined stores what [DB.Examined] returns.
func (db *DB) SetExamined(version uint64) error {
	db.examined.Store(version)
	return writeHint(filepath.Join(db.cfg.path(), examinedFile), binary.BigEndian.AppendUint64(nil, version))
}

func (db *DB) loadExamined() error {
	hint := readHint(filepath.Join(db.cfg.path(), examinedFile))
	if len(hint) != 8 {
		return nil
	}
	if db.examined.Store(binary.BigEndian.Uint64(hint)); db.Examined() > db.Version() { // Badger has lost commits
		return db.SetExamined(0)
	}
	return nil
}

// writeHint writes a file that only saves work, with a checksum. It is not synced.
func writeHint(path string, content []byte) error {
	return os.WriteFile(path, binary.BigEndian.AppendUint32(content, crc32.Checksum(content, castagnoli)), 0o600)
}

// readHint returns nil if the file is missing, unreadable or damaged. The caller then does the work again.
func readHint(path string) []byte {
	content, err := readChecked(path)
	if err != nil {
		return nil
	}
	return content
}

// readChecked returns the content that [writeHint] has written.
func readChecked(path string) ([]byte, error) {
	b, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	end := len(b) - crc32.Size
	if end < 0 || crc32.Checksum(b[:end], castagnoli) != binary.BigEndian.Uint32(b[end:]) {
		return nil, errors.New("wrong checksum")
	}
	return b[:end], nil
}
