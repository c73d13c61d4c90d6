package store

import (
	"fmt"
	"log/slog"

	"github.com/causeway-sync/causeway/internal/store/badgerdb"
	"github.com/causeway-sync/causeway/internal/store/disk"
	"github.com/causeway-sync/causeway/internal/store/kv"
)

// commitBatch makes b durable in the journal and shows it to readers. An error that is not
// [ErrFailed] says that nothing was written.
func (s *Store) commitBatch(b *kv.Batch) error { return s.commitWith(b, nil) }

// commitWith is commitBatch with a drop that Badger carries out before it takes b. The drop may be nil.
func (s *Store) commitWith(b *kv.Batch, drop *badgerdb.Drop) error {
	if b.Size().Entries == 0 {
		return nil
	}
	large := s.large(b.Size())
	if large {
		s.lengthy.Add(1)
		defer s.lengthy.Add(-1)
	}
	next := s.commit + 1
	atOnce := large || drop != nil // a large commit is to free its memory and its room in the journal
	if err := s.prepare(next, b, atOnce); err != nil {
		return err
	}
	if err := s.write(next, b); err != nil {
		return s.fail(err)
	}
	if err := s.failure(); err != nil { // Badger cannot take it
		return err
	}
	s.commit = next
	if !s.opt.NoHighWater {
		// Not synced: the journal tells itself what a power cut leaves of it.
		if err := s.high.advance(next, 0, false); err != nil {
			return s.fail(err)
		}
	}
	s.cache.Commit(next, b)
	s.show(func(now *snapshot) *snapshot {
		return &snapshot{base: now.base, tables: now.tables, number: next}
	})
	s.counters.commits.Store(next)
	s.counters.groups.Add(1)
	if atOnce {
		s.active.drop = drop
		s.handOver(kv.Size{})
	}
	return nil
}

// fewEntries go into the memtable in less time than it takes to wake another thread.
const fewEntries = 256

// write syncs the prepared record of the journal, and puts b into the memtable, where no reader sees it yet.
// For a large batch both run side by side.
func (s *Store) write(number uint64, b *kv.Batch) error {
	if b.Size().Entries <= fewEntries {
		s.active.put(number, b.All(), b.Size())
		return s.journal.Write()
	}
	synced := make(chan error, 1)
	go func() { synced <- s.journal.Write() }()
	s.active.put(number, b.All(), b.Size())
	return <-synced
}

// prepare makes room for a commit. After an error nothing is written, and a later commit may
// succeed.
func (s *Store) prepare(next uint64, b *kv.Batch, atOnce bool) error {
	if err := s.ready(); err != nil {
		return err
	}
	if !s.takes(s.active, b.Size()) { // which is so for every large commit
		if err := s.turn(b.Size()); err != nil {
			return err
		}
	}
	if atOnce { // it is handed over as soon as it is written
		if err := s.flushed(); err != nil {
			return err
		}
	}
	if err := s.journal.Prepare(next, s.codec.forJournal(next, b.All())); err != nil {
		return disk.Short(err)
	}
	return nil
}

// fail puts the store out of writing. The first cause stays.
func (s *Store) fail(cause error) error {
	err := fmt.Errorf("%w: %w", ErrFailed, cause)
	if s.failed.CompareAndSwap(nil, &err) {
		close(s.broken)
		s.log.Error("store takes no more writes", slog.Any("error", cause))
	}
	return s.failure()
}

func (s *Store) failure() error {
	if err := s.failed.Load(); err != nil {
		return *err
	}
	return nil
}
