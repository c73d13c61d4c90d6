package readcache

import (
	"hash/maphash"
	"iter"
	"slices"

	"github.com/causeway-sync/causeway/internal/format/memo"
	"github.com/causeway-sync/causeway/session"
)

// View reads one snapshot of the store, and notes the records from which a result is computed. It belongs to one goroutine.
//
// Other readers may wrap a View, as long as every record that they return comes from it.
type View struct {
	cache    *Cache
	store    session.Reader
	snapshot uint64 // number of its last commit

	computing bool     // a result is being computed, and may be kept
	reads     []uint64 // hashes of the keys and ranges that were read for it

	hits, misses uint64
}

// View calls read with a view of r, which must show the store as a commit left it.
func (c *Cache) View(r session.Reader, commit uint64, read func(*View) error) error {
	v := &View{cache: c, store: r, snapshot: commit}
	err := read(v)
	c.hits.Add(v.hits)
	c.misses.Add(v.misses)
	return err
}

// Get implements [session.Reader].
func (v *View) Get(key []byte) ([]byte, error) {
	value, err := v.store.Get(key)
	if v.computing = v.computing && err == nil; v.computing {
		v.reads = append(v.reads, maphash.Bytes(v.cache.seed, key))
	}
	return value, err
}

// Scan implements [session.Reader].
func (v *View) Scan(prefix, from []byte, reverse bool) iter.Seq2[session.Entry, error] {
	if !v.computing {
		return v.store.Scan(prefix, from, reverse)
	}
	within := rangeOf(string(prefix))
	v.computing, v.reads = within != "", append(v.reads, maphash.String(v.cache.seed, within))
	return func(yield func(session.Entry, error) bool) {
		for e, err := range v.store.Scan(prefix, from, reverse) {
			if v.computing = v.computing && err == nil; !yield(e, err) {
				return
			}
		}
	}
}

// Memo implements [memo.Source].
func (v *View) Memo(scope memo.Scope) memo.Table {
	v.cache.mu.Lock()
	defer v.cache.mu.Unlock()
	if v.cache.limit == 0 {
		return nil
	}
	return &scoped{v, scope, v.cache.tables[scope]}
}

// scoped implements [memo.Table].
type scoped struct {
	*View
	scope memo.Scope
	table *table // nil if the scope had no results when the read began
}

func (s *scoped) Find(key memo.Key) any {
	var e *entry
	if t := s.table; t != nil {
		t.mu.Lock()
		e = t.entries[key]
		t.mu.Unlock()
	}
	if e == nil || e.since > s.snapshot {
		s.misses++
		return nil
	}
	if s.hits++; !e.used.Load() {
		e.used.Store(true)
	}
	return e.result
}

func (s *scoped) Begin() { s.computing, s.reads = true, s.reads[:0] }

func (s *scoped) End(key memo.Key, result any, bytes int) {
	if s.computing && result != nil {
		slices.Sort(s.reads)
		hashes := slices.Compact(s.reads)
		e := &entry{result: result, key: key, reads: make([]dependency, len(hashes)), bytes: bytes}
		for i, hash := range hashes {
			e.reads[i] = dependency{hash: hash, entry: e}
		}
		s.cache.keep(s.scope, e, s.snapshot)
	}
	s.computing = false
}
