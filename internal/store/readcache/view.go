package readcache

import (
	"encoding/binary"
	"hash/maphash"
	"iter"
	"slices"

	"github.com/causeway-sync/causeway/internal/format/memo"
	"github.com/causeway-sync/causeway/internal/session"
)

// View reads one snapshot of the store, and notes the records from which a result is computed. It belongs to one goroutine.
//
// Other readers may wrap a View, as long as every record that they return comes from it.
type View struct {
	cache    *Cache
	store    session.Reader
	snapshot uint64 // number of its last commit

	computing bool     // a result is being computed, and may be kept
	reads     []uint32 // hashes of the keys and ranges that were read for it

	table    *scoped // of the latest scope; nil if the cache did not take that
	uncached bool    // the cache did not take the latest scope

	scratch any

	hits, misses    uint64
	uncachedRecords uint64
}

// View calls read with a view of r, which must show the store as a commit left it.
func (c *Cache) View(r session.Reader, commit uint64, read func(*View) error) error {
	v := &View{cache: c, store: r, snapshot: commit}
	err := read(v)
	if v.scratch != nil {
		c.scratches.Put(v.scratch)
	}
	v.table.keep()
	c.hits.Add(v.hits)
	c.misses.Add(v.misses + v.uncachedRecords/2) // a message is two records
	return err
}

// Get implements [session.Reader].
func (v *View) Get(key []byte) ([]byte, error) {
	value, err := v.store.Get(key)
	if v.computing = v.computing && err == nil; v.computing {
		v.reads = append(v.reads, uint32(maphash.Bytes(v.cache.seed, key)))
	}
	if v.uncached {
		v.uncachedRecords++
	}
	return value, err
}

// Scan implements [session.Reader].
func (v *View) Scan(prefix, from []byte, reverse bool) iter.Seq2[session.Entry, error] {
	if v.computing {
		within := rangeOf(string(prefix))
		v.computing, v.reads = within != "", append(v.reads, uint32(maphash.String(v.cache.seed, within)))
	}
	return func(yield func(session.Entry, error) bool) {
		for e, err := range v.store.Scan(prefix, from, reverse) {
			if v.uncached {
				v.uncachedRecords++
			}
			if v.computing = v.computing && err == nil; !yield(e, err) {
				return
			}
		}
	}
}

// Memo implements [memo.Source].
func (v *View) Memo(scope memo.Scope) memo.Table {
	v.table.keep()
	name := sessionName{scope.Space, scope.Session}
	w, admitted := v.cache.begin(name)
	if v.table, v.uncached = nil, !admitted; !admitted {
		return nil
	}
	v.table = &scoped{View: v, name: name, form: scope.Form, window: w}
	if w != nil {
		v.table.number = w.begin(scope.Form)
	}
	return v.table
}

// offeredBytes is how much a read computes before it hands that to the cache.
const offeredBytes = 256 << 10

// scoped implements [memo.Table].
type scoped struct {
	*View
	name   sessionName
	form   any
	window *window
	number uint32 // of the form; 0 if the scope had no results when the read began

	offered []result
	bytes   int // of those
}

func (s *scoped) keyOf(key memo.Key) result {
	r := result{form: s.number, kind: uint32(key.Kind), slot: key.Slot}
	if key.Name != "" {
		r.slot += maphash.String(s.cache.seed, key.Name)
	}
	return r
}

func (s *scoped) Find(key memo.Key) (value any, packed []byte) {
	if w := s.window; s.number != 0 {
		w.mu.Lock()
		defer w.mu.Unlock()
		wanted := s.keyOf(key)
		if r := w.find(&wanted); r != nil && r.since <= s.snapshot && string(r.data[r.hashesEnd:r.nameEnd]) == key.Name {
			s.hits++
			r.used = w.reads
			return r.value, slices.Clip(r.data[r.nameEnd:])
		}
	}
	s.misses++
	return nil, nil
}

func (s *scoped) Scratch() *any {
	if s.scratch == nil {
		s.scratch = s.cache.scratches.Get()
	}
	return &s.scratch
}

func (s *scoped) Begin() { s.computing, s.reads = true, s.reads[:0] }

func (s *scoped) End(key memo.Key, value any, bytes int) { s.end(key, value, bytes, nil) }

func (s *scoped) EndPacked(key memo.Key, packed []byte) { s.end(key, nil, 0, packed) }

func (s *scoped) end(key memo.Key, value any, bytes int, packed []byte) {
	valid := s.computing && (value != nil || packed != nil)
	if s.computing = false; !valid {
		return
	}
	slices.Sort(s.reads)
	hashes, r := slices.Compact(s.reads), s.keyOf(key)
	r.value, r.valueBytes, r.hashesEnd, r.nameEnd = value, uint32(bytes), uint32(4*len(hashes)), uint32(4*len(hashes)+len(key.Name))
	r.data = slices.Grow(r.data, int(r.nameEnd)+len(packed))
	for _, hash := range hashes {
		r.data = binary.LittleEndian.AppendUint32(r.data, hash)
	}
	r.data = append(append(r.data, key.Name...), packed...)
	if s.offered, s.bytes = append(s.offered, r), s.bytes+resultBytes+r.bytes(); s.bytes >= offeredBytes {
		s.keep()
	}
}

// keep hands the offered results to the cache. s may be nil.
func (s *scoped) keep() {
	if s == nil || len(s.offered) == 0 {
		return
	}
	slices.SortFunc(s.offered, func(a, b result) int { return compare(&a, &b) })
	s.cache.keep(s.name, s.form, slices.CompactFunc(s.offered, func(a, b result) bool { return compare(&a, &b) == 0 }), s.snapshot)
	s.offered, s.bytes = nil, 0
}
