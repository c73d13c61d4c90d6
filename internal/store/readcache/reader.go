package readcache

import (
	"bytes"
	"iter"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
)

// Reader reads one snapshot of the store through the states, and adds to them what it finds. Transactions use it.
type Reader struct {
	cache    *Cache
	store    session.Reader
	snapshot uint64 // number of its last commit
}

// Reader wraps r, which must show the store as a commit left it.
func (c *Cache) Reader(r session.Reader, commit uint64) Reader { return Reader{c, r, commit} }

// Get implements [session.Reader].
func (r Reader) Get(key []byte) ([]byte, error) {
	owner, within, kind := session.OwnerOfKey(key)
	hash := r.cache.hash(key)
	if value, known := r.find(owner, key, kind, hash); known {
		return value, nil
	}
	value, err := r.store.Get(key)
	switch {
	case err != nil:
	case value == nil && isName(kind):
		r.missedName(owner, within[:len(within)-1])
	default:
		r.keepRecord(owner, key, value, hash)
	}
	return slices.Clip(value), err
}

// find asks the state of an owner for a key.
func (r Reader) find(owner, key []byte, kind byte, hash uint32) (value []byte, known bool) {
	c := r.cache
	c.mu.Lock()
	defer c.mu.Unlock()
	s := c.states[string(owner)]
	if s == nil {
		return nil, false
	}
	if s.window == nil {
		c.unread.queue.MoveToBack(s.place)
	}
	return s.get(key, kind, hash, r.snapshot)
}

// keep lets add change a state, unless a commit after the snapshot may have written one of the hashed keys and ranges.
func (r Reader) keep(owner []byte, add func(s *state, since uint64), hashes ...uint32) {
	c := r.cache
	c.mu.Lock()
	defer c.mu.Unlock()
	if since := c.since(hashes...); since <= r.snapshot {
		s := c.stateOf(string(owner))
		add(s, since)
		s.count()
		c.evict(0)
	}
}

func (r Reader) keepRecord(owner, key, value []byte, hash uint32) {
	r.keep(owner, func(s *state, since uint64) { s.put(record{key: string(key), value: value, since: since, hash: hash}) }, hash)
}

// missedName counts a look-up of a name that found nothing. After several, it fills the filter of the session with that prefix.
func (r Reader) missedName(owner, prefix []byte) {
	var ranges [session.RecKey - session.RecMessage + 1]uint32
	first := append(slices.Clip(prefix), 0)
	for i := range ranges {
		first[len(prefix)] = session.RecKey - byte(i)
		ranges[i] = r.cache.hash(first)
	}
	due := false
	r.keep(owner, func(s *state, _ uint64) {
		s.names.missed++
		due = s.names.unknown() && s.names.missed%namesMissed == 0
	}, ranges[:]...) // the scan of an outdated snapshot would be in vain
	if !due {
		return
	}
	all := names{whole: true}
	for e, err := range r.store.Scan(prefix, first, false) {
		if err != nil || all.givenUp { // whoever needs a damaged record gets its error
			r.keep(owner, func(s *state, _ uint64) { s.names = names{givenUp: true} })
			return
		}
		if !isName(e.Key[len(prefix)]) {
			break
		}
		all.add(r.cache.hash(e.Key))
	}
	r.keep(owner, func(s *state, since uint64) { s.names = all; s.names.since = since }, ranges[:]...)
}

// Scan implements [session.Reader].
func (r Reader) Scan(prefix, from []byte, reverse bool) iter.Seq2[session.Entry, error] {
	var x context
	if owner, within, kind := session.OwnerOfKey(prefix); kind == session.RecRegister && !reverse {
		x = r.context(owner, within)
	}
	if !x.holds(r.snapshot) {
		return r.store.Scan(prefix, from, reverse)
	}
	first, _ := x.search(from)
	values := x.values[first:]
	return func(yield func(session.Entry, error) bool) {
		for _, e := range values {
			if bytes.HasPrefix(e.Key, prefix) && !yield(e, nil) {
				return
			}
		}
	}
}

// context returns the context whose keys have a prefix, and reads it if the state does not know it.
func (r Reader) context(owner, prefix []byte) (x context) {
	if r.keep(owner, func(s *state, _ uint64) { x = s.context }); !x.unknown() {
		return x
	}
	x.whole = true
	for e, err := range r.store.Scan(prefix, nil, false) {
		if err != nil { // the caller scans the store, and gets the error if it needs this record
			return context{}
		}
		if x.put(e.Key, e.Value); x.givenUp {
			break
		}
	}
	r.keep(owner, func(s *state, since uint64) { s.context = x; s.context.since = since }, r.cache.hash(prefix))
	return x
}

// Stored is a [Reader] that asks the states only which keys are absent. It reads each value from the store, so it finds
// damage that a kept record would hide.
type Stored Reader

// Get implements [session.Reader].
func (r Stored) Get(key []byte) ([]byte, error) {
	owner, _, kind := session.OwnerOfKey(key)
	hash := r.cache.hash(key)
	if value, known := Reader(r).find(owner, key, kind, hash); known && value == nil {
		return nil, nil
	}
	value, err := r.store.Get(key)
	if value == nil && err == nil && !isName(kind) {
		Reader(r).keepRecord(owner, key, nil, hash)
	}
	return value, err
}

// Scan implements [session.Reader].
func (r Stored) Scan(prefix, from []byte, reverse bool) iter.Seq2[session.Entry, error] {
	return r.store.Scan(prefix, from, reverse)
}
