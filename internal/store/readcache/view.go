package readcache

import (
	"bytes"
	"hash/maphash"
	"iter"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
)

const (
	largestShare = 16        // one result takes at most this fraction of the cache
	windowShare  = 2         // and one window this fraction
	windowMax    = 1 << 30   // so that positions in a window have 32 bits
	offeredBytes = 256 << 10 // a read computes so much before it hands that to the cache
)

// View is a [Reader] for reads of messages. It notes the records from which a result is computed. It belongs to one goroutine.
//
// Other readers may wrap a View, as long as every record that they return comes from it.
type View struct {
	reader Reader

	name     []byte // of the latest scope's session
	form     any
	window   *window
	number   uint32 // of the form; 0 if the scope had no results when the read began
	admitted bool   // the cache takes the results of the scope

	computing bool     // a result is being computed, and may be kept
	reads     []uint32 // hashes of the keys and ranges that were read for it
	offered   shelf
	outside   []place // of the keys that were read for those results, and do not name the session
	scratch   any

	hits, misses, uncachedRecords uint64
}

// View calls read with a view of r, which must show the store as a commit left it.
func (c *Cache) View(r session.Reader, commit uint64, read func(*View) error) error {
	v := c.views.Get().(*View)
	v.reader = c.Reader(r, commit)
	err := read(v)
	v.handOver()
	c.hits.Add(v.hits)
	c.misses.Add(v.misses + v.uncachedRecords/2) // a message is two records
	*v = View{name: v.name[:0], reads: v.reads, offered: v.offered, outside: v.outside[:0], scratch: v.scratch}
	c.views.Put(v)
	return err
}

// Get implements [session.Reader].
func (v *View) Get(key []byte) (value []byte, err error) {
	owner, _, kind := session.OwnerOfKey(key)
	isOp := session.IsOpKey(key)
	if !v.computing && !isOp && !session.ReadWithMessage(kind) { // the many records of a page would push the head out
		return v.reader.Get(key)
	}
	c, known := v.reader.cache, false
	hash, own := c.hash(key), bytes.Equal(owner, v.name)
	if v.window != nil && (own || isOp) {
		value, known = v.reader.find(v.name, key, kind, hash)
	}
	if !known {
		value, err = v.reader.store.Get(key)
	}
	if v.noteRecord(err); v.computing {
		if v.reads = append(v.reads, hash); !own {
			v.outside = append(v.outside, placeOf(key, c.hash))
		}
	}
	return value, err
}

// Scan implements [session.Reader]. A result is kept only if it scans records of one kind of its own session.
func (v *View) Scan(prefix, from []byte, reverse bool) iter.Seq2[session.Entry, error] {
	if v.computing {
		owner, within, kind := session.OwnerOfKey(prefix)
		v.computing, v.reads = kind != 0 && bytes.Equal(owner, v.name), append(v.reads, v.reader.cache.hash(within))
	}
	return func(yield func(session.Entry, error) bool) {
		for e, err := range v.reader.Scan(prefix, from, reverse) {
			if v.noteRecord(err); !yield(e, err) {
				return
			}
		}
	}
}

func (v *View) noteRecord(err error) {
	if v.computing = v.computing && err == nil; len(v.name) > 0 && !v.admitted {
		v.uncachedRecords++
	}
}

// Memo implements [session.MemoSource].
func (v *View) Memo(scope session.MemoScope) session.MemoTable {
	v.handOver()
	v.name, v.form, v.number = append(append(append(v.name[:0], scope.Space...), 0), scope.Session...), scope.Form, 0
	if v.window, v.admitted = v.reader.cache.begin(v.name); !v.admitted {
		return nil
	}
	if v.window != nil {
		v.number = v.window.begin(scope.Form)
	}
	return table{v}
}

// table implements [session.MemoTable] for the latest scope of a view.
type table struct{ *View }

func (t table) keyOf(key session.MemoKey) result {
	r := result{form: t.number, kind: uint32(key.Kind), slot: key.Slot}
	if key.Name != "" {
		r.slot += maphash.String(t.reader.cache.seed, key.Name)
	}
	return r
}

func (t table) Find(key session.MemoKey) (value any, packed []byte) {
	if w := t.window; t.number != 0 {
		w.mu.Lock()
		defer w.mu.Unlock()
		wanted := t.keyOf(key)
		if r := w.find(&wanted); r != nil && r.since <= t.reader.snapshot && string(w.dataOf(r)[:r.nameBytes]) == key.Name {
			t.hits++
			r.used = w.reads
			return w.valueOf(r), w.dataOf(r)[r.nameBytes:]
		}
	}
	t.misses++
	return nil, nil
}

func (t table) Empty() bool { return t.number == 0 }

func (t table) Scratch() *any { return &t.scratch }

func (t table) Begin() { t.computing, t.reads = true, t.reads[:0] }

func (t table) Use(key []byte) { t.reads = append(t.reads, t.reader.cache.hash(key)) }

func (t table) End(key session.MemoKey, value any, bytes int) { t.end(key, value, bytes, nil) }

func (t table) EndPacked(key session.MemoKey, packed []byte) { t.end(key, nil, 0, packed) }

func (t table) end(key session.MemoKey, value any, bytes int, packed []byte) {
	valid := t.computing && (value != nil || packed != nil)
	if t.computing = false; !valid {
		return
	}
	slices.Sort(t.reads)
	o, r := &t.offered, t.keyOf(key)
	r.valueBytes, r.nameBytes = uint32(bytes), uint32(len(key.Name))
	o.store(&r, slices.Compact(t.reads), key.Name, packed, value)
	if o.results = append(o.results, r); o.held >= offeredBytes {
		t.handOver()
	}
}

// handOver gives the offered results to the window, but none that a commit after the snapshot may have outdated.
func (v *View) handOver() {
	c, o := v.reader.cache, &v.offered
	if len(o.results) == 0 {
		return
	}
	slices.SortFunc(o.results, func(a, b result) int { return compare(&a, &b) })
	o.results = slices.CompactFunc(o.results, func(a, b result) bool { return compare(&a, &b) == 0 })
	c.mu.Lock()
	defer c.mu.Unlock()
	s := c.stateOf(string(v.name))
	if s.window == nil {
		s.window = &window{read: c.reads, rewrites: c.outside.rewrites}
		s.moveTo(&c.read)
	}
	for _, p := range v.outside {
		c.outside.watch(p)
	}
	// The results take the place of the records that they were computed from.
	s.records = slices.DeleteFunc(s.records, func(r record) bool { return slices.Contains(o.hashes, r.hash) })
	c.changeWindow(s, func(w *window) {
		number := w.numberOf(v.form)
		w.drop(w.outgrown(number, len(o.results)))
		room := min(c.read.limit/windowShare, windowMax) - w.held
		o.drop(func(r *result) bool {
			r.form, r.used, r.since = number, w.reads, c.since(o.hashesOf(r)...)
			// The window has it already if another reader was faster, or has a later snapshot.
			if w.find(r) != nil || r.since > v.reader.snapshot || r.bytes() > min(room, c.read.limit/largestShare) {
				return true
			}
			room -= r.bytes()
			return false
		})
		w.merge(o)
	})
	o.reset()
	v.outside = v.outside[:0]
	c.evict(0)
}
