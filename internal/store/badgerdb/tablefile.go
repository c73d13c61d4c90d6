package badgerdb

import (
	"encoding/binary"
	"errors"
	"fmt"
	"os"

	"github.com/dgraph-io/badger/v4/fb"

	"github.com/causeway-sync/causeway/internal/store/disk"
)

// tableFile reads a table of Badger's with plain reads, which fetch from the disk only what is asked for.
//
// Layout: blocks, index, its length, its checksum, the length of that. A block ends with its checksum and the length
// of that.
type tableFile struct {
	file *os.File
	buf  []byte // for one block
}

// tableBlock is an entry of a table's index.
type tableBlock struct {
	at, size int64
}

// withTable calls fn with an open table.
func withTable(path string, fn func(*tableFile) error) error {
	file, err := os.Open(path)
	if err != nil {
		return err
	}
	return errors.Join(fn(&tableFile{file: file}), file.Close())
}

// tail reads the part that ends at an offset with its own length, and returns where the part begins.
func (t *tableFile) tail(end int64) (part []byte, from int64, err error) {
	var length [4]byte
	if end -= int64(len(length)); end < 0 {
		return nil, 0, errors.New("too short")
	}
	if _, err := t.file.ReadAt(length[:], end); err != nil {
		return nil, 0, err
	}
	size := int64(binary.BigEndian.Uint32(length[:]))
	if size > end {
		return nil, 0, fmt.Errorf("a length of %d is too big", size)
	}
	part = make([]byte, size)
	_, err = t.file.ReadAt(part, end-size)
	return part, end - size, err
}

// readIndex returns the verified index, where it begins, and the size of the file.
func (t *tableFile) readIndex() (raw []byte, at, size int64, err error) {
	info, err := t.file.Stat()
	if err != nil {
		return nil, 0, 0, err
	}
	sum, end, err := t.tail(info.Size())
	if err == nil {
		raw, at, err = t.tail(end)
	}
	if err != nil {
		return nil, 0, 0, fmt.Errorf("table footer: %w", err)
	}
	if len(raw) < 8 {
		return nil, 0, 0, errors.New("table footer: wrong length of the index")
	}
	if err := sumHolds(raw, sum); err != nil {
		return nil, 0, 0, fmt.Errorf("table index: %w", err)
	}
	return raw, at, info.Size(), nil
}

// index verifies the index. It returns the blocks, at least one, and the highest version in the table.
func (t *tableFile) index() (blocks []tableBlock, version uint64, err error) {
	raw, end, _, err := t.readIndex()
	if err != nil {
		return nil, 0, err
	}
	index := fb.GetRootAsTableIndex(raw, 0)
	blocks = make([]tableBlock, index.OffsetsLength())
	if len(blocks) == 0 {
		return nil, 0, errors.New("table index has no blocks")
	}
	var entry fb.BlockOffset
	for i := range blocks {
		if !index.Offsets(&entry, i) {
			return nil, 0, fmt.Errorf("table index has no block %d", i)
		}
		blocks[i] = tableBlock{at: int64(entry.Offset()), size: int64(entry.Len())}
		if blocks[i].at+blocks[i].size > end {
			return nil, 0, fmt.Errorf("table block %d is cut off", i)
		}
	}
	return blocks, index.MaxVersion(), nil
}

// verify checks the checksum of a block.
func (t *tableFile) verify(b tableBlock) error {
	if int64(cap(t.buf)) < b.size {
		t.buf = make([]byte, b.size)
	}
	content := t.buf[:b.size]
	if _, err := t.file.ReadAt(content, b.at); err != nil {
		return fmt.Errorf("table block at %d: %w", b.at, err)
	}
	return verifyBlock(content, b.at)
}

// verifyBlock checks the checksum of the block that was read at an offset.
func verifyBlock(block []byte, at int64) error {
	sum, content, err := tailed(block)
	if err == nil {
		err = sumHolds(content, sum)
	}
	if err != nil {
		return fmt.Errorf("table block at %d: %w", at, err)
	}
	return nil
}

// unversioned takes the version off the end of a key of Badger's.
func unversioned(key []byte) []byte { return key[:max(len(key)-versionBytes, 0)] }

// verifyTable checks every checksum in a table file and returns the highest version in it. After each block it calls
// each, and ends with its error.
func verifyTable(path string, each func(bytes int64) error) (version uint64, err error) {
	err = withTable(path, func(t *tableFile) (err error) {
		var blocks []tableBlock
		if blocks, version, err = t.index(); err != nil {
			return err
		}
		for _, b := range blocks {
			if err := t.verify(b); err != nil {
				return err
			}
			if err := each(b.size); err != nil {
				return err
			}
		}
		return nil
	})
	return version, err
}

// atOnce is the argument of verifyTable that never pauses.
func atOnce(int64) error { return nil }

// verifyTableEnd checks what Badger reads when it opens a table: the index and the last block. It returns the highest
// version in the table. Badger then finds these pages in the cache; a fault in its map would read far around them.
func verifyTableEnd(path string) (version uint64, err error) {
	err = withTable(path, func(t *tableFile) (err error) {
		disk.NoReadAhead(t.file)
		var blocks []tableBlock
		if blocks, version, err = t.index(); err != nil {
			return err
		}
		return t.verify(blocks[len(blocks)-1])
	})
	return version, err
}
