package store

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"runtime/debug"
	"time"

	badger "github.com/dgraph-io/badger/v4"

	"github.com/causeway-sync/causeway/internal/store/kv"
)

// Compact removes from the disk all that was deleted or replaced before the call, and writes all values with the present
// key. Reads and writes go on meanwhile. It needs [Store.Run], and room for a second copy of the live records.
//
// Badger cannot say when a value has left its tables, its write-ahead files and its value log. So the live records are
// copied into a new database, and the old database is removed. A crash at any moment leaves one of the two, whole.
//
// After each step of the copy, Compact pauses for as long as rest says. rest is told how long the step took.
func (s *Store) Compact(ctx context.Context, rest func(worked time.Duration) time.Duration) error {
	s.life.RLock()
	defer s.life.RUnlock()
	if s.closed {
		return ErrClosed
	}
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	go func() {
		select {
		case <-s.ended:
			cancel(ErrClosed)
		case <-s.broken:
			cancel(s.failure())
		case <-ctx.Done():
		}
	}()
	if err := s.upkeep.enter(ctx); err != nil {
		return err
	}
	defer s.upkeep.leave()
	defer s.Remeasure()
	if err := s.removeFormer(ctx); err != nil { // of a call that was cancelled
		return fmt.Errorf("remove the former database: %w", err)
	}
	if err := s.wipeJournal(ctx); err != nil {
		return fmt.Errorf("wipe the journal: %w", err)
	}
	err := s.replaceDatabase(ctx, rest)
	if errors.Is(context.Cause(ctx), ErrClosed) || s.failure() != nil { // Close or the next start removes what is left over
		return cmp.Or(err, s.failure(), ErrClosed)
	}
	return errors.Join(err, s.removeFormer(ctx))
}

// wipeJournal has Badger take all commits, and overwrites both files of the journal. Writes can turn the journal between
// the two turns here, so the files are marked, and whichever turn comes to a file wipes it.
func (s *Store) wipeJournal(ctx context.Context) error {
	err := s.turnJournal(ctx, true)
	if err == nil {
		err = s.turnJournal(ctx, false)
	}
	if err == nil && (s.files[0].stale.Load() || s.files[1].stale.Load()) {
		err = errors.New("one of its files could not be overwritten")
	}
	return err
}

// turnJournal begins the other file of the journal, and waits until Badger has all earlier commits.
func (s *Store) turnJournal(ctx context.Context, markStale bool) error {
	var job *flushJob
	turned := make(chan error, 1)
	turn := func() {
		err := s.flushed()
		if err == nil && s.commit > 0 {
			if markStale {
				s.files[0].stale.Store(true)
				s.files[1].stale.Store(true)
			}
			s.active.last = s.commit // also if it is empty: the file has earlier commits
			s.handOver(kv.Size{})
			job = s.flushing
		}
		turned <- err
	}
	select {
	case s.turns <- turn:
	case <-ctx.Done():
		return context.Cause(ctx)
	}
	if err := <-turned; job == nil {
		return err
	}
	select {
	case <-job.ended:
	case <-ctx.Done():
		return context.Cause(ctx)
	}
	if !job.taken {
		return cmp.Or(s.failure(), ErrClosed)
	}
	return job.wipeErr
}

// replaceDatabase copies the live records and goes on with the copy. Whichever database is not needed afterwards is
// left in s.former.
func (s *Store) replaceDatabase(ctx context.Context, rest func(time.Duration) time.Duration) error {
	old := s.db()
	use, err := s.usage(ctx)
	if err != nil {
		return err
	}
	c := &copying{store: s, next: []byte{}, floor: s.space.reserve}
	if s.Remeasure(); !s.Admits(Intake) { // clients are refused already, and this may make room
		c.floor = s.space.reserve / 4
	}
	if err := c.room(use.Live + old.EmptyBytes()); err != nil {
		return err
	}
	next, err := old.OpenNext(c.fail)
	if err != nil {
		return fmt.Errorf("make the new database: %w", err)
	}
	c.to = &database{DB: next}
	s.former = c.to
	defer c.end()
	for c.next != nil {
		began := time.Now()
		if err := cmp.Or(c.locked(ctx, c.step), sleep(ctx, rest(time.Since(began)))); err != nil {
			return fmt.Errorf("copy the records: %w", err)
		}
	}
	if err := old.VerifyTables(); err != nil { // Badger passes over a damaged block in silence
		return err
	}
	return c.locked(ctx, func() error {
		c.chosen.Store(true)
		chosen, err := next.Choose()
		if c.chosen.Store(chosen); !chosen {
			return fmt.Errorf("choose the new database: %w", err)
		}
		s.current.Store(c.to)
		s.former, s.copy = old, nil
		s.show(func(now *snapshot) *snapshot {
			return &snapshot{base: c.to.newBase(), tables: now.tables, number: now.number}
		})
		if err = cmp.Or(err, c.failure()); err != nil { // both databases have all commits only as long as none is added
			return s.fail(err)
		}
		return nil
	})
}

// Usage says how much a compaction would give back.
type Usage struct {
	Live uint64 // about the bytes of the records that are in use
	Dead uint64 // about the bytes that Badger's files take beyond those, and beyond what any open database takes
}

// Usage reads all keys, but no value of the value log.
func (s *Store) Usage(ctx context.Context) (Usage, error) {
	s.life.RLock()
	defer s.life.RUnlock()
	if s.closed {
		return Usage{}, ErrClosed
	}
	return s.usage(ctx)
}

func (s *Store) usage(ctx context.Context) (use Usage, err error) {
	snap := s.hold()
	defer s.drop(snap)
	defer func() { err = caught(recover(), nil, err) }()
	defer debug.SetPanicOnFault(debug.SetPanicOnFault(true))
	r, it := reader{store: s, snap: snap}, snap.base.txn.NewIterator(badger.IteratorOptions{})
	defer it.Close()
	for it.Rewind(); it.Valid() && ctx.Err() == nil; it.Next() {
		if w, found := r.recent(it.Item().Key()); found {
			use.Live += uint64(len(w.Value))
		} else {
			use.Live += uint64(it.Item().EstimatedSize()) + tableEntryBytes
		}
	}
	all, err := snap.base.db.Allocated()
	use.Dead = all - min(all, use.Live+snap.base.db.EmptyBytes())
	return use, cmp.Or(err, context.Cause(ctx))
}
