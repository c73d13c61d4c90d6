package badgerdb

import (
	"encoding/binary"
	"errors"
	"fmt"
	"maps"
	"math"
	"os"
	"path/filepath"
	"slices"

	badger "github.com/dgraph-io/badger/v4"

	"github.com/causeway-sync/causeway/internal/store/disk"
)

// discards are Badger's statistics of the value log: the dead bytes of each file, by its number. The collector
// picks the file with the most.
type discards map[int]uint64

// readDiscards reads the statistics of the files that exist.
func readDiscards(dir string) (discards, error) {
	b, err := os.ReadFile(filepath.Join(dir, discardFile))
	if err != nil {
		return nil, fmt.Errorf("read value log statistics: %w", err)
	}
	d := discards{}
	for ; len(b) >= discardSlotBytes; b = b[discardSlotBytes:] {
		id := binary.BigEndian.Uint64(b)
		if id == 0 {
			break
		}
		if id <= math.MaxInt32 && disk.Exists(valuePath(dir, int(id))) {
			d[int(id)] = binary.BigEndian.Uint64(b[8:])
		}
	}
	return d, nil
}

// write replaces the statistics. Badger must be closed. They only guide the collector, so they are not synced.
func (d discards) write(dir string) error {
	var b []byte
	for _, id := range slices.Sorted(maps.Keys(d)) {
		b = binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(b, uint64(id)), d[id])
	}
	b = append(b, make([]byte, discardSlotBytes)...) // an empty slot ends the list
	file, err := os.OpenFile(filepath.Join(dir, discardFile), os.O_WRONLY|os.O_CREATE, 0o600)
	if err == nil {
		_, err = file.Write(b)
		err = errors.Join(err, file.Truncate(int64(max(2*len(b), discardBytes))), file.Close())
	}
	if err != nil {
		return fmt.Errorf("write value log statistics: %w", err)
	}
	return nil
}

// firstMark is added to the dead bytes of a file, so that the collector picks the file first.
const firstMark = 1 << 40

// prepareDiscards lists every file in the statistics, for [DB.mark]: a crash can leave dead values that Badger has not
// counted. With merge it also marks small files, and reports whether there are any. Badger must be closed.
func prepareDiscards(dir string, merge bool) (marked bool, err error) {
	ids, err := valueFiles(dir)
	if err != nil || len(ids) == 0 {
		return false, err
	}
	counted, err := readDiscards(dir)
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return false, err
	}
	stats := discards{}
	for _, id := range ids {
		stats[id] = counted[id]
	}
	if merge {
		if marked, err = markSmallFiles(dir, stats); err != nil {
			return false, err
		}
	}
	return marked, stats.write(dir)
}

// mark has the collector pick files first. No compactor may run. It adds no file to the statistics, because the open
// database would not notice that. A file with a dead value is listed already, unless Badger has dropped whole tables only.
func (db *DB) mark(ids []int) error {
	stats, err := badger.InitDiscardStats(db.Opts())
	if err != nil {
		return err
	}
	stats.Iterate(func(id, dead uint64) {
		if dead < firstMark && slices.Contains(ids, int(id)) {
			stats.Update(uint32(id), firstMark)
		}
	})
	return stats.Close(-1)
}

const largeFileBytes = 24 << 20

// ValueFile is a file of the value log.
type ValueFile struct {
	ID    int
	Large bool // writes must not wait while it is rewritten
	path  string
	size  int64
	dead  int64 // bytes that the collector need not move, about
}

// nextToCollect gives the file that Badger's collector would pick, or [badger.ErrNoRewrite].
func (db *DB) nextToCollect() (file ValueFile, err error) {
	dir, usual := db.cfg.path(), db.Opts().ValueLogFileSize
	stats, err := readDiscards(dir)
	if err != nil {
		return file, err
	}
	var dead uint64
	for _, id := range slices.Sorted(maps.Keys(stats)) {
		if stats[id] > dead {
			file, dead = ValueFile{ID: id, path: valuePath(dir, id)}, stats[id]
		}
	}
	ids, err := valueFiles(dir)
	if err != nil {
		return file, err
	}
	if dead == 0 || slices.Index(ids, file.ID) == len(ids)-1 { // the last one is still written
		return file, badger.ErrNoRewrite
	}
	info, err := os.Stat(file.path)
	if err != nil {
		return file, err
	}
	// A large file of an earlier release counts as one of the usual size. Otherwise it would hold up all of those.
	if float64(dead) < collectRatio*float64(min(info.Size(), usual)) {
		return file, badger.ErrNoRewrite
	}
	file.size, file.dead, file.Large = info.Size(), min(int64(dead%firstMark), info.Size()), info.Size() > largeFileBytes
	return file, nil
}

// valueFiles gives the numbers of the value log's files, rising.
func valueFiles(dir string) ([]int, error) {
	names, err := listed(dir)
	if err != nil {
		return nil, err
	}
	return numbered(dir, names, ".vlog")
}
