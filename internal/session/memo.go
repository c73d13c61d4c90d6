package session

// This file lets pure code use a cache that it does not own. Pure code names a result and computes it from a reader of
// the store. The cache, internal/store/readcache, notes which records were read, and decides how long the result is valid.

// MemoSource is a reader of the store that can keep results between reads.
type MemoSource interface {
	// Memo returns the results of a scope as this reader may see them, or nil if none are kept. It ends the
	// use of the table that it returned before.
	Memo(MemoScope) MemoTable
}

// MemoScope names the results that one kind of read needs of one session.
type MemoScope struct {
	Space, Session string
	// Form has all that the results depend on, other than their keys and the records that are read for them. It must
	// be comparable.
	Form any
}

// MemoKey names a result within a scope.
type MemoKey struct {
	Kind, Slot uint64
	Name       string
}

// MemoTable has the results of a scope. It belongs to one goroutine and one read.
type MemoTable interface {
	// Find returns a result as a value or as bytes, or neither. Readers share the result, so nobody may change it.
	Find(MemoKey) (value any, packed []byte)
	// Empty reports whether the scope had no results when the read began.
	Empty() bool
	// Begin starts the computation of a result. Computations do not nest.
	Begin()
	// Use makes the result depend on a record of the session that was read before Begin.
	Use(key []byte)
	// End offers the result, which takes so many bytes, and depends on the records read since Begin. A nil result is not kept.
	End(key MemoKey, result any, bytes int)
	// EndPacked is End for a result that is bytes. It copies them.
	EndPacked(key MemoKey, packed []byte)
	// Scratch returns a variable that may have what an earlier read left there, so that its memory can be used again.
	// Nothing that a read returns may point into that memory.
	Scratch() *any
}
