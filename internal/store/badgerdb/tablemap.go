package badgerdb

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"os"
	"slices"
	"sort"

	"github.com/dgraph-io/badger/v4/fb"
	"github.com/dgraph-io/badger/v4/y"
	"golang.org/x/sys/unix"
)

// tableMap verifies the bytes of a table on which one lookup of Badger's depends: a part of the Bloom filter, the entries
// of the index that a binary search visits, and a block.
//
// Badger has one checksum for the whole index, which is too long to verify for each lookup. So tableMap keeps a checksum
// for each part, which takes about 0.1 % of the table's size in memory.
//
// Its methods panic over some damage, and if the file was deleted. The caller has to recover.
type tableMap struct {
	// A 32-bit process needs its addresses for Badger's own maps. It maps only the index, and reads blocks from the file.
	content []byte   // the whole file, or its end if file is set
	file    *os.File // nil unless [Narrow]

	index     *fb.TableIndex
	entrySums []uint32 // by block

	filter     []byte // without its last byte, which is the number of probes
	probes     byte
	filterSums []uint32 // for each filterPartBytes
}

const filterPartBytes = 256

var errIndex = errors.New("table index has changed on the disk")

// mapTable maps a table, and verifies its index.
func mapTable(path string) (*tableMap, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	raw, at, size, err := (&tableFile{file: file}).readIndex()
	if err != nil {
		return nil, errors.Join(err, file.Close())
	}
	m, from := &tableMap{index: fb.GetRootAsTableIndex(raw, 0)}, int64(0)
	if Narrow {
		m.file, from = file, at-at%int64(os.Getpagesize())
	}
	m.content, err = unix.Mmap(int(file.Fd()), from, int(size-from), unix.PROT_READ, unix.MAP_SHARED)
	if err != nil {
		return nil, errors.Join(fmt.Errorf("map table: %w", err), file.Close())
	}
	m.noteSums()
	mappedIndex := m.content[at-from:][:len(raw)]
	m.index.Init(mappedIndex, m.index.Table().Pos)
	if len(m.filter) > 0 { // it is a part of raw, so the capacities tell where it lies
		m.filter = mappedIndex[cap(raw)-cap(m.filter):][:len(m.filter)]
	}
	if Narrow {
		return m, nil
	}
	if err := file.Close(); err != nil {
		return nil, errors.Join(err, m.close())
	}
	return m, nil
}

// noteSums computes the checksums of the parts of a verified index.
func (m *tableMap) noteSums() {
	m.entrySums = make([]uint32, m.index.OffsetsLength())
	for i := range m.entrySums {
		_, m.entrySums[i] = m.readEntry(i)
	}
	if filter := m.index.BloomFilterBytes(); len(filter) > 0 {
		m.filter, m.probes = filter[:len(filter)-1], filter[len(filter)-1]
	}
	for part := range slices.Chunk(m.filter, filterPartBytes) {
		m.filterSums = append(m.filterSums, crc32.Checksum(part, castagnoli))
	}
}

func (m *tableMap) close() error {
	err := unix.Munmap(m.content)
	if m.file != nil {
		err = errors.Join(err, m.file.Close())
	}
	return err
}

func (m *tableMap) blockCount() int { return len(m.entrySums) }

// indexEntry says where a block lies, and with which key it begins.
type indexEntry struct {
	first    []byte // with its version; a part of the map
	at, size uint32
}

// readEntry decodes an entry of the index as Badger does, and computes a checksum of the result.
func (m *tableMap) readEntry(block int) (e indexEntry, sum uint32) {
	var offset fb.BlockOffset
	if !m.index.Offsets(&offset, block) {
		return e, 0
	}
	e = indexEntry{first: offset.KeyBytes(), at: offset.Offset(), size: offset.Len()}
	return e, crc32.Update(e.at*31+e.size, castagnoli, e.first)
}

// entry returns a verified entry of the index.
func (m *tableMap) entry(block int) (indexEntry, error) {
	e, sum := m.readEntry(block)
	if sum != m.entrySums[block] || e.first == nil {
		return e, errIndex
	}
	return e, nil
}

// seek returns the block in which Badger begins to look for a key with a version. It verifies the entries that Badger
// visits on the way.
func (m *tableMap) seek(versioned []byte) (block int, err error) {
	behind := sort.Search(m.blockCount(), func(i int) bool {
		e, damage := m.entry(i)
		if damage != nil {
			err = damage
			return true
		}
		return y.CompareKeys(e.first, versioned) > 0
	})
	return max(behind-1, 0), err
}

// verifyBlock checks the checksum of a block.
func (m *tableMap) verifyBlock(block int) error {
	e, err := m.entry(block)
	if err != nil {
		return err
	}
	if m.file != nil {
		return (&tableFile{file: m.file}).verify(tableBlock{at: int64(e.at), size: int64(e.size)})
	}
	return verifyBlock(m.content[e.at:][:e.size], int64(e.at))
}

// filterExcludes reports whether the Bloom filter rules out the key with a hash. One bit that is zero does so, and
// filterExcludes verifies that bit.
//
// Source: Filter.MayContain in Badger's package y.
func (m *tableMap) filterExcludes(hash uint32) (bool, error) {
	if len(m.filter) == 0 {
		return false, nil
	}
	shown := m.index.BloomFilterBytes()
	if len(shown) != len(m.filter)+1 || &shown[0] != &m.filter[0] || shown[len(m.filter)] != m.probes {
		return false, errIndex
	}
	step := hash>>17 | hash<<15
	for range m.probes {
		bit := hash % uint32(8*len(m.filter))
		if m.filter[bit/8]&(1<<(bit%8)) == 0 {
			part := int(bit / 8 / filterPartBytes)
			rest := m.filter[part*filterPartBytes:]
			if crc32.Checksum(rest[:min(len(rest), filterPartBytes)], castagnoli) != m.filterSums[part] {
				return false, errIndex
			}
			return true, nil
		}
		hash += step
	}
	return false, nil
}

// verifyKey verifies all that Badger reads in the table to find a key, at the given version or an earlier one.
func (m *tableMap) verifyKey(key []byte, hash uint32, version uint64) error {
	if excluded, err := m.filterExcludes(hash); excluded || err != nil {
		return err
	}
	var room [128]byte
	block, err := m.seek(appendVersioned(room[:0], key, version))
	for err == nil {
		if err := m.verifyBlock(block); err != nil || block+1 == m.blockCount() {
			return err
		}
		block++
		var next indexEntry
		next, err = m.entry(block)
		if err == nil && !bytes.Equal(unversioned(next.first), key) {
			return nil
		}
	}
	return err
}

// appendVersioned appends a key in the form that it has in a table.
func appendVersioned(b, key []byte, version uint64) []byte {
	return binary.BigEndian.AppendUint64(append(b, key...), ^version)
}
