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
	file, err := os.OpenFile(filepath.Join(dir, discardFile), os.O_WRONLY, 0)
	if err == nil {
		_, err = file.Write(append(b, make([]byte, discardSlotBytes)...)) // an empty slot ends the list
		err = errors.Join(err, file.Close())
	}
	if err != nil {
		return fmt.Errorf("write value log statistics: %w", err)
	}
	return nil
}

// ValueFile is a file of the value log.
type ValueFile struct {
	ID   int
	path string
	size int64
	dead int64 // bytes that the collector need not move, about
}

// nextToCollect gives the file that Badger's collector would pick, or [badger.ErrNoRewrite].
func nextToCollect(dir string) (file ValueFile, err error) {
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
	if float64(dead) < collectRatio*float64(info.Size()) {
		return file, badger.ErrNoRewrite
	}
	if file.size = info.Size(); dead < smallMark {
		file.dead = min(int64(dead), file.size)
	}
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
