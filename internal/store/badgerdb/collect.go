package badgerdb

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"path/filepath"
	"runtime/debug"
	"time"

	badger "github.com/dgraph-io/badger/v4"
)

// collectRatio is the share of a value log file that must be dead before the
// rest is moved out of it.
const collectRatio = 0.5

// collect gives space of the value log back, now and then, until ctx ends.
func (s *Store) collect(ctx context.Context) {
	if s.hasSmallFiles {
		s.collectAll(ctx, s.rewrite)
	}
	timer := time.NewTicker(s.opt.CollectEvery)
	defer timer.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-timer.C:
		}
		s.collectAll(ctx, s.rewrite)
	}
}

// collectAll has every file rewritten that is worth it.
func (s *Store) collectAll(ctx context.Context, rewrite func(valueFile) error) {
	if s.check.await(ctx) != nil { // the store ends, or has failed and said why
		return
	}
	before := s.counters.collected.Load()
	var err error
	for misses := 0; err == nil && ctx.Err() == nil && s.failure() == nil; {
		switch err = s.collectOnce(ctx, rewrite); {
		case err == nil:
			s.counters.collected.Add(1)
			misses = 0
		case errors.Is(err, errOtherFile) && misses < missesMax:
			misses, err = misses+1, nil
		}
	}
	if err != nil && !errors.Is(err, badger.ErrNoRewrite) && !errors.Is(err, badger.ErrRejected) && ctx.Err() == nil {
		s.log.Error("value log is not collected", slog.Any("error", err))
	}
	if s.counters.collected.Load() > before {
		debug.FreeOSMemory() // moving values takes memory that is not needed soon again
	}
}

// collectOnce has one file rewritten. It returns [badger.ErrNoRewrite] if none is worth it.
func (s *Store) collectOnce(ctx context.Context, rewrite func(valueFile) error) (err error) {
	defer func() {
		if cause := recover(); cause != nil {
			err = fmt.Errorf("badger panicked: %v", cause)
		}
	}()
	file, err := nextToCollect(filepath.Join(s.opt.Dir, "db"))
	if err != nil {
		return err
	}
	return s.keepingDeleted(ctx, file, rewrite)
}

// errOtherFile is the value with which [Store.checkRewrite] panics.
var errOtherFile = fmt.Errorf("badger picked another file: %w", badger.ErrRejected)

// missesMax is how often in a row the collector tries again after errOtherFile.
const missesMax = 3

// rewrite has Badger move the values of a file to the end of the value log, and delete the file.
//
// Badger looks up the latest version without a lock here. An old one does no harm, but the race detector objects if a
// memtable is flushed at the same time.
func (s *Store) rewrite(file valueFile) error {
	moves := min(file.size-file.dead+s.room.step, file.size) // Badger counts what is dead, but not to the byte
	return s.room.collect(moves, func() (err error) {
		defer func() {
			if cause := recover(); cause == errOtherFile {
				err = errOtherFile
			} else if cause != nil {
				err = fmt.Errorf("badger panicked: %v", cause)
			}
		}()
		s.preparedFile = file.id
		return s.db.RunValueLogGC(collectRatio)
	})
}

// checkRewrite is called by Badger's log, in the goroutine of [Store.rewrite], before Badger reads a file. A compaction
// can have changed the statistics, so that Badger picks a file that was not prepared. Only a panic stops it.
func (s *Store) checkRewrite(id int) {
	if id != s.preparedFile {
		panic(errOtherFile)
	}
}
