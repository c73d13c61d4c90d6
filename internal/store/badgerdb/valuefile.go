package badgerdb

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"math"
	"os"
	"slices"
)

// Badger's collector stops reading a value log file at the first unreadable entry, and deletes the file with the good
// values behind that entry. So an unreadable stretch is first overwritten with an entry that nothing points to.
//
// After a power cut such a stretch held nothing that was acknowledged. After real damage, the records whose values were
// there stay damaged until they are repaired, also when the file is gone.

// ErrValueFile says that a file of the value log cannot be collected.
var ErrValueFile = errors.New("a value log file cannot be collected")

// eachValue visits the readable entries of a value log file, and overwrites the rest. An entry is valid only during its
// visit. Nobody else may write to the file meanwhile.
func eachValue(path string, visit func(at int, e logEntry)) error {
	return mapped(path, func(b []byte) (err error) {
		err = plainHeader(b)
		for at := logHeaderBytes; at < len(b) && err == nil; {
			if e, ok := decodeEntry(b[at:]); ok && len(e.key) > versionBytes {
				visit(at, e)
				at += e.size
			} else {
				at, err = bridge(path, b, at)
			}
		}
		return err
	})
}

// bridge overwrites the unreadable stretch that begins at an offset, and returns where the next entry begins.
func bridge(path string, content []byte, at int) (next int, _ error) {
	end, err := endOfData(path, at)
	if err != nil || end == at {
		return len(content), err
	}
	size, _ := nextEntry(content[at:], end-at)
	if size == 0 {
		return len(content), overwrite(path, at, make([]byte, end-at))
	}
	entry := fillerEntry(size)
	if entry == nil {
		return 0, fmt.Errorf("%w: %s is damaged at %d", ErrValueFile, path, at)
	}
	return at + size, overwrite(path, at, entry)
}

// endOfData returns the offset from which on a file has only zeros, and at least from. It uses no map: on tmpfs that would
// fill the holes.
func endOfData(path string, from int) (end int, _ error) {
	for at := from; ; at += searchBytes {
		part, err := readPart(path, int64(at), searchBytes)
		if err != nil || len(part) == 0 {
			return max(end, from), err
		}
		if !allZero(part) {
			end = at + len(bytes.TrimRight(part, "\x00"))
		}
	}
}

// fillerEntry encodes an expired entry of exactly so many bytes, or returns nil if they are too few.
func fillerEntry(size int) []byte {
	for _, name := range []string{paddingKey, paddingKey + "-"} { // one size is skipped where a length takes another byte
		key := binary.BigEndian.AppendUint64([]byte(name), math.MaxUint64-1)
		rest := size - len(key) - crc32.Size
		for value := max(rest-entryHeaderMax, 0); value < rest; value++ {
			header := append(binary.AppendUvarint([]byte{0, 0, byte(len(key))}, uint64(value)), 1)
			if len(header)+value == rest {
				entry := slices.Concat(header, key, make([]byte, value))
				return binary.BigEndian.AppendUint32(entry, crc32.Checksum(entry, castagnoli))
			}
		}
	}
	return nil
}

func overwrite(path string, at int, b []byte) error {
	file, err := os.OpenFile(path, os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	_, err = file.WriteAt(b, int64(at))
	return errors.Join(err, file.Sync(), file.Close())
}

// keysOf lists the keys of a value log file that is not written any more, sorted and each once.
func keysOf(path string) (keys [][]byte, err error) {
	err = eachValue(path, func(_ int, e logEntry) { keys = append(keys, bytes.Clone(unversioned(e.key))) })
	slices.SortFunc(keys, bytes.Compare)
	return slices.CompactFunc(keys, bytes.Equal), err
}
