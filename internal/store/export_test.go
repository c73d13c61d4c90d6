package store

import (
	"context"
	"errors"
	"time"

	"github.com/causeway-sync/causeway/internal/store/badgerdb"
)

// Collect gives space of the value log back now. Nobody else may write meanwhile.
func (s *Store) Collect(ctx context.Context) { s.CollectAround(ctx, func() {}, func() {}) }

// CollectAround is Collect with calls before and after Badger rewrites each file.
func (s *Store) CollectAround(ctx context.Context, before, after func()) {
	s.db().CollectAll(ctx, func(file badgerdb.ValueFile) error {
		before()
		s.awaitFlush()
		defer after()
		return s.db().Rewrite(file)
	})
}

// RewriteFile has Badger collect, as if the value log file of that number had been prepared.
func (s *Store) RewriteFile(id int) error {
	s.awaitFlush()
	return s.db().Rewrite(badgerdb.ValueFile{ID: id})
}

// awaitFlush waits until Badger has the last full memtable, for the race detector: see rewrite.
func (s *Store) awaitFlush() {
	flushed := func() bool {
		snap := s.hold()
		defer s.drop(snap)
		return len(snap.tables) == 1
	}
	for !flushed() {
		<-time.After(time.Millisecond)
	}
}

// Queued gives the number of requests that wait, for tests that need a group.
func (s *Store) Queued() int { return len(s.queue) }

// Riding gives the number of requests that wait for the next commit.
func (s *Store) Riding() int { return len(s.riders) }

// BreakNextCommit does what Badger does when the value log cannot be synced: it
// logs the error.
func (s *Store) BreakNextCommit() {
	s.db().Opts().Logger.Errorf("Error while curlf sync: %v\n", errors.New("injected"))
}

// BreakHighwater closes the high-water file under the store.
func (s *Store) BreakHighwater() { _ = s.high.file.Close() }

// Flatten has Badger compact all its tables into one level, as it does piece by piece in the background.
func (s *Store) Flatten() error {
	return s.db().Flatten(1)
}

// AwaitCheck waits for the first round of the patrol of the tables.
func (s *Store) AwaitCheck(ctx context.Context) error { return s.db().Check().AwaitPatrol(ctx) }

// AwaitFlush waits until Badger has the last full memtable.
func (s *Store) AwaitFlush() { s.awaitFlush() }

// WithCheckPause sets the pause of the patrol of the tables. With an hour it does nothing.
func (o Options) WithCheckPause(pause time.Duration) Options {
	return o.WithCheckPauseUntil(pause, nil)
}

// WithCheckPauseUntil is WithCheckPause, but the check goes on without pauses once hurry is closed.
func (o Options) WithCheckPauseUntil(pause time.Duration, hurry <-chan struct{}) Options {
	o.checkPause = func(ctx context.Context) error {
		select {
		case <-ctx.Done():
		case <-hurry:
		case <-time.After(pause):
		}
		return ctx.Err()
	}
	return o
}

// TablesOnLevelZero counts the memtables that Badger has written out and not compacted.
func (s *Store) TablesOnLevelZero() int { return s.db().Levels()[0].NumTables }

// AwaitCalm waits for Badger's own compactions.
func (s *Store) AwaitCalm(ctx context.Context) error { return s.db().AwaitCalm(ctx) }
