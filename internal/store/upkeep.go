package store

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"github.com/causeway-sync/causeway/internal/store/badgerdb"
	"github.com/causeway-sync/causeway/internal/store/kv"
)

// maintain runs a job that replaces files of the database, while no other such job runs. The job's context also ends
// when the store stops or fails.
func (s *Store) maintain(ctx context.Context, job func(context.Context) error) error {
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
	if err := s.removeFormer(ctx); err != nil { // of a rewrite that was cancelled
		return fmt.Errorf("remove the former database: %w", err)
	}
	return job(ctx)
}

// collect gives space of the value log back, at an interval, until ctx ends.
func (s *Store) collect(ctx context.Context) {
	for due := s.db().HasSmallFiles(); due || sleep(ctx, s.opt.CollectEvery) == nil; due = false {
		if s.upkeep.enter(ctx) != nil {
			return
		}
		s.db().CollectAll(ctx, func(file badgerdb.ValueFile) error { return s.rewriteValues(ctx, file) })
		s.holdBallast()
		s.upkeep.leave()
	}
}

func (s *Store) holdBallast() {
	if err := s.space.holdBallast(); err != nil {
		s.log.Warn("no room is set aside for compactions yet", slog.Any("error", err))
	}
}

// rewriteValues has a file of the value log rewritten. Flushes wait for that, unless the file is so large that clients
// would notice; see [badgerdb.DB.Rewrite].
func (s *Store) rewriteValues(ctx context.Context, file badgerdb.ValueFile) error {
	if file.Large {
		return s.db().Rewrite(file)
	}
	return s.betweenFlushes(ctx, func() error { return s.db().Rewrite(file) })
}

// betweenFlushes calls do while Badger takes no commit. It does not wait for a flush that lacks room.
func (s *Store) betweenFlushes(ctx context.Context, do func() error) error {
	for {
		select {
		case s.writing <- struct{}{}:
			defer s.writing.leave()
			return do()
		case <-ctx.Done():
			return context.Cause(ctx)
		case <-time.After(time.Second):
		}
		if err := s.lacksRoom(); err != nil {
			return err
		}
	}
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
	if err != nil {
		return fmt.Errorf("wipe the journal: %w", err)
	}
	return nil
}

// turnJournal begins the other file of the journal, and waits until Badger has all earlier commits.
func (s *Store) turnJournal(ctx context.Context, markStale bool) error {
	return s.flushAfter(ctx, func() error {
		if s.commit == 0 {
			return nil
		}
		if markStale {
			s.files[0].stale.Store(true)
			s.files[1].stale.Store(true)
		}
		s.active.last = s.commit // also if it is empty: the file has earlier commits
		s.handOver(kv.Size{})
		return nil
	})
}

// flushAfter has the committer call begin while no commit or flush is under way. It waits for the flush that begin starts.
func (s *Store) flushAfter(ctx context.Context, begin func() error) error {
	var job *flushJob
	begun := make(chan error, 1)
	turn := func() {
		err := s.flushed()
		if err == nil {
			err = begin()
		}
		job = s.flushing
		begun <- err
	}
	select {
	case s.turns <- turn:
	case <-ctx.Done():
		return context.Cause(ctx)
	}
	if err := <-begun; err != nil || job == nil {
		return err
	}
	for {
		select {
		case <-job.ended:
			if !job.taken {
				return cmp.Or(s.failure(), ErrClosed)
			}
			return job.err
		case <-ctx.Done():
			return context.Cause(ctx)
		case <-time.After(badgerdb.RoomRetry): // the disk may have filled up meanwhile
			if err := s.space.lend(); err != nil {
				return err
			}
		}
	}
}
