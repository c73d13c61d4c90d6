package store

import (
	"bytes"
	"errors"
	"fmt"
	"iter"
	"runtime/debug"
	"slices"
	"sync/atomic"

	badger "github.com/dgraph-io/badger/v4"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store/badgerdb"
	"github.com/causeway-sync/causeway/internal/store/kv"
)

// snapshot is what was committed up to some moment: what Badger has, and later commits in
// memtables. Many readers share it; they neither wait for a commit nor see half of it.
type snapshot struct {
	base   *base
	tables []*memtable // the latest one first
	number uint64      // of the last commit that it shows
	refs   int
}

// base is a read transaction that snapshots share until Badger has more.
type base struct {
	db   *database
	txn  *badger.Txn
	refs int

	kept     atomic.Pointer[memtable] // see [base.dropped]
	outdated atomic.Pointer[error]    // why kept is not complete
}

// hold takes a share in the present snapshot.
func (s *Store) hold() *snapshot {
	s.snapMu.Lock()
	defer s.snapMu.Unlock()
	s.snap.refs++
	return s.snap
}

// share takes a further share in a snapshot that the caller holds.
func (s *Store) share(snap *snapshot) *snapshot {
	s.snapMu.Lock()
	defer s.snapMu.Unlock()
	snap.refs++
	return snap
}

// drop gives a share back; the last one ends the snapshot.
func (s *Store) drop(snap *snapshot) {
	s.snapMu.Lock()
	defer s.snapMu.Unlock()
	s.end(snap)
}

// show puts a snapshot in place that next makes of the present one, which is nil at first.
func (s *Store) show(next func(now *snapshot) *snapshot) {
	s.snapMu.Lock()
	defer s.snapMu.Unlock()
	last := s.snap
	s.snap = next(last)
	s.snap.refs = 1
	if s.snap.base.refs++; s.snap.base.refs == 1 {
		s.bases[s.snap.base] = true
	}
	if last != nil {
		s.end(last)
	}
}

// retire gives back the store's own share.
func (s *Store) retire() {
	s.snapMu.Lock()
	defer s.snapMu.Unlock()
	if s.snap != nil {
		s.end(s.snap)
		s.snap = nil
	}
}

// end is drop for who has snapMu.
func (s *Store) end(snap *snapshot) {
	if snap.refs--; snap.refs > 0 {
		return
	}
	if snap.base.refs--; snap.base.refs == 0 {
		delete(s.bases, snap.base)
		snap.base.txn.Discard()
		snap.base.db.bases.Add(-1)
	}
}

// reader is a [session.Reader] over a snapshot. It may be used by several
// goroutines.
type reader struct {
	store *Store
	snap  *snapshot
}

// recent gives the last write at key that Badger does not have.
func (r reader) recent(key []byte) (w kv.Write, found bool) {
	for _, table := range r.snap.tables {
		if w, found = table.get(key, r.snap.number); found {
			return w, true
		}
	}
	return w, false
}

// readTries is how often a value is looked up before it counts as damaged: the
// value log's collector may move it between the look-up and the read.
const readTries = 3

// Get is described at [session.Reader].
func (r reader) Get(key []byte) ([]byte, error) {
	if len(key) == 0 {
		return nil, kv.ErrEmptyKey
	}
	if w, found := r.recent(key); found {
		return owned(w), nil
	}
	err := r.snap.base.db.Check().Cover(key, key)
	if err != nil {
		return nil, err
	}
	var value []byte
	for range readTries {
		if value, err = r.get(key); err == nil {
			break
		}
	}
	kept, outdated := r.snap.base.dropped()
	if outdated != nil {
		return nil, outdated
	}
	if kept != nil {
		if w, found := kept.get(key, 0); found {
			return owned(w), nil
		}
	}
	if err == nil {
		return value, nil
	}
	return nil, r.snap.base.db.Check().Explain(err)
}

func (r reader) get(key []byte) (value []byte, err error) {
	defer func() { err = caught(recover(), key, err) }()
	defer debug.SetPanicOnFault(debug.SetPanicOnFault(true))
	r.store.counters.lookups.Add(1)
	item, err := r.snap.base.txn.Get(key)
	if errors.Is(err, badger.ErrKeyNotFound) {
		return nil, nil
	}
	if err != nil {
		return nil, kv.Damaged(key, err)
	}
	return r.store.codec.valueOf(key, item)
}

// owned gives the value of a write to a caller, nil if it is deleted.
func owned(w kv.Write) []byte {
	if w.Deleted {
		return nil
	}
	return append(make([]byte, 0, len(w.Value)), w.Value...)
}

// pending gives what a scan finds in the memtables, and in kept, which may be nil.
func (r reader) pending(kept *memtable, prefix, from []byte, reverse bool) pending {
	all := func() (w kv.Write, ok bool) { return w, false }
	if kept != nil {
		all = kept.scan(prefix, from, reverse, 0)
	}
	for _, table := range slices.Backward(r.snap.tables) {
		all = newer(table.scan(prefix, from, reverse, r.snap.number), all, reverse)
	}
	return all
}

// Scan is described at [session.Reader].
func (r reader) Scan(prefix, from []byte, reverse bool) iter.Seq2[session.Entry, error] {
	return func(yield func(session.Entry, error) bool) {
		c, err := r.cursor(prefix, from, reverse)
		if err != nil {
			yield(session.Entry{}, err)
			return
		}
		defer c.close()
		kept, err := r.snap.base.dropped()
		if err != nil {
			yield(session.Entry{}, err)
			return
		}
		over := kv.NewOverlay(r.pending(kept, prefix, from, reverse), reverse, func(e session.Entry, err error) bool {
			e.Value = append(make([]byte, 0, len(e.Value)), e.Value...)
			return yield(e, err)
		})
		for {
			e, ok, err := c.next()
			if !ok && err == nil {
				over.Rest()
				return
			}
			covered, more := false, true
			if e.Key != nil {
				covered, more = over.Before(e.Key)
			}
			switch {
			case !more:
				return
			case covered: // also a damaged record that was written again
			case err != nil:
				yield(session.Entry{}, err)
				return
			case !yield(e, nil):
				return
			}
		}
	}
}

// cursor is a Badger iterator within a prefix. Values are read one by one:
// Badger's prefetching reads them in goroutines, where a panic over damaged
// bytes could not be caught.
type cursor struct {
	it      *badger.Iterator
	started bool
	start   []byte
	prefix  []byte
	reverse bool
	check   *badgerdb.TableCheck
	codec   *codec
	at      []byte // the key up to which check has covered the scan
}

func (r reader) cursor(prefix, from []byte, reverse bool) (*cursor, error) {
	c, err := r.iterate(prefix, from, reverse)
	if err != nil {
		return nil, r.snap.base.db.Check().Explain(err)
	}
	c.reverse, c.check, c.at, c.codec = reverse, r.snap.base.db.Check(), c.start, &r.store.codec
	return c, nil
}

func (r reader) iterate(prefix, from []byte, reverse bool) (c *cursor, err error) {
	defer func() { err = caught(recover(), prefix, err) }()
	defer debug.SetPanicOnFault(debug.SetPanicOnFault(true))
	r.store.counters.lookups.Add(1)
	start := from
	if !reverse {
		if string(from) < string(prefix) {
			start = prefix
		}
		o := badger.IteratorOptions{Prefix: prefix}
		return &cursor{it: r.snap.base.txn.NewIterator(o), start: start, prefix: prefix}, nil
	}
	if from == nil || string(from) > string(prefix) && !bytes.HasPrefix(from, prefix) {
		start = after(prefix) // itself is stepped over in next
	}
	// Without Prefix: Badger's iterator would end at once on a start behind it.
	o := badger.IteratorOptions{Reverse: true}
	return &cursor{it: r.snap.base.txn.NewIterator(o), start: start, prefix: prefix}, nil
}

// next gives the next entry; ok is false at the end.
func (c *cursor) next() (e session.Entry, ok bool, err error) {
	if !c.check.Pending() {
		return c.step()
	}
	if !c.started && c.start != nil { // Badger then finds these blocks in the cache; see verifyTableEnd in badgerdb
		if err := c.check.Cover(c.start, c.start); err != nil {
			return session.Entry{}, false, err
		}
	}
	e, ok, err = c.step()
	if err != nil {
		if other := c.check.Explain(err); other != err {
			return session.Entry{}, false, other
		}
		return e, false, err
	}
	// Badger passes over a damaged block in silence, so all blocks up to the entry, or to the end, must be sound.
	low, high := c.at, e.Key
	switch {
	case c.reverse && ok:
		low, high = e.Key, c.at
	case c.reverse:
		low, high = c.prefix, c.at
	case !ok:
		high = after(c.prefix)
	}
	if err := c.check.Cover(low, high); err != nil {
		return session.Entry{}, false, err
	}
	c.at = bytes.Clone(e.Key) // the caller owns the entry
	return e, ok, nil
}

// step is next without regard to the tables that are not verified yet.
func (c *cursor) step() (e session.Entry, ok bool, err error) {
	at := c.prefix
	defer func() { err = caught(recover(), at, err) }()
	defer debug.SetPanicOnFault(debug.SetPanicOnFault(true))
	switch {
	case c.started:
		c.it.Next()
	case c.start == nil:
		c.it.Rewind()
	default:
		c.it.Seek(c.start)
	}
	if !c.started && c.it.Valid() && string(c.it.Item().Key()) == string(after(c.prefix)) {
		c.it.Next() // a reverse scan began at the key behind the prefix
	}
	c.started = true
	if !c.it.ValidForPrefix(c.prefix) {
		return session.Entry{}, false, nil
	}
	item := c.it.Item()
	at = item.KeyCopy(nil)
	value, err := c.codec.valueOf(at, item)
	if err != nil {
		return session.Entry{Key: at}, false, err
	}
	return session.Entry{Key: at, Value: value}, true, nil
}

func (c *cursor) close() { c.it.Close() }

// caught turns a panic within Badger into damage at key. What is caught is
// damaged bytes that Badger trusts, and a disk that fails under a mapped file.
func caught(cause any, key []byte, err error) error {
	if cause == nil {
		return err
	}
	return kv.Damaged(key, fmt.Errorf("badger panicked: %v", cause))
}

// after gives a key behind all keys with prefix, or nil if there is none.
func after(prefix []byte) []byte {
	end := append([]byte(nil), prefix...)
	for i := len(end) - 1; i >= 0; i-- {
		if end[i] != 0xff {
			end[i]++
			return end[:i+1]
		}
	}
	return nil
}
