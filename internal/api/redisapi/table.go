package redisapi

import (
	"crypto/sha256"
	"encoding/binary"
	"encoding/json"
	"iter"
	"sync"

	"github.com/google/btree"
)

// table holds the fields of a hash or the members of a set. A copy shares its memory with the original, so
// changing one row does not cost the whole table. The zero value is empty.
//
// Rows are ordered by a hash of their names. That number is the cursor of HSCAN and SSCAN, and is the
// same at every node.
type table struct {
	tree    *btree.BTreeG[row]
	cloning *sync.Mutex // Clone writes to the tree that it copies
}

// row is a field of a hash, or a member of a set.
type row struct {
	order uint64
	name  string          // as clients call it
	value json.RawMessage // as the context has it
	filed json.RawMessage // the value with its references, if it lies in a file and was not read; see [txn.loaded]
	added *counter        // to the value of a field
}

// orderOf is never 0, which ends a scan. It has 52 bits, because clients in JavaScript keep cursors as floats.
func orderOf(name string) uint64 {
	sum := sha256.Sum256([]byte(name))
	return binary.BigEndian.Uint64(sum[:])>>12 + 1
}

func (t table) len() int {
	if t.tree == nil {
		return 0
	}
	return t.tree.Len()
}

// find returns the named row. If there is none, the row has only its name.
func (t table) find(name string) (r row, there bool) {
	r = row{order: orderOf(name), name: name}
	if t.tree != nil {
		if found, there := t.tree.Get(r); there {
			return found, true
		}
	}
	return r, false
}

// from yields the rows in their order, beginning at a cursor.
func (t table) from(cursor uint64) iter.Seq[row] {
	return func(yield func(row) bool) {
		if t.tree != nil {
			t.tree.AscendGreaterOrEqual(row{order: cursor}, yield)
		}
	}
}

// with returns a copy in which the rows are replaced. A row that holds nothing is removed.
func (t table) with(rows []row) table {
	if t.tree == nil {
		t.cloning = new(sync.Mutex)
		t.tree = btree.NewG(8, func(a, b row) bool { return a.order < b.order || a.order == b.order && a.name < b.name })
	} else {
		t.cloning.Lock()
		t.tree = t.tree.Clone()
		t.cloning.Unlock()
	}
	for _, r := range rows {
		if r.value == nil && r.added == nil {
			t.tree.Delete(r)
		} else {
			t.tree.ReplaceOrInsert(r)
		}
	}
	return t
}

// has reports whether the table has a row with the name of a row of another table.
func (t table) has(r row) bool { return t.tree != nil && t.tree.Has(r) }
