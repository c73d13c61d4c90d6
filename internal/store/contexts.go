package store

import (
	"bytes"
	"iter"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store/kv"
)

// Bounds of a context that is kept.
const (
	contextValuesMax = 16
	contextBytesMax  = 8 << 10
)

// contexts keeps all values of the small contexts that transactions have scanned. Each patch of a context, and so each
// SET of Redis, scans the values, and a scan in Badger searches every table.
//
// It belongs to the committer. Unlike [cache] it takes the writes of a commit only when the commit has ended: it shows
// what the snapshot of the running transaction shows, so a context may be read into it at any time.
type contexts struct {
	kept  map[string]keptContext // by [session.ValuesPrefix]
	bytes int
	limit int
}

// keptContext never changes: a scan may still go through it.
type keptContext struct {
	values []session.Entry // in the order of their keys
	whole  bool            // false: the context is too large, and values is nil
}

func newContexts(limit int) *contexts {
	return &contexts{kept: map[string]keptContext{}, limit: limit}
}

func (k keptContext) size() (n int) {
	for _, e := range k.values {
		n += len(e.Key) + len(e.Value) + cacheEntryBytes
	}
	return n
}

func (k keptContext) tooLarge() bool {
	return len(k.values) > contextValuesMax || k.size() > contextBytesMax
}

// search returns the place of the first value whose key is not before key.
func (k keptContext) search(key []byte) (at int, found bool) {
	return slices.BinarySearchFunc(k.values, key, func(e session.Entry, key []byte) int { return bytes.Compare(e.Key, key) })
}

// keep stores a context, in the place of arbitrary others if there is no room, and returns it as it is stored.
func (c *contexts) keep(prefix string, k keptContext) keptContext {
	if k.tooLarge() {
		k = keptContext{}
	}
	c.forget(prefix)
	if c.bytes += len(prefix) + cacheEntryBytes + k.size(); c.bytes > c.limit {
		for other := range c.kept {
			if c.forget(other); c.bytes <= c.limit {
				break
			}
		}
	}
	c.kept[prefix] = k
	return k
}

func (c *contexts) forget(prefix string) {
	if k, ok := c.kept[prefix]; ok {
		c.bytes -= len(prefix) + cacheEntryBytes + k.size()
		delete(c.kept, prefix)
	}
}

// committed takes the writes of a commit that has ended. It shares their values.
func (c *contexts) committed(writes iter.Seq[kv.Write]) {
	if len(c.kept) == 0 {
		return
	}
	for w := range writes {
		prefix := session.ValuesPrefix(w.Key)
		switch k := c.kept[prefix]; {
		case w.Deleted:
			c.forget(prefix)
		case k.whole:
			e := session.Entry{Key: slices.Clip([]byte(w.Key)), Value: w.Value}
			at, found := k.search(e.Key)
			rest := k.values[at:]
			if found {
				rest = rest[1:]
			}
			k.values = slices.Concat(k.values[:at], []session.Entry{e}, rest)
			c.keep(prefix, k)
		}
	}
}

// get returns the value at a key, or nil if there is none. ok is false if the key is in no context that is kept.
func (c *contexts) get(key []byte) (value []byte, ok bool) {
	k := c.kept[session.ValuesPrefix(string(key))]
	if at, found := k.search(key); found {
		value = k.values[at].Value
	}
	return value, k.whole
}

// load returns a context, and reads it from r if it is not known.
func (c *contexts) load(r session.Reader, prefix string) keptContext {
	k, known := c.kept[prefix]
	if known {
		return k
	}
	k.whole = true
	for e, err := range r.Scan([]byte(prefix), nil, false) {
		if err != nil { // the caller scans r, and gets the error if it needs this record
			return keptContext{}
		}
		if k.values = append(k.values, session.Entry{Key: slices.Clip(e.Key), Value: slices.Clip(e.Value)}); k.tooLarge() {
			break
		}
	}
	return c.keep(prefix, k)
}

// scan is r.Scan. r must show the last commit that has ended.
func (c *contexts) scan(r session.Reader, prefix, from []byte, reverse bool) iter.Seq2[session.Entry, error] {
	var k keptContext
	if all := session.ValuesPrefix(string(prefix)); all != "" && !reverse {
		k = c.load(r, all)
	}
	if !k.whole {
		return r.Scan(prefix, from, reverse)
	}
	first, _ := k.search(from)
	values := k.values[first:]
	return func(yield func(session.Entry, error) bool) {
		for _, e := range values {
			if bytes.HasPrefix(e.Key, prefix) && !yield(e, nil) {
				return
			}
		}
	}
}
