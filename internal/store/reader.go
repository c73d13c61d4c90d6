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
	err := r.snap.base.db.Check().VerifyKey(key, r.snap.base.txn.ReadTs())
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
	return value, err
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
		var last []byte // the key that was yielded last; a new pass begins with it
		each := func(e session.Entry) bool {
			if bytes.Equal(e.Key, last) {
				return true
			}
			last = append(last[:0], e.Key...)
			return yield(e, nil)
		}
		err := r.scanPass(prefix, from, reverse, each)
		for errors.Is(err, badgerdb.ErrReadAgain) {
			start := from
			if last != nil {
				start = bytes.Clone(last)
			}
			err = r.scanPass(prefix, start, reverse, each)
		}
		if err != nil {
			yield(session.Entry{}, err)
		}
	}
}

// scanPass scans with one iterator of Badger's, until each returns false.
func (r reader) scanPass(prefix, from []byte, reverse bool, each func(session.Entry) bool) error {
	c, err := r.cursor(prefix, from, reverse)
	if err != nil {
		return err
	}
	defer c.close()
	kept, err := r.snap.base.dropped()
	if err != nil {
		return err
	}
	over := kv.NewOverlay(r.pending(kept, prefix, from, reverse), reverse, func(e session.Entry, _ error) bool { // memory has no errors
		e.Value = append(make([]byte, 0, len(e.Value)), e.Value...)
		return each(e)
	})
	for {
		e, ok, err := c.next()
		if !ok && err == nil {
			over.Rest()
			return nil
		}
		covered, more := false, true
		if e.Key != nil {
			covered, more = over.Before(e.Key)
		}
		switch {
		case !more:
			return nil
		case covered: // also a damaged record that was written again
		case err != nil:
			return err
		case !each(e):
			return nil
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
	check   *badgerdb.ScanCheck
	codec   *codec
}

func (r reader) cursor(prefix, from []byte, reverse bool) (c *cursor, err error) {
	defer func() { err = caught(recover(), prefix, err) }()
	defer debug.SetPanicOnFault(debug.SetPanicOnFault(true))
	r.store.counters.lookups.Add(1)
	c = &cursor{start: from, prefix: prefix, reverse: reverse, codec: &r.store.codec}
	o := badger.IteratorOptions{Prefix: prefix}
	switch {
	case reverse:
		o = badger.IteratorOptions{Reverse: true} // without Prefix: Badger's iterator would end at once on a start behind it
		if from == nil || string(from) > string(prefix) && !bytes.HasPrefix(from, prefix) {
			c.start = badgerdb.After(prefix) // itself is stepped over in step
		}
	case string(from) < string(prefix):
		c.start = prefix
	}
	txn := r.snap.base.txn
	c.check = r.snap.base.db.Check().BeginScan(badgerdb.Scan{Start: c.start, Reverse: reverse, Version: txn.ReadTs()})
	if len(c.start) > 0 { // damage that is repaired before the seek cannot make Badger panic
		if err := c.check.Reach(c.start); err != nil {
			return nil, err
		}
	}
	c.it = txn.NewIterator(o)
	return c, nil
}

// next gives the next entry; ok is false at the end. After [badgerdb.ErrReadAgain] the caller needs a new cursor.
func (c *cursor) next() (e session.Entry, ok bool, err error) {
	e, ok, err = c.step()
	// Badger passes over a damaged block in silence, so all blocks up to the entry, or to the end, must be sound.
	// After a panic e.Key is nil, which has all further blocks verified: Badger reads ahead, so the cause can be in any of them.
	reached := e.Key
	switch {
	case ok || err != nil:
	case !c.reverse:
		reached = badgerdb.After(c.prefix)
	case len(c.prefix) > 0:
		reached = c.prefix
	}
	if err := c.check.Reach(reached); err != nil {
		return session.Entry{}, false, err
	}
	return e, ok, err
}

// step is next without the verification of the tables.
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
	if !c.started && c.it.Valid() && string(c.it.Item().Key()) == string(badgerdb.After(c.prefix)) {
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
