package readcache

import (
	"cmp"
	"container/list"
	"encoding/binary"
	"iter"
	"slices"
	"sort"
	"sync"
)

// What the cache's own structures take, in bytes. TestReadCacheCountsItsMemory in internal/node compares the sum with the heap.
const (
	windowBytes     = 512
	formBytes       = 112
	resultBytes     = 80
	dependencyBytes = 32
)

// formReads is after how many reads of a session in other forms the results of a form are dropped.
const formReads = 64

// window has the results of one session. It has a lock of its own, so that reads of different sessions do not wait for
// each other.
type window struct {
	name   sessionName
	number uint32
	place  *list.Element
	read   uint64 // [Cache.reads] at its last read; guarded by the cache

	mu       sync.Mutex // guards what follows; results are added and removed only under the cache's lock too
	reads    uint32     // of this session; this is the window's clock
	forms    []form
	lastForm uint32
	results  []result // sorted by [compare]
	held     int      // bytes that the results point to
}

// form is one kind of read; see [memo.Scope].
type form struct {
	value        any
	number       uint32
	last, before uint32 // when its last two reads were
}

type result struct {
	slot  uint64 // of its key, plus a hash of the key's name
	since uint64 // the result holds from this commit on
	// data has the hashes of what was read for it, the name of its key, and the result if that is bytes.
	data  []byte
	value any // the result if it is not bytes

	form, kind         uint32
	used               uint32 // when it was last found
	valueBytes         uint32
	hashesEnd, nameEnd uint32 // in data
}

func compare(a, b *result) int {
	switch {
	case a.form != b.form:
		return cmp.Compare(a.form, b.form)
	case a.kind != b.kind:
		return cmp.Compare(a.kind, b.kind)
	}
	return cmp.Compare(a.slot, b.slot)
}

func (r *result) bytes() int {
	return cap(r.data) + int(r.valueBytes) + int(r.hashesEnd/4)*dependencyBytes
}

func (r *result) hashes() iter.Seq[uint32] {
	return func(yield func(uint32) bool) {
		for at := uint32(0); at < r.hashesEnd && yield(binary.LittleEndian.Uint32(r.data[at:])); {
			at += 4
		}
	}
}

func (r *result) readAny(sorted []uint32) bool {
	for hash := range r.hashes() {
		if _, found := slices.BinarySearch(sorted, hash); found {
			return true
		}
	}
	return false
}

func (w *window) bytes() int {
	return windowBytes + len(w.name.space) + len(w.name.id) + len(w.forms)*formBytes + cap(w.results)*resultBytes + w.held
}

// begin notes a read in a form. It returns the number of the form, or 0 if the window has none of its results.
func (w *window) begin(value any) uint32 {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.reads++
	for i := range w.forms {
		if f := &w.forms[i]; f.value == value {
			f.last, f.before = w.reads, f.last
			return f.number
		}
	}
	return 0
}

// numberOf returns the number of a form, which it adds if that is new. It forgets the forms that are no longer read.
func (w *window) numberOf(value any) uint32 {
	w.forms = slices.DeleteFunc(w.forms, func(f form) bool { return w.reads-f.last > formReads })
	if at := slices.IndexFunc(w.forms, func(f form) bool { return f.value == value }); at >= 0 {
		return w.forms[at].number
	}
	w.lastForm++
	w.forms = append(w.forms, form{value: value, number: w.lastForm, last: w.reads, before: w.reads})
	return w.lastForm
}

// outgrown picks what makes way for so many new results of a form: as many that its last two reads have not used, and all
// of forgotten forms. So the window moves with the conversation, and stays about as large as its largest page.
func (w *window) outgrown(number uint32, count int) func(*result) bool {
	return func(r *result) bool {
		for _, f := range w.forms {
			if f.number != r.form {
				continue
			}
			if f.number != number || count == 0 || w.reads-r.used <= w.reads-f.before {
				return false
			}
			count--
		}
		return true
	}
}

// find returns the result with the same key, or nil.
func (w *window) find(key *result) *result {
	if at, found := sort.Find(len(w.results), func(i int) int { return compare(key, &w.results[i]) }); found {
		return &w.results[at]
	}
	return nil
}

// insert merges sorted results into the window. The window grows by what it needs, and not to twice its size.
func (w *window) insert(sorted []result) {
	old, size := len(w.results), len(w.results)+len(sorted)
	if size > cap(w.results) || size < cap(w.results)/2 {
		w.results = append(slices.Grow([]result(nil), size), w.results...)
	}
	w.results = w.results[:size]
	for left := len(sorted); left > 0; {
		if old > 0 && compare(&w.results[old-1], &sorted[left-1]) > 0 {
			old--
			w.results[old+left] = w.results[old]
		} else {
			left--
			w.results[old+left] = sorted[left]
		}
	}
}
