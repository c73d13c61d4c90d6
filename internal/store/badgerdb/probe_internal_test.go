package badgerdb

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"math"
	"os"
	"path/filepath"
	"testing"

	"pgregory.net/rapid"

	"github.com/causeway-sync/causeway/internal/store/disk"
)

// logEntryBytes encodes an entry as Badger does.
func logEntryBytes(meta byte, key string, version uint64, value string) []byte {
	full := binary.BigEndian.AppendUint64([]byte(key), math.MaxUint64-version)
	if meta&bitFinTxn != 0 {
		value = fmt.Sprint(version)
	}
	b := []byte{meta, 0}
	b = binary.AppendUvarint(b, uint64(len(full)))
	b = binary.AppendUvarint(b, uint64(len(value)))
	b = binary.AppendUvarint(b, 0)
	b = append(append(b, full...), value...)
	return binary.BigEndian.AppendUint32(b, crc32.Checksum(b, castagnoli))
}

// writeAhead makes a write-ahead file with one transaction for each version.
func writeAhead(t *testing.T, dir string, id int, versions ...uint64) string {
	t.Helper()
	b := make([]byte, logHeaderBytes)
	for _, v := range versions {
		b = append(b, logEntryBytes(bitTxn, "k", v, "value")...)
		b = append(b, logEntryBytes(bitTxn, "l", v, "value")...)
		b = append(b, logEntryBytes(bitFinTxn, "!badger!txn", v, "")...)
	}
	path := filepath.Join(dir, fmt.Sprintf("%05d.mem", id))
	if err := os.WriteFile(path, append(b, make([]byte, 1000)...), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// A write-ahead file that lost its end while a later one has later commits
// would open with commits missing in the middle.
func TestGapBetweenWriteAheadFiles(t *testing.T) {
	t.Parallel()
	tests := []struct {
		name   string
		tables uint64
		first  []uint64
		second []uint64
		gap    bool
	}{
		{"in order", 4, []uint64{5, 6, 7}, []uint64{8, 9}, false},
		{"flushed and not yet deleted", 7, []uint64{5, 6, 7}, []uint64{8}, false},
		{"second is empty", 4, []uint64{5}, nil, false},
		{"first lost its end", 4, []uint64{5, 6}, []uint64{8, 9}, true},
		{"first lost everything", 4, nil, []uint64{8, 9}, true},
		{"a table is missing", 2, []uint64{5}, []uint64{6}, true},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			dir := t.TempDir()
			writeAhead(t, dir, 1, tt.first...)
			writeAhead(t, dir, 2, tt.second...)
			names, err := listed(dir)
			if err != nil {
				t.Fatal(err)
			}
			_, _, err = probeMemtables(dir, names, tt.tables)
			if _, gap := errors.AsType[*disk.DamageError](err); gap != tt.gap {
				t.Errorf("probeMemtables = %v, want damage %v", err, tt.gap)
			}
		})
	}
}

// A crash may tear the last record of a manifest; a damaged length is not that.
func TestTornRecord(t *testing.T) {
	t.Parallel()
	body := []byte("create table 1, create table 2")
	record := binary.BigEndian.AppendUint32(nil, uint32(len(body)))
	record = binary.BigEndian.AppendUint32(record, crc32.Checksum(body, castagnoli))
	record = append(record, body...)
	for cut := range len(record) {
		if !tornRecord(record[:cut]) {
			t.Errorf("a record cut to %d of %d does not count as torn", cut, len(record))
		}
	}
	damagedLength := bytes.Clone(record)
	damagedLength[3] ^= 0x40
	if tornRecord(append(damagedLength, "more records"...)) {
		t.Error("a record with a damaged length counts as torn")
	}
}

// Damage in the middle of a log is told from its end.
func TestWalkLog(t *testing.T) {
	t.Parallel()
	header := make([]byte, logHeaderBytes)
	var entries [][]byte
	for v := uint64(1); v <= 5; v++ {
		entries = append(entries, logEntryBytes(0, "key", v, "some value"))
	}
	whole := append(bytes.Clone(header), bytes.Join(entries, nil)...)
	rapid.Check(t, func(rt *rapid.T) {
		b := append(bytes.Clone(whole), make([]byte, rapid.IntRange(0, 100).Draw(rt, "zeros"))...)
		at := rapid.IntRange(logHeaderBytes, len(whole)-1).Draw(rt, "at")
		b[at] ^= 1 << rapid.IntRange(0, 7).Draw(rt, "bit")
		hit := (at - logHeaderBytes) / len(entries[0])
		end := walkLog(b, logHeaderBytes)
		if want := logHeaderBytes + hit*len(entries[0]); end.offset != want {
			rt.Fatalf("damage at %d: offset = %d, want %d", at, end.offset, want)
		}
		want := uint64(hit + 2)
		if hit == 4 {
			want = 0
		}
		if end.later != want {
			rt.Fatalf("damage at %d: later = %d, want %d", at, end.later, want)
		}
	})
	if end := walkLog(whole, logHeaderBytes); end.offset != len(whole) || end.later != 0 {
		t.Errorf("walkLog of a whole file = %+v", end)
	}
}

func FuzzWalkLog(f *testing.F) {
	f.Add(logEntryBytes(0, "key", 1, "value"))
	f.Add(append(logEntryBytes(bitTxn, "key", 1, "value"), logEntryBytes(bitFinTxn, "!badger!txn", 1, "")...))
	f.Fuzz(func(t *testing.T, b []byte) {
		end := walkLog(append(make([]byte, logHeaderBytes), b...), logHeaderBytes)
		if end.offset < logHeaderBytes || end.offset > logHeaderBytes+len(b) {
			t.Errorf("walkLog ends at %d of %d", end.offset, len(b))
		}
		tornRecord(b)
	})
}
