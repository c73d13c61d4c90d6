package badgerdb

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"math"
	"os"
	"runtime/debug"

	"github.com/dgraph-io/badger/v4/pb"
	"github.com/dgraph-io/badger/v4/y"
	"golang.org/x/sys/unix"
	"google.golang.org/protobuf/proto"

	"github.com/causeway-sync/causeway/internal/store/disk"
)

// The formats of Badger v4 files, as far as probe and the collector read them.
const (
	logHeaderBytes   = 20 // of write-ahead and value log files: key id, initial vector
	entryHeaderMax   = 22
	entryKeyMax      = 1 << 16
	versionBytes     = 8 // at the end of an entry's key
	bitValuePointer  = 1 << 1
	pointerBytes     = 12 // file, length and offset of an entry in the value log, in the machine's byte order
	bitTxn           = 1 << 6
	bitFinTxn        = 1 << 7
	discardFile      = "DISCARD"
	discardSlotBytes = 16
	registryText     = "Hello Badger" // behind an initial vector of 16 bytes
	registryBytes    = 28
)

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// searchBytes is how far behind a damaged entry a good one is looked for; it
// is more than the biggest entry.
const searchBytes = 1 << 20

// logEnd is how a log file ends.
type logEnd struct {
	offset      int     // of the first byte that is not a good entry
	first, last uint64  // versions of the first and last whole transactions, or 0
	later       uint64  // version of a good entry behind a damaged one, or 0
	value       valueAt // the last entry of the value log to which a whole transaction points, or zero
}

// valueAt is where an entry of the value log begins.
type valueAt struct{ file, offset int }

func (v valueAt) orLater(w valueAt) valueAt {
	if w.file > v.file || w.file == v.file && w.offset > v.offset {
		return w
	}
	return v
}

// walkFile reads a write-ahead or value log file the way Badger replays it. It begins at the offset from if a good
// entry lies there, and otherwise at the first entry.
func walkFile(path string, from int) (end logEnd, err error) {
	err = mapped(path, func(b []byte) error {
		if err := plainHeader(b); err != nil || len(b) == 0 {
			return err
		}
		if from < logHeaderBytes || from >= len(b) {
			from = logHeaderBytes
		} else if _, ok := decodeEntry(b[from:]); !ok {
			from = logHeaderBytes
		}
		end = walkLog(b, from)
		return nil
	})
	return end, err
}

func walkLog(b []byte, at int) logEnd {
	end := logEnd{offset: at}
	var open uint64 // version of the transaction that is being read
	var value valueAt
	for {
		e, ok := decodeEntry(b[at:])
		if !ok || len(e.key) == 0 {
			break
		}
		next := at + e.size
		switch {
		case e.meta&bitTxn != 0 && (open == 0 || open == e.version()):
			open, value = e.version(), value.orLater(e.pointer())
		case e.meta&bitFinTxn != 0 && open != 0:
			if end.first == 0 {
				end.first = open
			}
			end.last, end.value, open = open, value, 0
			end.offset = next
		case e.meta&(bitTxn|bitFinTxn) == 0 && open == 0:
			end.offset = next
		default:
			return end // transactions are mixed up
		}
		at = next
	}
	if rest := b[at:]; !allZero(rest[:min(len(rest), entryHeaderMax)]) {
		_, e := nextEntry(rest, searchBytes)
		end.later = e.version()
	}
	return end
}

// nextEntry looks for a good entry within so many bytes behind the damaged one at the start of b. at is 0 if there is none.
func nextEntry(b []byte, within int) (at int, e logEntry) {
	for at := 1; at < min(len(b), within); at++ {
		if b[at] == 0 && allZero(b[at:min(len(b), at+entryHeaderMax)]) {
			continue
		}
		if e, ok := decodeEntry(b[at:]); ok && len(e.key) > versionBytes {
			return at, e
		}
	}
	return 0, logEntry{}
}

// logEntry is one entry of a log file.
type logEntry struct {
	meta  byte
	key   []byte // ends with the version
	value []byte
	size  int
}

// pointer returns where the value lies in the value log, or zero if the entry holds the value itself.
func (e logEntry) pointer() valueAt {
	if e.meta&bitValuePointer == 0 || len(e.value) != pointerBytes {
		return valueAt{}
	}
	return valueAt{file: int(binary.NativeEndian.Uint32(e.value)), offset: int(binary.NativeEndian.Uint32(e.value[8:]))}
}

// version is the complement of the last eight bytes of the key.
func (e logEntry) version() uint64 {
	if len(e.key) <= versionBytes {
		return 0
	}
	return math.MaxUint64 - binary.BigEndian.Uint64(e.key[len(e.key)-versionBytes:])
}

// versionMax bounds what is believed to be a version, before the costly sum.
const versionMax = 1 << 48

// decodeEntry reads the entry at the start of b; ok is false for anything whose
// checksum does not hold.
func decodeEntry(b []byte) (e logEntry, ok bool) {
	if len(b) < 2 {
		return e, false
	}
	e.meta = b[0]
	at := 2
	var fields [3]uint64 // length of key, length of value, time of expiry
	for i := range fields {
		n, size := binary.Uvarint(b[at:])
		if size <= 0 {
			return e, false
		}
		fields[i], at = n, at+size
	}
	keyBytes, valueBytes := fields[0], fields[1]
	if keyBytes > entryKeyMax || valueBytes > uint64(len(b)) || keyBytes+valueBytes+4 > uint64(len(b)-at) {
		return e, false
	}
	sumAt := at + int(keyBytes+valueBytes)
	e.key = b[at : at+int(keyBytes)]
	e.value = b[at+int(keyBytes) : sumAt]
	e.size = sumAt + crc32.Size
	if e.meta&bitFinTxn == 0 && e.version() > versionMax {
		return e, false
	}
	return e, crc32.Checksum(b[:sumAt], castagnoli) == binary.BigEndian.Uint32(b[sumAt:])
}

// tailed takes a part off the end of b whose length stands behind it.
func tailed(b []byte) (tail, head []byte, err error) {
	if len(b) < 4 {
		return nil, nil, errors.New("too short")
	}
	size := int64(binary.BigEndian.Uint32(b[len(b)-4:]))
	b = b[:len(b)-4]
	if size > int64(len(b)) {
		return nil, nil, fmt.Errorf("a length of %d is too big", size)
	}
	cut := len(b) - int(size)
	return b[cut:], b[:cut], nil
}

// sumHolds verifies data against an encoded checksum.
func sumHolds(data, raw []byte) error {
	const sumField = 2 << 3 // the usual encoding has only this field, and each read comes here: spare it Protobuf's decoder
	if len(raw) > 1 && raw[0] == sumField {
		if sum, size := binary.Uvarint(raw[1:]); size == len(raw)-1 && sum == uint64(crc32.Checksum(data, castagnoli)) {
			return nil
		}
	}
	var want pb.Checksum
	if err := proto.Unmarshal(raw, &want); err != nil {
		return fmt.Errorf("checksum is unreadable: %w", err)
	}
	if want.Algo != pb.Checksum_CRC32C {
		return fmt.Errorf("checksum is of the unknown kind %d", want.Algo)
	}
	return y.VerifyChecksum(data, &want)
}

// tornRecord tells whether b, the unread end of a manifest, can be one record
// that a crash tore: none of its beginnings has the record's checksum.
func tornRecord(b []byte) bool {
	const head = 8 // length, checksum
	if len(b) < head {
		return true
	}
	want := binary.BigEndian.Uint32(b[4:])
	sum := uint32(0)
	for _, c := range b[head:] {
		if sum = crc32.Update(sum, castagnoli, []byte{c}); sum == want {
			return false
		}
	}
	return true
}

// headerIsPlain checks the header of a log file. Badger then finds it in the cache; see verifyTableEnd.
func headerIsPlain(path string) error {
	header, err := readPart(path, 0, logHeaderBytes)
	if err != nil {
		return err
	}
	return plainHeader(header)
}

// readPart reads up to so many bytes of a file, and has the kernel read no more than their pages.
func readPart(path string, at int64, size int) ([]byte, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	disk.NoReadAhead(file)
	part := make([]byte, size)
	n, err := file.ReadAt(part, at)
	if errors.Is(err, io.EOF) {
		err = nil
	}
	return part[:n], errors.Join(err, file.Close())
}

// plainHeader checks the header of a log file. An empty file is one that a
// crash left behind; Badger starts it anew.
func plainHeader(b []byte) error {
	switch {
	case len(b) == 0:
		return nil
	case len(b) < logHeaderBytes:
		return fmt.Errorf("the file has %d bytes, want at least %d", len(b), logHeaderBytes)
	case binary.BigEndian.Uint64(b) != 0:
		return errors.New("the header names an encryption key")
	}
	return nil
}

func allZero(b []byte) bool { return bytes.Count(b, []byte{0}) == len(b) }

// mapped calls fn with the content of a file, mapped for reading. A disk that
// fails under it is an error.
func mapped(path string, fn func(b []byte) error) (err error) {
	file, err := os.Open(path)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, file.Close()) }()
	info, err := file.Stat()
	if err != nil {
		return err
	}
	if info.Size() == 0 {
		return fn(nil)
	}
	b, err := unix.Mmap(int(file.Fd()), 0, int(info.Size()), unix.PROT_READ, unix.MAP_SHARED)
	if err != nil {
		return fmt.Errorf("map %s: %w", path, err)
	}
	defer func() { err = errors.Join(err, unix.Munmap(b)) }()
	defer func() {
		if cause := recover(); cause != nil {
			err = disk.FaultIn(path, cause)
		}
	}()
	defer debug.SetPanicOnFault(debug.SetPanicOnFault(true))
	return fn(b)
}
