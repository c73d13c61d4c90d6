package store

import (
	"fmt"
	"iter"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store/journal"
	"github.com/causeway-sync/causeway/internal/store/kv"
)

// A large commit is one that Badger cannot take in one transaction. It is one record of the journal, and has a memtable
// of its own. Badger takes it in parts, and only the last part has the commit's number. Until then readers see Badger
// as it was before the first part, and after a crash the whole record is replayed.

// partBytes bounds the keys and values of one part, which are copied for Badger.
const partBytes = 4 << 20

// large reports whether Badger has to take so much in several parts.
func (s *Store) large(size kv.Size) bool { return !s.fits(size) || size.Payload > kv.MaxCommitBytes }

// admitLarge decides whether the large transaction that a request has just ended may be committed. If so, it takes
// the writes that change nothing out of g: a session that is rebuilt has most of its records as they were.
func (s *Store) admitLarge(g *group, r *request) error {
	changed := g.batch.Changed(reader{store: s, snap: g.snap})
	switch size := changed.Size(); {
	case !s.large(size):
	case r.bulk:
		if err := s.space.admitBulk(size); err != nil {
			return err
		}
	case size.Memory() > kv.MaxCommitBytes && !s.fits(size):
		return ErrTooBig
	}
	g.batch = changed
	return nil
}

// parts splits writes into transactions of Badger. A part is valid until the next one is asked for.
func (s *Store) parts(writes iter.Seq[kv.Write]) iter.Seq2[[]kv.Write, kv.Size] {
	return func(yield func([]kv.Write, kv.Size) bool) {
		var part []kv.Write
		var size kv.Size
		for w := range writes {
			if more := size.With(w, s.limits.threshold); len(part) > 0 && (!s.fits(more) || more.Payload > partBytes) {
				if !yield(part, size) {
					return
				}
				part, size = part[:0], kv.Size{}
			}
			part, size = append(part, w), size.With(w, s.limits.threshold)
		}
		yield(part, size)
	}
}

// storeParts is [Store.store] for a large commit. write writes one transaction, and marks go into the last one.
func (s *Store) storeParts(m *memtable, marks []kv.Write, write func(iter.Seq[kv.Write], kv.Size, ...kv.Write) error) error {
	partial := kv.Write{Key: string(partialKey), Value: journal.Stamp(m.last, s.salt)}
	for part, size := range s.parts(m.sorted()) {
		if err := write(slices.Values(part), size, partial); err != nil {
			return err
		}
	}
	done := kv.Write{Key: partial.Key, Deleted: true}
	return write(slices.Values([]kv.Write{done}), kv.Size{}.With(done, s.limits.threshold), marks...)
}

// admitBulk returns an [ErrReserve] unless a large commit leaves the room that writes of class [Sync] need.
func (g *gauge) admitBulk(size kv.Size) error {
	// What lies in Badger's tables is there twice while the tables are compacted.
	stored := uint64(size.Outside) + 2*(uint64(size.Inline)+uint64(size.Entries)*tableEntryBytes)
	journaled := uint64(size.Payload)
	g.mu.Lock()
	defer g.mu.Unlock()
	g.at = time.Time{}
	g.look()
	g.at = time.Time{} // the commit outdates this look
	if g.mappable < addressesSync+stored+uint64(size.Memory()) {
		return fmt.Errorf("%w: %w", ErrReserve, ErrAddresses)
	}
	if need := g.reserve/2 + journaled + stored; g.err == nil && g.left < need {
		return fmt.Errorf("%w: %d bytes free, want %d for a commit of %d bytes", ErrReserve, g.left, need, size.Payload)
	}
	return nil
}

// tableEntryBytes is about what an entry takes in a table of Badger beside its key and value.
const tableEntryBytes = 24

// narrowStep is by how much a bulk transaction of a 32-bit process grows between two looks at the addresses that are left.
const narrowStep = 8 << 20

// withinAddresses wraps the function of a bulk transaction, so that its writes fail before a 32-bit process runs out of
// addresses. Go would end the process, and after the next start the same transaction would end it again.
func (g *gauge) withinAddresses(fn func(session.Tx) error) func(session.Tx) error {
	if g.addresses == nil {
		return fn
	}
	return func(tx session.Tx) error {
		return fn(&narrowTx{Batch: tx.(*kv.Batch), addresses: g.addresses, next: narrowStep})
	}
}

type narrowTx struct {
	*kv.Batch
	addresses func() (uint64, error)
	next      int64 // the size at which to look again
}

// Put is described at [session.Tx].
func (t *narrowTx) Put(key, value []byte) error {
	if err := t.room(); err != nil {
		return err
	}
	return t.Batch.Put(key, value)
}

// Delete is described at [session.Tx].
func (t *narrowTx) Delete(key []byte) error {
	if err := t.room(); err != nil {
		return err
	}
	return t.Batch.Delete(key)
}

// room wants as many addresses again as the transaction has taken: the heap doubles before its garbage is collected.
func (t *narrowTx) room() error {
	taken := t.Size().Memory()
	if taken < t.next {
		return nil
	}
	if left, err := t.addresses(); err == nil && left < addressesSync+uint64(taken) { // what cannot be asked admits
		return fmt.Errorf("%w: %w", ErrReserve, ErrAddresses)
	}
	t.next = taken + narrowStep
	return nil
}
