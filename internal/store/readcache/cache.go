// Package readcache keeps one state in memory for each active session, so that a turn does not search Badger. A state has:
//
//   - the session's latest small records, such as its head, and its context;
//   - a filter of its idempotency keys and ids, because nearly every look-up of those finds nothing;
//   - a window with what its latest reads have computed, such as messages in the form of a model's API.
//
// The cache knows nothing of edits, erasures, sync or repairs. The store calls [Cache.Commit] before any reader can see
// a commit, and each write goes to the state that its key names. Everything in a state notes from which commit on it
// holds. So a reader gets only what it would read or compute from its own snapshot.
//
// The cache is not built on a library, because a commit changes states in place.
//
// A full cache takes a new session only in place of one that has been idle for much longer, so the sessions in the
// cache stay fast. A read from the cache does not notice damage on the disk: it returns what was written.
//
// These are always read from the store:
//
//   - the reasons that explain=true adds to a page;
//   - a message that takes more than a sixteenth of the cache, in a model view together with its tool results;
//   - the part of a session that exceeds half of the cache;
//   - messages with large values, and messages that name files in a view for a model's API;
//   - tool calls whose id is used by several messages of the session;
//   - view=tree, and a view whose last turn is so long that texts are shortened or instructions left out;
//   - LRANGE in a script that may write, in a transaction or pipeline that also writes, and at an edge that is still
//     fetching the space;
//   - a space in which sessions have arrived ahead of the rest, until the edge has caught up.
//
// Sessions that are only written take up to 4 MiB at an edge and 32 MiB at a core node, whatever limits.read_cache says.
package readcache

import (
	"container/list"
	"hash/maphash"
	"maps"
	"strings"
	"sync"
	"sync/atomic"
)

const (
	stripes     = 1 << 14 // with fewer, more is refused because another record was written
	stepsAtOnce = 256     // of a long job, before others get the lock again
)

// Cache is safe for concurrent use.
type Cache struct {
	seed         maphash.Seed
	hits, misses atomic.Uint64
	views        sync.Pool

	mu     sync.Mutex // guards what follows, and the states; taken before the lock of a window
	states map[string]*state
	peak   int // most states since the map was made
	// The budget has two shares, so that an import or a first sync does not push out the sessions that people read.
	read    share  // states with a window
	unread  share  // the others
	reads   uint64 // of all windows; this is the cache's clock
	swept   uint64 // reads at the last call of DropIdle
	refused refusals
	outside outside
	written [stripes]uint64 // the last commit that wrote a key or a range with a hash in the stripe
}

// share is a part of the budget.
type share struct {
	queue        list.List // of *state, the one that was used longest ago first
	bytes, limit int
}

func (h *share) oldest() *state { return h.queue.Front().Value.(*state) }

// New returns a cache with so many bytes for sessions that are only written. It keeps no windows until [Cache.Resize]
// gives it room for them.
func New(unreadBytes int) *Cache {
	return &Cache{seed: maphash.MakeSeed(), states: map[string]*state{}, unread: share{limit: unreadBytes},
		views: sync.Pool{New: func() any { return new(View) }}}
}

// Resize sets how many bytes the sessions that are read may take.
func (c *Cache) Resize(limit int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.read.limit = limit
	c.evict(0)
}

// DropIdle drops the sessions whose windows nobody has read since the last call.
func (c *Cache) DropIdle() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.evict(c.swept)
	c.swept = c.reads
}

// Stats says how much the sessions that are read take, and how well their windows serve.
type Stats struct {
	Bytes, Limit int
	Hits, Misses uint64 // of results; a page needs one or two for each message
}

// Stats returns the present figures.
func (c *Cache) Stats() Stats {
	c.mu.Lock()
	defer c.mu.Unlock()
	return Stats{c.read.bytes, c.read.limit, c.hits.Load(), c.misses.Load()}
}

func (c *Cache) hash(key []byte) uint32       { return uint32(maphash.Bytes(c.seed, key)) }
func (c *Cache) hashString(key string) uint32 { return uint32(maphash.String(c.seed, key)) }

// since returns a commit after which none of the hashed keys and ranges was written.
func (c *Cache) since(hashes ...uint32) (commit uint64) {
	for _, hash := range hashes {
		commit = max(commit, c.written[hash%stripes])
	}
	return commit
}

// stateOf returns the state of a name, and makes it if there is none. The caller must count it.
func (c *Cache) stateOf(name string) *state {
	s := c.states[name]
	if s == nil {
		s = &state{name: strings.Clone(name)}
		c.states[s.name] = s
		c.peak = max(c.peak, len(c.states))
		s.moveTo(&c.unread)
	}
	return s
}

func (c *Cache) remove(s *state) {
	if w := s.window; w != nil { // a reader may still have it
		w.mu.Lock()
		w.shelf = shelf{}
		w.mu.Unlock()
	}
	delete(c.states, s.name)
	s.moveTo(nil)
	s.window = nil
}

// evict removes the states that were used longest ago, until the rest fits and all windows were read after a moment.
func (c *Cache) evict(readAfter uint64) {
	for c.unread.bytes > c.unread.limit {
		c.remove(c.unread.oldest())
	}
	for n := 1; c.read.queue.Len() > 0 && (c.read.bytes > c.read.limit || c.read.oldest().window.read <= readAfter); n++ {
		c.remove(c.read.oldest())
		c.yield(n)
	}
	if c.read.queue.Len() == 0 {
		c.outside = outside{}
	}
	if len(c.states) < c.peak/4 { // a map keeps the memory of its largest size
		c.states, c.peak = maps.Collect(maps.All(c.states)), len(c.states)
	}
}

// yield lets others have the lock now and then during a long job.
func (c *Cache) yield(step int) {
	if step%stepsAtOnce == 0 {
		c.mu.Unlock()
		c.mu.Lock()
	}
}

// begin notes a read of a session, and returns its window, or nil. admitted says whether the read's results are wanted.
//
// A full cache takes a session only in place of one that has been idle for much longer than the new one was. Otherwise
// sessions that take turns would push each other out, and none would ever be found.
func (c *Cache) begin(name []byte) (w *window, admitted bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.reads++
	if s := c.states[string(name)]; s != nil && s.window != nil {
		s.window.read = c.reads
		c.read.queue.MoveToBack(s.place)
		c.catchUp(s)
		return s.window, true
	}
	if n := c.read.queue.Len(); n == 0 || c.read.bytes+c.read.bytes/n <= c.read.limit {
		return nil, c.read.limit > 0
	}
	idle := c.reads - c.read.oldest().window.read
	return nil, idle > 2*c.refused.pause(maphash.Bytes(c.seed, name), c.reads)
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
