package badgerdb

import (
	"fmt"
	"testing"

	badgertable "github.com/dgraph-io/badger/v4/table"
	"github.com/dgraph-io/badger/v4/y"
	"github.com/dgraph-io/ristretto/v2/z"
)

// With the options of a 32-bit process, the table of a full memtable is built in the allocator's first buffer. To see
// the store work in such a process, run the tests of this package with GOARCH=386.
func TestNarrowTablesFitTheFirstBuffer(t *testing.T) {
	t.Parallel()
	o := narrowOptions(new(DB).options())
	if o.TableSizeMultiplier != 1 || o.NumCompactors != 0 {
		t.Errorf("tables grow by %d from level to level, and Badger starts %d compactors", o.TableSizeMultiplier, o.NumCompactors)
	}
	for _, keyBytes := range []int{20, 300, 780, 1110} { // the last ones leave blocks as empty as they get
		pool := z.NewAllocatorPool(1)
		b := badgertable.NewTableBuilder(badgertable.Options{TableSize: uint64(o.BaseTableSize), BlockSize: o.BlockSize, AllocPool: pool})
		value := y.ValueStruct{Value: make([]byte, o.ValueThreshold-1)}
		for i := range int(o.MemTableSize*115/100) / (keyBytes + len(value.Value)) {
			b.Add(y.KeyWithTs(fmt.Appendf(nil, "%-*s", keyBytes, fmt.Sprintf("%07d", i)), 1), value, 0)
		}
		b.Close()
		used := pool.Get(0, "test")
		if got := used.Allocated(); got != 8<<20 {
			t.Errorf("keys of %d bytes: the allocator has %d bytes, want only its first buffer of 8 MiB", keyBytes, got)
		}
		used.Release()
		pool.Release()
	}
}
