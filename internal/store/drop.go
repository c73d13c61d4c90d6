package store

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	badger "github.com/dgraph-io/badger/v4"

	"github.com/causeway-sync/causeway/internal/store/badgerdb"
	"github.com/causeway-sync/causeway/internal/store/kv"
)

// Badger can only drop all versions of all keys with a prefix, the live ones too. So a drop is a commit that writes the
// live records again, and Badger drops the prefixes just before it takes that commit. Until then readers find the records
// in the memtable, and after a crash any release replays them from the journal.

// dropKeys takes the stale versions of a drop's keys out of Badger. What the store shows does not change.
func (s *Store) dropKeys(ctx context.Context, d *badgerdb.Drop) error {
	if err := s.space.fits(d.Room()); err != nil { // without room, Badger would wait while it keeps all readers out
		return err
	}
	return s.flushAfter(ctx, func() error {
		snap := s.hold()
		defer s.drop(snap)
		r := reader{store: s, snap: snap}
		live := kv.NewBatch(r, s.limits.threshold)
		for _, prefix := range d.Prefixes {
			if err := live.Delete(prefix); err != nil { // see the hazard at [badgerdb.Drop.Do]
				return err
			}
			for e, err := range r.Scan(prefix, nil, false) {
				if err == nil {
					err = live.Put(e.Key, e.Value)
				}
				if err != nil {
					return err
				}
			}
		}
		return s.commitWith(live, d)
	})
}

// How long a drop waits for open scans: if commits wait for the drop, and otherwise.
const (
	dropPatienceBusy = 500 * time.Millisecond
	dropPatience     = 10 * time.Second
)

// dropBefore carries out the drop of a memtable, and returns what Badger is to take of the memtable, also with an error.
// It needs [Store.writing].
func (s *Store) dropBefore(m *memtable) (*memtable, error) {
	for _, snap := range s.holdBases() {
		s.keepDropped(snap, m.drop)
		s.drop(snap)
	}
	began := time.Now()
	patient := func() bool {
		return time.Since(began) < dropPatienceBusy || !s.flushWanted.Load() && time.Since(began) < dropPatience
	}
	if err := m.drop.Do(s.writeAside, patient); err != nil {
		return m, err
	}
	needed := slices.DeleteFunc(slices.Collect(m.all()), func(w kv.Write) bool {
		return w.Deleted && m.drop.Covers([]byte(w.Key)) // a tombstone would bring the key back to the disk
	})
	rest := newMemtable(0, len(needed))
	rest.put(m.last, slices.Values(needed), m.size)
	return rest, nil
}

// writeAside writes entries that no reader sees straight to Badger. It needs [Store.writing].
//
// It writes the number of the last commit again too. If no entry of a transaction stayed, the next start would take the gap
// in Badger's versions for damage.
func (s *Store) writeAside(entries []*badger.Entry) error {
	outside := 0
	for _, e := range entries {
		outside += kv.Outside(len(e.Key), len(e.Value), s.limits.threshold)
	}
	if err := cmp.Or(s.failure(), s.db().MakeRoom(outside)); err != nil {
		return err
	}
	err := s.db().Update(func(txn *badger.Txn) error {
		if err := s.db().Check().VerifyKey(commitKey, txn.ReadTs()); err != nil {
			return err
		}
		item, err := txn.Get(commitKey)
		if err != nil {
			return err
		}
		number, err := item.ValueCopy(nil)
		for _, e := range append(entries, badger.NewEntry(commitKey, number)) {
			err = errors.Join(err, txn.SetEntry(e))
		}
		return err
	})
	if err != nil {
		return s.fail(err)
	}
	return s.failure()
}

// holdBases returns a snapshot without memtables for each base that is in use.
func (s *Store) holdBases() (held []*snapshot) {
	s.snapMu.Lock()
	defer s.snapMu.Unlock()
	for b := range maps.Keys(s.bases) {
		b.refs++
		held = append(held, &snapshot{base: b, refs: 1})
	}
	return held
}

// ErrOutdated ends a view, such as that of a backup, whose records a compaction has removed and could not keep in memory.
var ErrOutdated = errors.New("store: too much was erased during this read; begin it again")

// keptMemtables bounds what is kept for one base, in multiples of [tableBytes].
const keptMemtables = 32

// keepDropped copies into memory what a base shows of the keys that are about to be dropped. So no reader holds up a
// compaction, and no compaction changes what a reader sees.
func (s *Store) keepDropped(snap *snapshot, d *badgerdb.Drop) {
	b := snap.base
	b.kept.CompareAndSwap(nil, newMemtable(keptMemtables*tableBytes(s.opt.Profile), 0))
	kept := b.kept.Load()
	for _, prefix := range d.Prefixes {
		for e, err := range (reader{store: s, snap: snap}).Scan(prefix, nil, false) {
			if err != nil || kept.left < 0 {
				cause := ErrOutdated
				if err != nil { // not wrapped: the record may be sound in the present state, and then needs no repair
					cause = fmt.Errorf("%w (%v)", ErrOutdated, err)
				}
				b.outdated.CompareAndSwap(nil, &cause)
				return
			}
			if _, has := kept.get(e.Key, 0); !has {
				w := kv.Write{Key: string(e.Key), Value: append([]byte{}, e.Value...)}
				kept.put(0, slices.Values([]kv.Write{w}), kv.Size{}.With(w, s.limits.threshold))
			}
		}
	}
}

// dropped returns the records of a base that Badger may no longer have, or nil. A reader calls it after it has read from
// Badger or opened its iterator, because a drop can begin at any moment.
func (b *base) dropped() (*memtable, error) {
	if cause := b.outdated.Load(); cause != nil {
		return nil, *cause
	}
	return b.kept.Load(), nil
}
