package readcache

import (
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store/kv"
)

// Commit brings the states up to a commit. It must return before a reader sees the commit, and before the next call.
func (c *Cache) Commit(number uint64, b *kv.Batch) {
	c.mu.Lock()
	defer c.mu.Unlock()
	written, step := map[*state][]uint32{}, 0 // hashes of keys and ranges, for the states with a window
	for w := range b.All() {
		step++
		c.yield(step)
		owner, within, kind := session.OwnerOfKey(w.Key)
		hash, ofRange := c.hashString(w.Key), c.hashString(within)
		c.written[hash%stripes], c.written[ofRange%stripes] = number, number
		c.noteOutside(w.Key, hash, number)
		if s := c.states[owner]; s != nil {
			s.write(w, kind, hash, number)
			if s.count(); s.window != nil {
				written[s] = append(slices.Grow(written[s], 8), hash, ofRange)
			}
		}
	}
	for s, hashes := range written {
		step++
		if c.yield(step); s.window != nil {
			c.keepNewMessages(s, number, b)
			c.outdate(s, hashes)
		}
	}
	if len(c.outside.rewritten) > rewrittenMax {
		for _, s := range c.states {
			step++
			if c.yield(step); s.window != nil {
				c.catchUp(s)
			}
		}
		c.outside.rewritten = nil
	}
	c.evict(0)
}

// keepNewMessages gives a state the ops of the messages that a commit appends, because the next read needs them.
func (c *Cache) keepNewMessages(s *state, number uint64, b *kv.Batch) {
	ops := make([]record, 0, recordsMax)
	for _, r := range s.records {
		if r.since != number {
			continue
		}
		if op, ok := b.Pending(session.UneditedMessageKey(r.key, r.value)); ok {
			c.outside.watch(placeOf(op.Key, c.hashString))
			ops = append(ops, record{key: op.Key, value: op.Value, since: number, hash: c.hashString(op.Key), entry: r.hash})
		}
	}
	for _, op := range ops {
		s.put(op)
	}
}

// outdate drops the results for which one of the hashed keys and ranges was read.
func (c *Cache) outdate(s *state, hashes []uint32) {
	var maybe [1024]bool // spares most searches
	for _, hash := range hashes {
		maybe[hash%1024] = true
	}
	slices.Sort(hashes)
	c.dropResults(s, func(hash uint32, _ uint64) (found bool) {
		if maybe[hash%1024] {
			_, found = slices.BinarySearch(hashes, hash)
		}
		return found
	})
}

// dropResults drops the results for which a key was read that has changed since.
func (c *Cache) dropResults(s *state, changed func(hash uint32, since uint64) bool) {
	c.changeWindow(s, func(w *window) {
		dataStays := w.drop(func(r *result) bool {
			return slices.ContainsFunc(w.hashesOf(r), func(hash uint32) bool { return changed(hash, r.since) })
		})
		if dataStays && w.worthCompacting() { // it may be redacted text
			w.compact(&shelf{})
		}
	})
}

// changeWindow calls do with the window of a state locked. It removes the window if that is empty then.
func (c *Cache) changeWindow(s *state, do func(*window)) {
	w := s.window
	w.mu.Lock()
	do(w)
	w.mu.Unlock()
	if len(w.results) == 0 {
		s.window = nil
		s.records = slices.DeleteFunc(s.records, func(r record) bool { return session.IsOpKey([]byte(r.key)) }) // see [Cache.catchUp]
		s.moveTo(&c.unread)
	}
	s.count()
}

// outside follows the records that windows use, but whose keys do not name the window's session. Nearly all are ops.
//
// Ops are appended all the time, and seldom written again. So the cache notes only how far each feed was read, and lists
// the writes up to there. A state checks that list before its next read.
type outside struct {
	furthest  map[uint32]uint64 // by [place.feed]
	rewritten map[uint32]uint64 // the last commit, by the hash of a key
	rewrites  uint64            // counts the changes of rewritten
}

// rewrittenMax is the length at which all states check the list, so that it can be emptied.
const rewrittenMax = 1 << 14

// place is a key, taken as that of an op: a hash of its beginning, and its last eight bytes.
type place struct {
	feed uint32
	seq  uint64
}

func placeOf[K string | []byte](key K, hash func(K) uint32) place {
	at := max(0, len(key)-8)
	p := place{feed: hash(key[:at])}
	for ; at < len(key); at++ {
		p.seq = p.seq<<8 | uint64(key[at])
	}
	return p
}

func (o *outside) watch(p place) {
	if o.furthest == nil {
		o.furthest = map[uint32]uint64{}
	}
	o.furthest[p.feed] = max(o.furthest[p.feed], p.seq)
}

// noteOutside lists a write if the window of another session may depend on it.
func (c *Cache) noteOutside(key string, hash uint32, commit uint64) {
	o, p := &c.outside, placeOf(key, c.hashString)
	if furthest, watched := o.furthest[p.feed]; !watched || p.seq > furthest {
		return
	}
	if o.rewritten == nil {
		o.rewritten = map[uint32]uint64{}
	}
	o.rewritten[hash] = commit
	o.rewrites++
}

// catchUp drops what the listed writes have outdated in a state with a window.
func (c *Cache) catchUp(s *state) {
	if s.window.rewrites == c.outside.rewrites {
		return
	}
	s.window.rewrites = c.outside.rewrites
	changed := func(hash uint32, since uint64) bool { return c.outside.rewritten[hash] > since }
	s.records = slices.DeleteFunc(s.records, func(r record) bool { return changed(r.hash, r.since) })
	c.dropResults(s, changed)
}
