package badgerdb

import (
	"errors"
	"math/bits"

	badger "github.com/dgraph-io/badger/v4"
	"github.com/dgraph-io/ristretto/v2/z"
)

// Narrow is true in a 32-bit process, such as that of armv7.
//
// There Badger v4.9.6 writes damaged tables unless it is set up as below. It builds a table in the allocator of ristretto,
// which (up to v2.4.2 at least) loses the number of its second buffer in a 32-bit shift. The allocator then hands out
// its first buffer again, and later blocks overwrite the earlier ones. So each table must fit into the first buffer:
//   - That buffer has twice the size of a table, rounded up to a power of two. Allocators are pooled, so tables have
//     one size on all levels.
//   - A memtable becomes one table whatever that size is. Core nodes therefore use the small memtables of an edge.
//   - Compactor 0 alone merges tables within level 0, without any bound. It is never started; see compactorID.
const Narrow = bits.UintSize == 32

// narrowTableBytes makes a first buffer of 8 MiB. A memtable of the edge's profile takes up to 7.3 MiB there: 4 MiB and
// one transaction, in blocks that are at least two thirds full.
const narrowTableBytes = 2<<20 + 1

// firstBufferBytes is the size of that buffer.
const firstBufferBytes = 8 << 20

// checkFirstBuffer refuses a version of ristretto whose allocator begins with a smaller buffer.
func checkFirstBuffer() error {
	a := z.NewAllocator(2*narrowTableBytes, "check") // the size that Badger asks for
	defer a.Release()
	if a.Allocated() < firstBufferBytes {
		return errors.New("the first buffer of ristretto is too small, so a 32-bit process could write damaged tables")
	}
	return nil
}

// narrowOptions changes the options of the edge's profile for a 32-bit process. The store starts the compactors itself.
func narrowOptions(o badger.Options) badger.Options {
	o.BaseTableSize, o.TableSizeMultiplier, o.NumCompactors = narrowTableBytes, 1, 0
	return o
}
