package badgerdb

import (
	"encoding/binary"
	"errors"
	"hash/crc32"
	"os"

	"github.com/causeway-sync/causeway/internal/store/bitflip"
)

// The manifest has a head, and then records: the length of the content, its checksum, and the content.
const manifestHeadBytes, recordHeadBytes = 8, 8

// correctManifest corrects the records of the manifest that have one wrong bit. Badger reads the manifest only at a start,
// and cannot open without it. Other damage is left for readManifest to judge.
func (db *DB) correctManifest(path string) error {
	b, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	for at := manifestHeadBytes; at+recordHeadBytes <= len(b); at += recordHeadBytes + int(binary.BigEndian.Uint32(b[at:])) {
		if recordHolds(b[at:]) {
			continue
		}
		if !correctRecord(b[at:], at == manifestHeadBytes) {
			return nil
		}
		if err := overwrite(path, at, b[at:][:recordHeadBytes+binary.BigEndian.Uint32(b[at:])]); err != nil {
			return err
		}
		db.noteRepair(path, errors.New("a record has a wrong bit"))
	}
	return nil
}

// splitRecord returns the content and the checksum of the record at the start of b. ok is false if b is too short for it.
func splitRecord(b []byte) (content []byte, sum uint32, ok bool) {
	size := uint64(binary.BigEndian.Uint32(b))
	if size > uint64(len(b)-recordHeadBytes) {
		return nil, 0, false
	}
	return b[recordHeadBytes:][:size], binary.BigEndian.Uint32(b[4:]), true
}

func recordHolds(b []byte) bool {
	content, sum, ok := splitRecord(b)
	return ok && crc32.Checksum(content, castagnoli) == sum
}

// correctRecord flips the one bit that makes the record at the start of b hold, and reports whether there is such a bit.
// Only the first record can be empty. Behind it, the zeros that a power cut has left would pass for an empty record.
func correctRecord(b []byte, first bool) bool {
	for bit := range 8 * recordHeadBytes {
		b[bit/8] ^= 1 << (bit % 8)
		if recordHolds(b) && (first || binary.BigEndian.Uint32(b) > 0) {
			return true
		}
		b[bit/8] ^= 1 << (bit % 8)
	}
	content, sum, ok := splitRecord(b)
	return ok && bitflip.Correct(content, sum)
}
