package store

import (
	"iter"
	"maps"
	"slices"
	"sync"

	"github.com/causeway-sync/causeway/internal/store/badgerdb"
	"github.com/causeway-sync/causeway/internal/store/kv"
)

// memtable holds commits that are in the journal and not yet in Badger. One goroutine writes;
// any number may read what was written up to a commit that they know.
//
// Keys are ordered when a scan needs them: a load of writes pays for a map entry only.
type memtable struct {
	left  int64   // room
	size  kv.Size // of all batches together
	first uint64  // number of the first commit; 0 if there is none
	last  uint64
	drop  *badgerdb.Drop // is carried out before Badger takes the commits; usually nil

	mu        sync.RWMutex // guards the next three
	latest    map[string]*version
	keys      kv.Keys
	unordered []string // of latest, and not yet in keys
}

// version is what one commit wrote at a key. It does not change.
type version struct {
	value  []byte // nil: the key was deleted
	number uint64
	before *version
}

// newMemtable makes one with room for so many bytes, which expects about so many keys.
func newMemtable(room int64, keys int) *memtable {
	return &memtable{left: room, latest: make(map[string]*version, keys)}
}

// with gives the size of the table with one more batch.
func (m *memtable) with(size kv.Size) kv.Size {
	return kv.Size{
		Entries: m.size.Entries + size.Entries, Inline: m.size.Inline + size.Inline,
		Payload: m.size.Payload + size.Payload, Outside: m.size.Outside + size.Outside,
	}
}

// putAtOnce is how many writes go into a memtable before readers have their turn.
const putAtOnce = 4096

// put adds a commit. Only the first one may be larger than the room that is left.
// It shares the keys and values of the writes.
func (m *memtable) put(number uint64, writes iter.Seq[kv.Write], size kv.Size) {
	versions := make([]version, 0, size.Entries)
	m.mu.Lock()
	for w := range writes {
		if len(versions)%putAtOnce == putAtOnce-1 { // readers need not wait for all of a large commit
			m.mu.Unlock()
			m.mu.Lock()
		}
		before := m.latest[w.Key]
		if before == nil {
			m.unordered = append(m.unordered, w.Key)
		}
		versions = append(versions, version{value: w.Value, number: number, before: before})
		m.latest[w.Key] = &versions[len(versions)-1]
	}
	m.mu.Unlock()
	m.left -= size.Memory()
	m.size = m.with(size)
	if m.first == 0 {
		m.first = number
	}
	m.last = number
}

// asOf gives the last write up to a commit, without its key. v may be nil.
func (v *version) asOf(number uint64) (w kv.Write, found bool) {
	for v != nil && v.number > number {
		v = v.before
	}
	if v == nil {
		return w, false
	}
	return kv.Write{Value: v.value, Deleted: v.value == nil}, true
}

// get gives what was last written at key up to a commit. The value belongs to the table.
func (m *memtable) get(key []byte, number uint64) (w kv.Write, found bool) {
	m.mu.RLock()
	v := m.latest[string(key)]
	m.mu.RUnlock()
	return v.asOf(number)
}

// all yields the last write at each key, in no order. Nobody may put meanwhile.
func (m *memtable) all() iter.Seq[kv.Write] {
	return func(yield func(kv.Write) bool) {
		for key, v := range m.latest {
			if !yield(kv.Write{Key: key, Value: v.value, Deleted: v.value == nil}) {
				return
			}
		}
	}
}

// sorted is all in the order of the keys, which saves Badger compactions.
func (m *memtable) sorted() iter.Seq[kv.Write] {
	return func(yield func(kv.Write) bool) {
		keys := slices.AppendSeq(make([]string, 0, len(m.latest)), maps.Keys(m.latest))
		slices.Sort(keys)
		for _, key := range keys {
			if v := m.latest[key]; !yield(kv.Write{Key: key, Value: v.value, Deleted: v.value == nil}) {
				return
			}
		}
	}
}

// pending gives writes in the order of a scan; ok is false at the end.
type pending func() (w kv.Write, ok bool)

// How many keys a scan looks up at once: at first, and at most. Many scans end at their first entry.
const (
	pageFirst = 4
	pageMost  = 64
)

// scan gives the last write up to a commit at each key that a scan comes to; see [session.Reader].
func (m *memtable) scan(prefix, from []byte, reverse bool, number uint64) pending {
	m.order()
	within, next, bounded := string(prefix), string(from), from != nil
	var buffer, page []kv.Write
	size, more := pageFirst, true
	return func() (w kv.Write, ok bool) {
		for len(page) == 0 && more {
			buffer, next, more = m.page(buffer[:0], m.keys.Scan(within, next, bounded, reverse), size, number)
			page, size, bounded = buffer, min(4*size, pageMost), true
		}
		if len(page) == 0 {
			return w, false
		}
		w, page = page[0], page[1:]
		return w, true
	}
}

// order puts all keys in order.
func (m *memtable) order() {
	m.mu.RLock()
	ordered := len(m.unordered) == 0
	m.mu.RUnlock()
	if ordered {
		return
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, key := range m.unordered {
		m.keys.Insert(key)
	}
	m.unordered = m.unordered[:0]
}

// page appends the writes up to a commit at the first so many keys, and gives the key after those if there is one.
func (m *memtable) page(page []kv.Write, keys iter.Seq[string], size int, number uint64) (_ []kv.Write, next string, more bool) {
	m.mu.RLock()
	defer m.mu.RUnlock()
	for key := range keys {
		if size--; size < 0 {
			return page, key, true
		}
		if w, found := m.latest[key].asOf(number); found {
			w.Key = key
			page = append(page, w)
		}
	}
	return page, "", false
}

// newer gives the writes of both, and where both have a key, that of a.
func newer(a, b pending, reverse bool) pending {
	x, moreA := a()
	y, moreB := b()
	return func() (w kv.Write, ok bool) {
		switch {
		case !moreA && !moreB:
			return w, false
		case !moreB || moreA && x.Key != y.Key && x.Key < y.Key != reverse:
			w = x
			x, moreA = a()
		case !moreA || x.Key != y.Key:
			w = y
			y, moreB = b()
		default:
			w = x
			x, moreA = a()
			y, moreB = b()
		}
		return w, true
	}
}
