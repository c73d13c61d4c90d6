package readcache

import (
	"bytes"
	"container/list"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store/kv"
)

// What the cache's own structures take, in bytes. TestReadCacheCountsItsMemory in internal/node compares the sum with the heap.
const (
	stateBytes  = 320
	recordBytes = 64
	windowBytes = 320
	formBytes   = 112
	resultBytes = 56
)

// Bounds of a state's records, and of its context.
const (
	recordsMax     = 16
	recordBytesMax = 8 << 10 // of one record, and of a whole context
)

// state is all that the cache has of one session. A record of no session, such as the head of a feed, has a state of its own.
type state struct {
	name    string // see [session.OwnerOfKey]
	share   *share
	place   *list.Element
	counted int // bytes

	records []record // the one that was used longest ago first
	names   names
	context context
	window  *window // nil unless the session is read
}

type record struct {
	key   string
	value []byte // nil: the key is absent
	since uint64 // the record holds from this commit on
	hash  uint32 // of the key
	entry uint32 // of an op: the hash of its log entry's key. The op is dropped when that entry is written again.
}

// moveTo moves a state to the end of another share, or out of all.
func (s *state) moveTo(to *share) {
	if s.share != nil {
		s.share.queue.Remove(s.place)
		s.share.bytes -= s.counted
	}
	if s.share, s.counted = to, 0; to != nil {
		s.place = to.queue.PushBack(s)
	}
}

// count updates the share after the state has changed.
func (s *state) count() {
	n := stateBytes + len(s.name) + cap(s.records)*recordBytes + cap(s.names.hashes)*4 + s.context.bytes()
	for i := range s.records {
		n += len(s.records[i].key) + cap(s.records[i].value)
	}
	if w := s.window; w != nil {
		n += windowBytes + len(w.forms)*formBytes + w.bytes()
	}
	s.share.bytes += n - s.counted
	s.counted = n
}

// get returns the value of a key in a snapshot, or nil if it has none. known is false if the state cannot tell.
func (s *state) get(key []byte, kind byte, hash uint32, snapshot uint64) (value []byte, known bool) {
	for i, r := range s.records {
		if r.hash == hash && r.key == string(key) && r.since <= snapshot {
			s.records = append(slices.Delete(s.records, i, i+1), r)
			return slices.Clip(r.value), true
		}
	}
	if kind == session.RecRegister && s.context.holds(snapshot) {
		if at, found := s.context.search(key); found {
			value = s.context.values[at].Value
		}
		return value, true
	}
	if isName(kind) && s.names.holds(snapshot) {
		_, found := slices.BinarySearch(s.names.hashes, hash)
		return nil, !found
	}
	return nil, false
}

// put adds or replaces a record.
func (s *state) put(r record) {
	if s.forget(r.hash); len(r.key)+len(r.value) > recordBytesMax {
		return
	}
	if len(s.records) == recordsMax {
		s.records = slices.Delete(s.records, 0, 1)
	}
	s.records = append(s.records, r)
}

// forget drops the records that a write of the hashed key outdates, and reports whether there were any.
func (s *state) forget(hash uint32) bool {
	before := len(s.records)
	s.records = slices.DeleteFunc(s.records, func(r record) bool { return r.hash == hash || r.entry == hash })
	return len(s.records) < before
}

// write applies a write to all but the window. It shares the key and the value.
func (s *state) write(w kv.Write, kind byte, hash uint32, commit uint64) {
	wanted := s.window != nil && !w.Deleted && session.ReadWithMessage(kind)
	if had := s.forget(hash); had && !isName(kind) || wanted {
		s.put(record{key: w.Key, value: w.Value, since: commit, hash: hash})
	}
	switch {
	case kind == session.RecRegister:
		s.context.write(w, commit)
	case isName(kind) && s.names.whole:
		s.names.add(hash)
	}
}

// coverage says whether a state knows all keys of a range.
type coverage struct {
	since   uint64
	whole   bool
	givenUp bool // the range is too large or damaged, and is not scanned again
}

func (c coverage) holds(snapshot uint64) bool { return c.whole && c.since <= snapshot }
func (c coverage) unknown() bool              { return !c.whole && !c.givenUp }

// names is the filter of a session's idempotency keys, message ids and call ids. A key whose hash it lacks is absent.
type names struct {
	coverage
	hashes []uint32 // sorted
	missed int      // look-ups that the filter would have saved
}

const (
	namesMax    = 4096
	namesMissed = 12 // look-ups cost about as much as the scan that fills a usual filter
)

// The kinds of names are adjacent, so one scan reads them all.
func isName(kind byte) bool { return session.RecMessage <= kind && kind <= session.RecKey }

func (n *names) add(hash uint32) {
	if at, found := slices.BinarySearch(n.hashes, hash); !found {
		n.hashes = slices.Insert(n.hashes, at, hash)
	}
	if len(n.hashes) > namesMax {
		*n = names{givenUp: true}
	}
}

// context has all values of a small context. Each patch, and so each SET of Redis, scans the values, and a scan in Badger
// searches every table.
type context struct {
	coverage
	values []session.Entry // in the order of their keys; replaced and never changed, because a scan may still read it
}

func (x *context) bytes() (n int) {
	for _, e := range x.values {
		n += len(e.Key) + len(e.Value) + recordBytes
	}
	return n
}

// search returns the place of the first value whose key is not before key.
func (x *context) search(key []byte) (at int, found bool) {
	return slices.BinarySearchFunc(x.values, key, func(e session.Entry, key []byte) int { return bytes.Compare(e.Key, key) })
}

func (x *context) write(w kv.Write, commit uint64) {
	if w.Deleted { // it may be small enough now
		*x = context{}
	} else if x.whole {
		x.since = commit
		x.put([]byte(w.Key), w.Value)
	}
}

func (x *context) put(key, value []byte) {
	at, found := x.search(key)
	rest := x.values[at:]
	if found {
		rest = rest[1:]
	}
	x.values = slices.Concat(x.values[:at], []session.Entry{{Key: slices.Clip(key), Value: slices.Clip(value)}}, rest)
	if len(x.values) > recordsMax || x.bytes() > recordBytesMax {
		*x = context{givenUp: true}
	}
}
