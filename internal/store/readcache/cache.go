// Package readcache keeps what reads have computed from the records of a store, such as a message in the form of a
// model's API. Each session has one window, with the results that its latest reads have used.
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
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/causeway-sync/causeway/internal/store/kv"
)

const (
	largestShare = 16      // one result takes at most this fraction of the cache
	windowShare  = 2       // and one window this fraction
	stripes      = 1 << 14 // with fewer, more results are refused because another record was written
	keysAtOnce   = 1024    // of a large commit, before readers get the lock again
)

type sessionName struct{ space, id string }

// Cache is safe for concurrent use.
type Cache struct {
	seed         maphash.Seed
	hits, misses atomic.Uint64
	scratches    sync.Pool // see [memo.Table]

	mu         sync.Mutex // guards what follows; taken before the lock of a window
	limit      int
	bytes      int
	peak       int // most bytes since the maps were made
	windows    map[sessionName]*window
	numbered   map[uint32]*window
	lastNumber uint32
	queue      list.List // of *window, the one that was read longest ago first
	reads      uint64    // of all sessions; this is the cache's clock
	swept      uint64    // reads at the last call of DropIdle
	refused    refusals
	dependents dependents
	written    [stripes]uint64 // the last commit that wrote a key or a range with a hash in the stripe
}

// New returns a cache that keeps nothing until [Cache.Resize] gives it room.
func New() *Cache {
	return &Cache{seed: maphash.MakeSeed(), windows: map[sessionName]*window{}, numbered: map[uint32]*window{}, dependents: newDependents()}
}

// Resize sets how many bytes the cache may take.
func (c *Cache) Resize(limit int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.limit = limit
	c.evict(0)
}

// DropIdle drops the sessions that nobody has read since the last call.
func (c *Cache) DropIdle() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.evict(c.swept)
	c.swept = c.reads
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
	outdated, n := map[uint32][]uint32{}, 0 // hashes, by the number of a window
	note := func(key string) {
		hash := uint32(maphash.String(c.seed, key))
		c.written[hash%stripes] = commit
		for number := range c.dependents.of(hash) {
			outdated[number] = append(outdated[number], hash)
		}
	}
	for w := range writes {
		note(w.Key)
		if within := rangeOf(w.Key); within != "" && within != w.Key {
			note(within)
		}
		if n++; n%keysAtOnce == 0 {
			c.mu.Unlock()
			c.mu.Lock()
		}
	}
	for number, hashes := range outdated {
		if w := c.numbered[number]; w != nil {
			slices.Sort(hashes)
			c.change(w, func() { c.drop(w, func(r *result) bool { return r.readAny(hashes) }) })
		}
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

// begin notes a read of a session, and returns its window, or nil. admitted says whether the read's results are wanted.
//
// A full cache takes a session only in place of one that has been idle for much longer than the new one was. Otherwise
// sessions that take turns would push each other out, and none would ever be found.
func (c *Cache) begin(name sessionName) (w *window, admitted bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.reads++
	if w = c.windows[name]; w != nil {
		w.read = c.reads
		c.queue.MoveToBack(w.place)
		return w, true
	}
	if len(c.windows) == 0 || c.bytes+c.bytes/len(c.windows) <= c.limit {
		return nil, c.limit > 0
	}
	idle := c.reads - c.queue.Front().Value.(*window).read
	return nil, idle > 2*c.refused.pause(maphash.Comparable(c.seed, name), c.reads)
}

// refusals remembers when sessions without a window were last read. A session can take the place of another one.
type refusals []struct{ tag, read uint32 }

const refusalsKept = 1 << 15

// pause notes a read of a session, and returns how many reads ago its last one was. It guesses high if that is not known.
func (r *refusals) pause(hash, now uint64) uint64 {
	if *r == nil {
		*r = make(refusals, refusalsKept)
	}
	last, pause := &(*r)[hash%refusalsKept], uint64(refusalsKept)
	if last.tag == uint32(hash>>32) {
		pause = uint64(uint32(now) - last.read)
	}
	last.tag, last.read = uint32(hash>>32), uint32(now)
	return pause
}

// keep stores results that were computed from the snapshot of a commit, but none that a later commit may have outdated.
func (c *Cache) keep(name sessionName, form any, results []result, snapshot uint64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	w := c.windowOf(name)
	c.change(w, func() {
		number := w.numberOf(form)
		c.drop(w, w.outgrown(number, len(results)))
		valid := results[:0]
		for _, r := range results {
			for hash := range r.hashes() {
				r.since = max(r.since, c.written[hash%stripes])
			}
			r.form, r.used = number, w.reads
			// It is there already if another reader was faster, or has a later snapshot.
			if w.find(&r) != nil || r.since > snapshot || r.bytes() > c.limit/largestShare || w.held+r.bytes() > c.limit/windowShare {
				continue
			}
			for hash := range r.hashes() {
				c.dependents.add(hash, w.number)
			}
			valid, w.held = append(valid, r), w.held+r.bytes()
		}
		w.insert(valid)
	})
	c.evict(0)
}

// windowOf returns the window of a session, and makes it if there is none.
func (c *Cache) windowOf(name sessionName) *window {
	if w := c.windows[name]; w != nil {
		return w
	}
	for c.lastNumber++; c.numbered[c.lastNumber] != nil; {
		c.lastNumber++
	}
	name = sessionName{strings.Clone(name.space), strings.Clone(name.id)} // they may be parts of a long request
	w := &window{name: name, number: c.lastNumber, read: c.reads}
	c.windows[name], c.numbered[w.number], w.place = w, w, c.queue.PushBack(w)
	c.bytes += w.bytes()
	return w
}

// change calls do with a window locked, counts the window anew, and removes it if it is empty.
func (c *Cache) change(w *window, do func()) {
	w.mu.Lock()
	defer w.mu.Unlock()
	c.bytes -= w.bytes()
	if do(); len(w.results) > 0 {
		c.bytes += w.bytes()
		c.peak = max(c.peak, c.bytes)
		return
	}
	delete(c.windows, w.name)
	delete(c.numbered, w.number)
	c.queue.Remove(w.place)
}

// drop removes results from a window, within [Cache.change].
func (c *Cache) drop(w *window, goes func(*result) bool) {
	kept := 0
	for i := range w.results {
		r := &w.results[i]
		if !goes(r) {
			w.results[kept] = *r
			kept++
			continue
		}
		w.held -= r.bytes()
		for hash := range r.hashes() {
			c.dependents.remove(hash, w.number)
		}
	}
	w.results = slices.Delete(w.results, kept, len(w.results))
}

// evictAtOnce is how many windows are removed before commits and readers get the lock again.
const evictAtOnce = 64

// evict removes the windows that were read longest ago, until the rest fits and was read after a moment.
func (c *Cache) evict(readAfter uint64) {
	for n := 1; c.queue.Len() > 0; n++ {
		w := c.queue.Front().Value.(*window)
		if c.bytes <= c.limit && w.read > readAfter {
			break
		}
		c.change(w, func() { c.drop(w, func(*result) bool { return true }) })
		if n%evictAtOnce == 0 {
			c.mu.Unlock()
			c.mu.Lock()
		}
	}
	if c.bytes < c.peak/4 {
		c.windows, c.numbered, c.dependents.first, c.peak = shrunk(c.windows), shrunk(c.numbered), shrunk(c.dependents.first), c.bytes
	}
}

// shrunk returns a copy of a map. The map itself keeps the memory of its largest size.
func shrunk[K comparable, V any](m map[K]V) map[K]V { return maps.Collect(maps.All(m)) }
