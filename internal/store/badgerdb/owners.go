package badgerdb

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/cespare/xxhash/v2"
	badger "github.com/dgraph-io/badger/v4"

	"github.com/causeway-sync/causeway/internal/store/disk"
)

// Once the tables have dropped a version, Badger no longer knows which file of the value log has its value. So each
// finished file gets an index of whose values it holds. The index is a file beside it, with the file's size and the
// hashes of the owners. It is made when it is first needed, which also covers the files of earlier releases.
const ownersExt = ".owners"

func ownersPath(dir string, id int) string {
	return filepath.Join(dir, fmt.Sprintf("%06d%s", id, ownersExt))
}

// Owners is a set of owners of values, such as sessions.
type Owners map[uint64]bool

// Add adds owners.
func (o Owners) Add(names ...string) {
	for _, name := range names {
		o[xxhash.Sum64String(name)] = true
	}
}

func (o Owners) has(name string) bool { return o[xxhash.Sum64String(name)] }

// ValueSearch finds the files of the value log that still hold values of some owners, although no table points to them.
type ValueSearch struct {
	DB     *DB
	Wanted Owners
	// OwnersOf names the owners of a value as Badger has it.
	OwnersOf func(key, value []byte) []string
}

// ValueFiles returns the numbers of the value log's files, rising. Badger writes to the last one.
func (db *DB) ValueFiles() ([]int, error) { return valueFiles(db.cfg.path()) }

// InFinished searches a file to which Badger no longer writes.
func (s ValueSearch) InFinished(id int) (bool, error) {
	if named, err := s.named(id); !named {
		return false, err
	}
	return s.In(id)
}

// named reports whether the index of a finished file has one of the owners.
func (s ValueSearch) named(id int) (bool, error) {
	hashes, err := s.index(id)
	for hash := range slices.Chunk(hashes, 8) {
		if s.Wanted[binary.BigEndian.Uint64(hash)] {
			return true, nil
		}
	}
	return false, err
}

// In searches a file by reading it. Nobody may write to the file meanwhile.
func (s ValueSearch) In(id int) (found bool, err error) {
	err = eachValue(valuePath(s.DB.cfg.path(), id), func(_ int, e logEntry) { found = found || s.wants(e, s.ownersOf(e)) })
	return found, err
}

func (s ValueSearch) ownersOf(e logEntry) []string { return s.OwnersOf(unversioned(e.key), e.value) }

func (s ValueSearch) wants(e logEntry, owners []string) bool {
	return slices.ContainsFunc(owners, s.Wanted.has) && !s.DB.hasVersion(unversioned(e.key), e.version())
}

// hasVersion also sees a commit that has only reached the value log so far, because a new transaction waits for it.
func (db *DB) hasVersion(key []byte, version uint64) (has bool) {
	db.versions(badger.IteratorOptions{Prefix: key}, key, func(item *badger.Item) bool {
		same := bytes.Equal(item.Key(), key)
		has = same && item.Version() == version
		return same && !has
	})
	return has || db.cfg.Failure() != nil // the search may have ended early, and a value in use must not be overwritten
}

// index returns the hashes of a finished file's owners.
func (s ValueSearch) index(id int) ([]byte, error) {
	dir := s.DB.cfg.path()
	info, err := os.Stat(valuePath(dir, id))
	if err != nil {
		return nil, err
	}
	index := binary.BigEndian.AppendUint64(nil, uint64(info.Size()))
	if hashes, ok := bytes.CutPrefix(readHint(ownersPath(dir, id)), index); ok {
		return hashes, nil
	}
	owners := Owners{}
	if err := eachValue(valuePath(dir, id), func(_ int, e logEntry) { owners.Add(s.ownersOf(e)...) }); err != nil {
		return nil, err
	}
	return s.writeIndex(id, info.Size(), owners), nil
}

// writeIndex stores the index of a file of some size, and returns the hashes.
func (s ValueSearch) writeIndex(id int, size int64, owners Owners) []byte {
	dir, index := s.DB.cfg.path(), binary.BigEndian.AppendUint64(nil, uint64(size))
	for _, hash := range slices.Sorted(maps.Keys(owners)) {
		index = binary.BigEndian.AppendUint64(index, hash)
	}
	if err := writeHint(ownersPath(dir, id), index); err != nil { // a full disk must not stop the search that makes room
		s.DB.cfg.Log.Warn("the next compaction reads a value log file again", slog.Any("error", err))
	}
	return index[8:]
}

// removeStrayIndexes removes the indexes of files that are gone, and returns the names that are not those of an index.
func removeStrayIndexes(dir string, names []string) (others []string, err error) {
	for _, name := range names {
		if number, ok := strings.CutSuffix(name, ownersExt); !ok {
			others = append(others, name)
		} else if !disk.Exists(filepath.Join(dir, number+".vlog")) {
			err = errors.Join(err, disk.RemoveIfThere(filepath.Join(dir, name)))
		}
	}
	return others, err
}

// The record that fills a file of the value log. It has expired, so nobody reads it and the collector does not move it.
const (
	paddingKey   = "n/padding"
	paddingBytes = 512 << 10
)

// EndValueFile has Badger finish a file of the value log, because the collector takes no other files. Badger does so only
// when the file is full. write commits entries beside one that stays, so that the transaction's version is not lost.
func (db *DB) EndValueFile(id int, write func([]*badger.Entry) error) error {
	for padding := make([]byte, paddingBytes); !disk.Exists(valuePath(db.cfg.path(), id+1)); {
		if err := write([]*badger.Entry{{Key: []byte(paddingKey), Value: padding, ExpiresAt: 1}}); err != nil {
			return err
		}
	}
	return nil
}

// CollectFiles has the collector rewrite finished files, the emptiest first, and waits until they are durably deleted.
// rewrite is as for [DB.CollectAll], and pause is called after each file.
func (db *DB) CollectFiles(ctx context.Context, ids []int, rewrite func(ValueFile) error, pause func(context.Context) error) error {
	if len(ids) == 0 {
		return nil
	}
	if err := db.withoutCompactor(func() error { return db.mark(ids) }); err != nil {
		return err
	}
	for _, id := range ids {
		for path := valuePath(db.cfg.path(), id); disk.Exists(path); {
			if err := db.collectOnce(ctx, rewrite); errors.Is(err, badger.ErrNoRewrite) {
				return fmt.Errorf("%w: Badger's statistics lack %s", ErrValueFile, path)
			} else if err != nil && !errors.Is(err, errOtherFile) {
				return fmt.Errorf("collect %s: %w", path, err)
			}
			if err := pause(ctx); err != nil {
				return err
			}
		}
	}
	return disk.SyncDir(db.cfg.path())
}
