package store

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"runtime/debug"
	"time"

	badger "github.com/dgraph-io/badger/v4"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store/badgerdb"
)

// ErrLongView says that [Store.Rewrite] has to wait for the end of a [Store.LongView].
var ErrLongView = errors.New("store: a backup is running")

// Rewrite writes all values with the present key, and leaves nothing on the disk that was deleted or replaced before the
// call. Reads and writes go on meanwhile. It needs [Store.Run], and room for a second copy of the live records.
//
// The live records are copied into a new database, and the old database is removed. A crash at any moment leaves one of
// the two, whole. rest is as for [Store.Compact].
func (s *Store) Rewrite(ctx context.Context, rest func(worked time.Duration) time.Duration) error {
	return s.maintain(ctx, func(ctx context.Context) error {
		if s.HasLongView() {
			return ErrLongView
		}
		if err := s.wipeJournal(ctx); err != nil {
			return err
		}
		err := s.replaceDatabase(ctx, rest)
		if errors.Is(context.Cause(ctx), ErrClosed) || s.failure() != nil { // Close or the next start removes what is left over
			return cmp.Or(err, s.failure(), ErrClosed)
		}
		return errors.Join(err, s.removeFormer(ctx))
	})
}

// LongView runs a job whose view may last for hours, such as a backup. Such a view would keep a replaced database on the
// disk, so no [Store.Rewrite] ends meanwhile. The job's scans must be short, because each keeps replaced files.
func (s *Store) LongView(job func() error) error {
	s.longViews.RLock()
	defer s.longViews.RUnlock()
	return job()
}

// HasLongView reports whether a [Store.LongView] is running.
func (s *Store) HasLongView() bool {
	free := s.longViews.TryLock()
	if free {
		s.longViews.Unlock()
	}
	return !free
}

// replaceDatabase copies the live records and goes on with the copy. Whichever database is not needed afterwards is
// left in s.former.
func (s *Store) replaceDatabase(ctx context.Context, rest func(time.Duration) time.Duration) error {
	old := s.db()
	live, _, err := s.liveBytes(ctx, math.MaxInt64)
	if err != nil {
		return err
	}
	c := &copying{store: s, next: []byte{}, floor: s.space.reserve}
	if s.Remeasure(); !s.Admits(Intake) { // clients are refused already, and this may make room
		c.floor = s.space.reserve / 4
	}
	if err := c.room(live + old.EmptyBytes()); err != nil {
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
	return c.locked(ctx, func() error {
		if !s.longViews.TryLock() {
			return ErrLongView
		}
		defer s.longViews.Unlock()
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

// mostlyDeadKeys bounds the work of [Store.MostlyDead].
const mostlyDeadKeys = 100_000

// MostlyDead reports whether more than half of the database is unused. It says no if many records are still in use.
func (s *Store) MostlyDead(ctx context.Context) (dead bool, err error) {
	err = s.view(func(r reader) error {
		db := r.snap.base.db
		live, counted, err := s.liveBytes(ctx, mostlyDeadKeys)
		if err != nil || !counted {
			return err
		}
		all, err := db.Allocated()
		dead = all > 2*live+db.EmptyBytes()
		return err
	})
	return dead, err
}

// liveBytes estimates what a copy of the records takes. It reads no value of the value log, and gives up after so many keys.
func (s *Store) liveBytes(ctx context.Context, keys int64) (live uint64, counted bool, err error) {
	snap := s.hold()
	defer s.drop(snap)
	for {
		check := snap.base.db.Check().BeginScan(badgerdb.Scan{})
		live, counted, err = reader{store: s, snap: snap}.countLive(ctx, keys, check)
		if errors.Is(err, session.ErrCorrupt) { // Badger has panicked, perhaps over a block that it read ahead
			err = cmp.Or(check.Reach(nil), err)
		}
		if !errors.Is(err, badgerdb.ErrReadAgain) {
			return live, counted, err
		}
	}
}

// countLive is one pass of [Store.liveBytes].
func (r reader) countLive(ctx context.Context, keys int64, check *badgerdb.ScanCheck) (live uint64, counted bool, err error) {
	defer func() { err = caught(recover(), nil, err) }()
	defer debug.SetPanicOnFault(debug.SetPanicOnFault(true))
	it := r.snap.base.txn.NewIterator(badger.IteratorOptions{})
	defer it.Close()
	for it.Rewind(); it.Valid() && ctx.Err() == nil && keys > 0; it.Next() {
		keys--
		if err := check.Reach(it.Item().Key()); err != nil {
			return 0, false, err
		}
		if w, found := r.recent(it.Item().Key()); found {
			live += uint64(len(w.Value))
		} else {
			live += uint64(it.Item().EstimatedSize()) + tableEntryBytes
		}
	}
	if it.Valid() {
		return live, false, context.Cause(ctx)
	}
	return live, true, cmp.Or(check.Reach(nil), context.Cause(ctx))
}
