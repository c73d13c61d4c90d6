package kv

import (
	"bytes"
	"errors"
	"iter"
	"slices"
	"sort"

	"github.com/causeway-sync/causeway/internal/session"
)

// Scan is described at [session.Reader]. Its cost follows the entries that it yields, however many writes are pending.
func (b *Batch) Scan(prefix, from []byte, reverse bool) iter.Seq2[session.Entry, error] {
	return func(yield func(session.Entry, error) bool) {
		before := b.writes
		guarded := func(e session.Entry, err error) bool {
			if err == nil && b.writes != before {
				err = ErrScanDisturbed
			}
			return yield(e, err) && err == nil
		}
		b.merge(prefix, from, reverse, guarded)
	}
}

// merge walks the base and the pending values side by side; pending writes win.
func (b *Batch) merge(prefix, from []byte, reverse bool, yield func(session.Entry, error) bool) {
	b.order()
	over := NewOverlay(b.values(prefix, from, reverse), reverse, yield)
	before := b.writes
	var passed run // the latest entries of the base, as far as pending writes hide them
	end := func() {
		if passed.length >= runMin && b.writes == before && !b.shared {
			b.hidden.add(passed.first, passed.last)
		}
		passed = run{}
	}
	defer end()
	for again := true; again; {
		again = false
		for e, err := range b.base.Scan(prefix, from, reverse) {
			if err != nil {
				if key := b.overwritten(err); key != nil && !reverse && bytes.Compare(key, from) >= 0 {
					from, again = append(bytes.Clone(key), 0), true
					break
				}
				yield(session.Entry{}, err)
				return
			}
			replaced, more := over.Before(e.Key)
			if !more {
				return
			}
			at, pending := b.index[string(e.Key)]
			if !replaced && !(pending && b.pending[at].Deleted) {
				if end(); !yield(e, nil) {
					return
				}
				continue
			}
			passed.extend(b.pending[at].Key, 1)
			if far, ok := b.hidden.end(passed.last, reverse); ok && b.writes == before {
				passed.extend(far, runMin)
				from, again = []byte(far), true
				break
			}
		}
	}
	over.Rest()
}

// How many pending keys a scan looks up at once: at first, and at most. Many scans end at their first entry.
const (
	pageFirst = 4
	pageMost  = 256
)

// values returns a function that gives the pending writes that are no deletions, in the order of a scan.
func (b *Batch) values(prefix, from []byte, reverse bool) func() (Write, bool) {
	within, next, bounded := string(prefix), string(from), from != nil
	var buffer, page []string
	size, more := pageFirst, b.keys.Len() > 0
	return func() (Write, bool) {
		if len(page) == 0 && more {
			buffer, more = buffer[:0], false
			for key := range b.keys.Scan(within, next, bounded, reverse) {
				if len(buffer) == size {
					next, more = key, true
					break
				}
				buffer = append(buffer, key)
			}
			page, size, bounded = buffer, min(4*size, pageMost), true
		}
		if len(page) == 0 {
			return Write{}, false
		}
		key := page[0]
		page = page[1:]
		return b.pending[b.index[key]], true
	}
}

// Order puts the keys in order, which a scan would do otherwise. Until the next write, any number of goroutines may
// read the batch then.
func (b *Batch) Order() {
	b.order()
	b.shared = true
}

func (b *Batch) order() {
	if b.ordered == len(b.pending) {
		return
	}
	for _, w := range b.pending[b.ordered:] {
		if !w.Deleted {
			b.keys.Insert(w.Key)
		}
	}
	b.ordered = len(b.pending)
}

// run is a series of neighbouring entries of the base, in the order of a scan.
type run struct {
	first, last string
	length      int
}

// runMin is the shortest run that is worth remembering: skipping it costs a new scan of the base.
const runMin = 32

func (r *run) extend(key string, entries int) {
	if r.length == 0 {
		r.first = key
	}
	r.last, r.length = key, r.length+entries
}

// spans are ranges of keys in which a batch has a pending write for every entry of its base, so that scans can skip the
// base there. A transaction that rebuilds a session deletes all its records and then scans for each op: without spans,
// each of these scans would step over all the deleted records.
//
// Invariant: the ranges rise and do not overlap.
type spans []span

// span includes both ends.
type span struct{ low, high string }

// find returns the index of the first span that does not end before key.
func (s spans) find(key string) int {
	return sort.Search(len(s), func(i int) bool { return s[i].high >= key })
}

// end returns the far end of the span that contains key. ok is false if there is no such span, or if key is its end.
func (s spans) end(key string, reverse bool) (far string, ok bool) {
	i := s.find(key)
	if i == len(s) || s[i].low > key {
		return "", false
	}
	if far = s[i].high; reverse {
		far = s[i].low
	}
	return far, far != key
}

// add adds the range between two keys, and joins it with those that it overlaps.
func (s *spans) add(a, b string) {
	joined := span{min(a, b), max(a, b)}
	from := s.find(joined.low)
	to := from
	for ; to < len(*s) && (*s)[to].low <= joined.high; to++ {
		joined = span{min(joined.low, (*s)[to].low), max(joined.high, (*s)[to].high)}
	}
	*s = slices.Replace(*s, from, to, joined)
}

// overwritten returns the key of a damaged record that a pending write replaces or deletes, or nil. A repair scans forward over
// the records that it is writing again.
func (b *Batch) overwritten(err error) []byte {
	if bad, damaged := errors.AsType[*session.CorruptError](err); damaged {
		if _, pending := b.index[string(bad.Key)]; pending {
			return bad.Key
		}
	}
	return nil
}
