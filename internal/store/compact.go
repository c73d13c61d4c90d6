package store

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"runtime/debug"
	"time"

	badger "github.com/dgraph-io/badger/v4"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store/badgerdb"
	"github.com/causeway-sync/causeway/internal/store/kv"
)

// ErrValueFile says that [Store.Compact] had to leave a file on the disk. [Store.Rewrite] removes that file.
var ErrValueFile = badgerdb.ErrValueFile

// Selection says what a compaction takes off the disk.
type Selection interface {
	// Known returns the records that are to go in any case.
	Known() []kv.Removed
	// Changed is asked about each key that was written or deleted since the last complete compaction.
	Changed(r session.Reader, key []byte, deleted bool) (kv.Removed, error)
	// Complete reports whether later compactions need not ask about these changes again.
	Complete() bool
	// Owners names those to whom a record belongs. The answer is stored, so it may depend only on key and value.
	Owners(key, value []byte) []string
}

// Compact removes from the disk what was deleted or replaced before the call, as far as it is selected. It rewrites only
// the files that hold such bytes, a few at a time. Open views keep showing what they showed. It needs [Store.Run].
//
// After each step, Compact pauses for as long as rest says. rest is told how long the step took. After an error or a
// crash, a call with the same selection finishes the work.
func (s *Store) Compact(ctx context.Context, selected Selection, rest func(worked time.Duration) time.Duration) error {
	return s.maintain(ctx, func(ctx context.Context) (err error) {
		defer func() { err = caught(recover(), nil, err) }()
		defer debug.SetPanicOnFault(debug.SetPanicOnFault(true))
		if err := s.space.lend(); err != nil {
			return err
		}
		defer func() { err = errors.Join(err, s.space.compacted(err == nil)) }()
		c := &compaction{store: s, db: s.db(), selected: selected, owners: badgerdb.Owners{}, rest: rest, neighbours: neighbourBytes}
		if err := c.run(ctx); !errors.Is(err, session.ErrCorrupt) {
			return err
		}
		c.drop, c.last, c.neighbours = nil, nil, 0 // a damaged record cannot be written again, so no range may include it
		return c.run(ctx)
	})
}

// unexaminedMax is how many transactions of Badger a complete compaction should have to look at. Most are a memtable.
const unexaminedMax = 256

// CompactionBehind reports whether so much was written since the last complete compaction that the next one would take
// long to find its files. That is also so for a large store that an earlier release or a restore has written.
func (s *Store) CompactionBehind() (behind bool, err error) {
	err = s.view(func(r reader) error {
		db := r.snap.base.db
		if behind = db.Version() > db.Examined()+unexaminedMax; behind || db.Examined() > 0 {
			return nil
		}
		size, err := db.Allocated()
		behind = size > unexaminedMax*tableEdgeBytes
		return err
	})
	return behind, err
}

// compaction is one call of [Store.Compact].
type compaction struct {
	store    *Store
	db       *database
	selected Selection
	rest     func(time.Duration) time.Duration

	resumed    time.Time       // when the last pause ended
	neighbours int64           // see neighbourBytes
	drop       *badgerdb.Drop  // is being collected; nil if it has no range yet
	last       []byte          // the prefix that was looked at last
	owners     badgerdb.Owners // of all that was selected so far
	unfinished error           // of a step that the next compaction has to repeat
}

func (c *compaction) run(ctx context.Context) error {
	if err := c.store.turnJournal(ctx, false); err != nil {
		return err
	}
	version := c.db.Version()
	c.resumed = time.Now()
	if err := c.cleanTables(ctx); err != nil {
		return fmt.Errorf("rewrite tables: %w", err)
	}
	err := errors.Join(c.unfinished, c.cleanValues(ctx), c.store.wipeJournal(ctx), c.db.AwaitDeletions(ctx))
	if err != nil || !c.selected.Complete() {
		return err
	}
	return c.db.SetExamined(version)
}

// pause ends a step.
func (c *compaction) pause(ctx context.Context) error {
	defer func() { c.resumed = time.Now() }()
	return sleep(ctx, c.rest(time.Since(c.resumed)))
}

// cleanTables takes the stale versions of the selected keys out of the tables.
func (c *compaction) cleanTables(ctx context.Context) error {
	for from := []byte{}; from != nil; {
		var changes []badgerdb.Change
		changes, from = c.db.Changes(c.db.Examined(), from)
		removed, err := c.choose(changes)
		if err := cmp.Or(err, c.take(ctx, removed), c.pause(ctx)); err != nil {
			return err
		}
	}
	if err := c.take(ctx, c.selected.Known()); err != nil {
		return err
	}
	return c.endDrop(ctx)
}

func (c *compaction) choose(changes []badgerdb.Change) (removed []kv.Removed, err error) {
	snap := c.store.hold()
	defer c.store.drop(snap)
	for _, change := range changes {
		one, err := c.selected.Changed(reader{store: c.store, snap: snap}, change.Key, change.Deleted)
		if err != nil {
			return nil, err
		}
		if one.Prefixes != nil {
			removed = append(removed, one)
		}
	}
	return removed, nil
}

// How many bytes of live records a range may have. They are written again, which costs less than many small ranges. But
// a long view keeps them in memory, and their old copies in the value log take room until the files are rewritten.
const (
	neighbourBytes     = 256 << 10
	neighbourBytesKept = 4 << 10
)

// take adds the ranges with stale versions to the drop, and carries the drop out whenever it is full.
func (c *compaction) take(ctx context.Context, removed []kv.Removed) error {
	add := func(r badgerdb.Range) error {
		if c.drop == nil {
			c.drop = c.db.NewDrop()
		}
		if full := c.drop.Add(r); full {
			return c.endDrop(ctx)
		}
		return nil
	}
	neighbours := c.neighbours
	if c.store.HasLongView() {
		neighbours = min(neighbours, neighbourBytesKept)
	}
	for _, one := range removed {
		if one.Owner != "" {
			c.owners.Add(one.Owner)
		}
		for _, prefix := range one.Prefixes {
			if bytes.Equal(prefix, c.last) {
				continue
			}
			if c.last = prefix; c.crampedCore() {
				neighbours = min(neighbours, neighbourBytesKept)
			}
			if err := c.db.StaleRanges(prefix, neighbours, add); err != nil {
				return err
			}
		}
	}
	return nil
}

func (c *compaction) endDrop(ctx context.Context) error {
	drop := c.drop
	if c.drop = nil; drop == nil {
		return nil
	}
	if err := cmp.Or(c.db.AwaitDeletions(ctx), c.db.AwaitCalm(ctx), c.store.space.lend()); err != nil {
		return err
	}
	c.resumed = time.Now()
	if err := c.store.dropKeys(ctx, drop); errors.Is(err, badgerdb.ErrDropAgain) {
		c.unfinished = err
	} else if err != nil {
		return err
	}
	return c.pause(ctx)
}

// cleanValues removes the dropped values of the selected owners from the value log.
func (c *compaction) cleanValues(ctx context.Context) error {
	search := badgerdb.ValueSearch{DB: c.db.DB, Wanted: c.owners, OwnersOf: c.ownersOf}
	all, err := c.db.ValueFiles()
	if err != nil {
		return err
	}
	inFinished, err := c.finder(ctx, search)
	if err != nil {
		return err
	}
	var found []int
	var damage error // a damaged file does not hold up the others
	for _, id := range all[:len(all)-1] {
		has, err := inFinished(id)
		if errors.Is(err, ErrValueFile) {
			damage = err
		} else if err := cmp.Or(err, c.pause(ctx)); err != nil {
			return err
		} else if has {
			found = append(found, id)
		}
	}
	rewrite := func(file badgerdb.ValueFile) error { return c.store.rewriteValues(ctx, file) }
	if err := c.db.CollectFiles(ctx, found, rewrite, c.pause); err != nil { // first, because that makes room for what follows
		return err
	}
	newest, has := all[len(all)-1], false
	err = c.store.betweenFlushes(ctx, func() (err error) {
		has, err = search.In(newest)
		return err
	})
	if has && err == nil {
		err = c.db.EndValueFile(newest, func(padding []*badger.Entry) error {
			return c.store.betweenFlushes(ctx, func() error { return c.store.writeAside(padding) })
		})
	}
	if has && err == nil {
		err = c.db.CollectFiles(ctx, []int{newest}, rewrite, c.pause)
	}
	return cmp.Or(err, damage)
}

// finder returns the function that tells whether a finished file must be rewritten. At a core node, that function blanks
// a few values in place instead. An edge does not risk that: in a power cut, cheap flash can lose the bytes around a write.
func (c *compaction) finder(ctx context.Context, search badgerdb.ValueSearch) (func(id int) (bool, error), error) {
	if c.store.opt.Profile != CoreProfile || c.crampedCore() {
		return search.InFinished, nil
	}
	mostlyLive, err := c.db.MostlyLive()
	return func(id int) (bool, error) {
		if mostlyLive(id) {
			return search.Blank(id)
		}
		return search.InFinished(id)
	}, cmp.Or(err, c.db.AwaitDeletions(ctx))
}

// crampedCore reports whether this is a core node so near to its reserve that space counts for more than written bytes.
func (c *compaction) crampedCore() bool {
	return c.store.opt.Profile == CoreProfile && c.store.space.fits(2*c.store.opt.ReserveBytes) != nil
}

// ownersOf opens a value for [Selection.Owners]. Padding has no envelope, and no owner.
func (c *compaction) ownersOf(key, sealed []byte) []string {
	value, err := c.store.codec.open(key, sealed)
	if err != nil {
		return nil
	}
	return c.selected.Owners(key, value)
}
