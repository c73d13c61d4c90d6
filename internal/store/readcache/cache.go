// Package readcache keeps what reads have computed from the records of a store, such as a message in the form of a
// model's API.
//
// The cache knows nothing of edits, erasures, sync or repairs. It notes which records were read for each result, and the
// store calls [Cache.Invalidate] with the keys of each commit before any reader can see that commit. So a reader gets a
// result only if it would compute the same one from its own snapshot.
//
// The cache is not built on a library, because eviction and the index of dependencies must change in one step.
package readcache

import (
	"container/list"
	"hash/maphash"
	"iter"
	"maps"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/causeway-sync/causeway/internal/format/memo"
	"github.com/causeway-sync/causeway/internal/store/kv"
)

// What the cache's own structures take, in bytes. TestReadCacheCountsItsMemory in internal/node compares the sum with the heap.
const (
	tableBytes      = 768
	entryBytes      = 256
	dependencyBytes = 88
)

const (
	largestShare = 16      // one result takes at most this fraction of the cache
	stripes      = 1 << 14 // with fewer, more results are refused because another record was written
	keysAtOnce   = 1024    // of a large commit, before readers get the lock again
)

// Cache is safe for concurrent use.
type Cache struct {
	seed         maphash.Seed
	hits, misses atomic.Uint64

	mu         sync.Mutex // guards what follows; taken before the lock of a table
	limit      int
	bytes      int
	peak       int // most entries since tables and dependents were made
	tables     map[memo.Scope]*table
	queue      list.List // of *entry; eviction begins at the front
	dependents dependents
	written    [stripes]uint64 // the last commit that wrote a key or a range with a hash in the stripe
}

// table has the results of one scope. It has a lock of its own, so that reads of different sessions do not wait for each other.
type table struct {
	scope memo.Scope
	peak  int // most entries since the map was made

	mu      sync.Mutex // entries changes only under this lock and that of the cache
	entries map[memo.Key]*entry
}

type entry struct {
	result any
	since  uint64      // the result holds from this commit on
	used   atomic.Bool // it was found since eviction passed it last

	table *table
	key   memo.Key
	reads []dependency // one for each hash
	bytes int
	place *list.Element
}

// New returns a cache that keeps nothing until [Cache.Resize] gives it room.
func New() *Cache {
	return &Cache{seed: maphash.MakeSeed(), tables: map[memo.Scope]*table{}, dependents: dependents{}}
}

// Resize sets how many bytes the cache may take.
func (c *Cache) Resize(limit int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.limit = limit
	c.evict()
}

// Stats says how full the cache is and how well it serves.
type Stats struct {
	Bytes, Limit int
	Hits, Misses uint64 // of results; a page needs one or two for each message
}

// Stats returns the present figures.
func (c *Cache) Stats() Stats {
	c.mu.Lock()
	defer c.mu.Unlock()
	return Stats{c.bytes, c.limit, c.hits.Load(), c.misses.Load()}
}

// Invalidate drops the results that depend on what a commit writes or deletes. It must return before a reader sees the commit.
func (c *Cache) Invalidate(commit uint64, writes iter.Seq[kv.Write]) {
	c.mu.Lock()
	defer c.mu.Unlock()
	n := 0
	for w := range writes {
		c.drop(commit, w.Key)
		if within := rangeOf(w.Key); within != "" && within != w.Key {
			c.drop(commit, within)
		}
		if n++; n%keysAtOnce == 0 {
			c.mu.Unlock()
			c.mu.Lock()
		}
	}
}

func (c *Cache) drop(commit uint64, key string) {
	hash := maphash.String(c.seed, key)
	c.written[hash%stripes] = commit
	for d := c.dependents[hash]; d != nil; d = c.dependents[hash] {
		c.remove(d.entry)
	}
}

// rangeOf returns the beginning of a key up to the byte behind its second zero, or "" if the key is shorter. For the
// record of a session that is the space, the session and the kind of record. A scan depends on the range of its prefix.
func rangeOf(key string) string {
	_, rest, _ := strings.Cut(key, "\x00")
	if _, rest, _ = strings.Cut(rest, "\x00"); rest == "" {
		return ""
	}
	return key[:len(key)-len(rest)+1]
}

// keep stores an entry that was computed from the snapshot of a commit, unless a later commit may have outdated it.
func (c *Cache) keep(scope memo.Scope, e *entry, snapshot uint64) {
	e.bytes += entryBytes + len(e.key.Name) + dependencyBytes*len(e.reads)
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, d := range e.reads {
		e.since = max(e.since, c.written[d.hash%stripes])
	}
	if e.since > snapshot || e.bytes > c.limit/largestShare {
		return
	}
	t := c.tableOf(scope)
	if t.entries[e.key] != nil { // another reader was faster, or has a later snapshot
		return
	}
	e.table, e.place = t, c.queue.PushBack(e)
	for i := range e.reads {
		c.dependents.add(&e.reads[i])
	}
	t.mu.Lock()
	t.entries[e.key] = e
	t.mu.Unlock()
	t.peak, c.peak = max(t.peak, len(t.entries)), max(c.peak, c.queue.Len())
	c.bytes += e.bytes
	c.evict()
}

// tableOf returns the table of a scope, and makes it if there is none.
func (c *Cache) tableOf(scope memo.Scope) *table {
	if t := c.tables[scope]; t != nil {
		return t
	}
	scope.Space, scope.Session = strings.Clone(scope.Space), strings.Clone(scope.Session) // they may be parts of a long request
	t := &table{scope: scope, entries: map[memo.Key]*entry{}}
	c.tables[scope] = t
	c.bytes += tableBytes
	return t
}

// evict removes the oldest entries until the rest fits. An entry that was used gets a second chance, as in the CLOCK algorithm.
func (c *Cache) evict() {
	for chances := c.queue.Len(); c.bytes > c.limit; chances-- {
		if e := c.queue.Front().Value.(*entry); e.used.Swap(false) && chances > 0 {
			c.queue.MoveToBack(e.place)
		} else {
			c.remove(e)
		}
	}
	if n := c.queue.Len(); n < c.peak/4 {
		c.tables, c.dependents, c.peak = shrunk(c.tables), shrunk(c.dependents), n
	}
}

// shrunk returns a copy of a map. The map itself keeps the memory of its largest size.
func shrunk[K comparable, V any](m map[K]V) map[K]V { return maps.Collect(maps.All(m)) }

func (c *Cache) remove(e *entry) {
	c.queue.Remove(e.place)
	c.bytes -= e.bytes
	for i := range e.reads {
		c.dependents.remove(&e.reads[i])
	}
	t := e.table
	t.mu.Lock()
	defer t.mu.Unlock()
	switch delete(t.entries, e.key); {
	case len(t.entries) == 0:
		delete(c.tables, t.scope)
		c.bytes -= tableBytes
	case len(t.entries) < t.peak/4:
		t.entries, t.peak = shrunk(t.entries), len(t.entries)
	}
}
