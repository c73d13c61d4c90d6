package badgerdb

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"sort"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/store/disk"
)

// TableCheck verifies the tables of a large store after the store was opened.
//
// Badger takes the keys of a damaged block for absent, so nothing may rely on a block that is not verified:
//   - A read has the blocks verified that its keys can lie in; see [TableCheck.Cover].
//   - A goroutine verifies all tables, slowly. Compactions and the collector begin when it has ended: they would drop
//     the records of a damaged block for good. Until then the tables of the start stay as they are.
//
// Damage fails the store and leaves a file, because of which the next start verifies all tables first, and refuses.
//
// A nil *TableCheck stands for a store that has nothing to verify.
type TableCheck struct {
	db   *DB
	runs [][]*oldTable // each is sorted by key, and its tables do not overlap

	urgent atomic.Bool           // the check makes no pauses
	passed atomic.Bool           // all tables are verified
	damage atomic.Pointer[error] // what every read returns from then on
	stop   context.CancelFunc
	ended  chan struct{} // closed by run; guards what follows

	stopCompactors func() // nil if they were not started
}

// oldTable is a table that was there when the store was opened.
type oldTable struct {
	path        string
	first, last []byte // keys

	mu       sync.Mutex // guards what follows
	whole    bool       // all blocks are verified; the file may be gone
	blocks   []tableBlock
	verified []bool // by block; nil until a read needs the table
}

const (
	// checkAtStartBytes is the size of all tables together up to which they are verified before the store opens.
	checkAtStartBytes = 4 << 20
	// The background check pauses after so many bytes, which makes 2.5 MiB a second at most.
	checkStepBytes = 256 << 10
	checkPause     = 100 * time.Millisecond
	// suspectFile, beside Badger's directory, says that a damaged table was found while the store was open.
	suspectFile = "verify-tables"
)

// checkTables begins to verify the tables with the given numbers. Badger must have been opened without compactors.
func (db *DB) checkTables(ids map[uint64]bool) {
	ctx, stop := context.WithCancel(context.Background())
	c := &TableCheck{db: db, stop: stop, ended: make(chan struct{})}
	levels := map[int][]*oldTable{}
	for _, info := range db.Tables() {
		if !ids[info.ID] {
			continue // written just now, from a write-ahead file
		}
		t := &oldTable{path: tablePath(db.room.dir, info.ID), first: unversioned(info.Left), last: unversioned(info.Right)}
		if info.Level == 0 { // these overlap
			c.runs = append(c.runs, []*oldTable{t})
		} else {
			levels[info.Level] = append(levels[info.Level], t)
		}
	}
	for _, run := range levels {
		slices.SortFunc(run, func(a, b *oldTable) int { return bytes.Compare(a.first, b.first) })
		c.runs = append(c.runs, run)
	}
	db.check = c
	c.passed.Store(len(c.runs) == 0)
	go c.run(ctx)
}

// run verifies all tables and then starts the compactors.
func (c *TableCheck) run(ctx context.Context) {
	defer close(c.ended)
	pause := c.pacer(ctx)
	for _, t := range slices.Concat(c.runs...) {
		for err := t.verifyAll(pause); err != nil; err = t.verifyAll(pause) {
			if ctx.Err() != nil {
				return
			}
			if err = c.judge(t, err); !disk.Passing(err) {
				return
			}
			c.db.cfg.Log.Warn("table is verified later", slog.Any("error", err))
			if lifecycle.Sleep(ctx, checkRetry) != nil {
				return
			}
		}
	}
	c.passed.Store(true)
	c.stopCompactors = c.db.startCompactors()
	c.db.cfg.Log.Debug("tables are verified")
}

const checkRetry = 5 * time.Second

// pacer returns the function with which the check pauses. There are no pauses once Badger is halfway from wanting a
// compaction to holding up writes for the lack of one.
func (c *TableCheck) pacer(ctx context.Context) func(bytes int64) error {
	db, read := c.db.DB, int64(checkStepBytes) // it begins with a pause
	o := db.Opts()
	crowded := (o.NumLevelZeroTables + o.NumLevelZeroTablesStall) / 2
	return func(bytes int64) error {
		if read += bytes; read < checkStepBytes {
			return nil
		}
		read = 0
		if c.urgent.Load() || db.Levels()[0].NumTables >= crowded {
			return ctx.Err()
		}
		if pause := c.db.cfg.Pause; pause != nil {
			return pause(ctx)
		}
		return lifecycle.Sleep(ctx, checkPause)
	}
}

// judge says what an error over a table means. Unless the process only lacked a descriptor or memory, the store fails.
func (c *TableCheck) judge(t *oldTable, err error) error {
	if errors.Is(err, syscall.EMFILE) || errors.Is(err, syscall.ENFILE) || errors.Is(err, syscall.ENOMEM) {
		return disk.Short(err)
	}
	db := c.db
	mark := errors.Join(os.WriteFile(filepath.Join(db.cfg.Dir, suspectFile), nil, 0o600), disk.SyncDir(db.cfg.Dir))
	if mark != nil {
		db.cfg.Log.Warn("the next start will find the damaged table only after it has opened the store", slog.Any("error", mark))
	}
	cause := disk.Refused(db.cfg.Dir, disk.Damaged(t.path, err))
	db.cfg.Fail(cause)
	err = fmt.Errorf("%w: %w", disk.ErrFailed, cause)
	c.damage.CompareAndSwap(nil, &err)
	return err
}

// Pending reports whether reads have to call Cover.
func (c *TableCheck) Pending() bool { return c != nil && !c.passed.Load() }

// Cover verifies the blocks that Badger reads for the keys from low to high, both included. A nil high is no bound.
func (c *TableCheck) Cover(low, high []byte) error {
	if !c.Pending() {
		return nil
	}
	if err := c.damage.Load(); err != nil {
		return *err
	}
	for _, run := range c.runs {
		from := sort.Search(len(run), func(i int) bool { return bytes.Compare(run[i].last, low) >= 0 })
		for _, t := range run[from:] {
			if high != nil && bytes.Compare(t.first, high) > 0 {
				break
			}
			if err := t.verifyRange(low, high); err != nil {
				return c.judge(t, err)
			}
		}
	}
	return nil
}

// Explain returns the error to report for a read that failed. Badger reads ahead, so it can fail over a damaged block
// of other keys. The record would then be taken for damaged, and be repaired or given up. So all tables are verified first.
func (c *TableCheck) Explain(err error) error {
	if err == nil || !c.Pending() || errors.Is(err, disk.ErrFailed) || disk.Passing(err) {
		return err
	}
	for _, t := range slices.Concat(c.runs...) {
		if damage := t.verifyAll(atOnce); damage != nil {
			return c.judge(t, damage)
		}
	}
	return err
}

// Hurry has the rest of the tables verified at the disk's speed.
func (c *TableCheck) Hurry() { c.urgent.Store(true) }

// Await returns nil when all tables are verified.
func (c *TableCheck) Await(ctx context.Context) error {
	if c == nil {
		return nil
	}
	select {
	case <-ctx.Done():
		return context.Cause(ctx)
	case <-c.ended:
	}
	if err := c.damage.Load(); err != nil {
		return *err
	}
	if c.Pending() {
		return disk.ErrClosed
	}
	return nil
}

// close ends the check, or the compactors that it has started.
func (c *TableCheck) close() {
	if c == nil {
		return
	}
	c.stop()
	if <-c.ended; c.stopCompactors != nil {
		c.stopCompactors()
	}
}

// verifyAll verifies the whole table, unless that was done. Reads of the table go on meanwhile.
func (t *oldTable) verifyAll(each func(bytes int64) error) error {
	if t.isWhole() {
		return nil
	}
	if _, err := verifyTable(t.path, each); err != nil && !t.isWhole() { // else a compaction may have removed the file
		return err
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	t.whole, t.blocks, t.verified = true, nil, nil
	return nil
}

func (t *oldTable) isWhole() bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.whole
}

// verifyRange is [TableCheck.Cover] for one table. A seek of Badger's begins in the last block that starts before the
// key, and can step into the first block that starts behind it.
func (t *oldTable) verifyRange(low, high []byte) error {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.whole {
		return nil
	}
	if t.verified == nil {
		err := withTable(t.path, func(f *tableFile) (err error) {
			t.blocks, _, err = f.index()
			return err
		})
		if err != nil {
			return err
		}
		t.verified = make([]bool, len(t.blocks))
	}
	count := len(t.blocks)
	from := max(sort.Search(count, func(i int) bool { return bytes.Compare(t.blocks[i].first, low) >= 0 })-1, 0)
	to := min(sort.Search(count, func(i int) bool { return high != nil && bytes.Compare(t.blocks[i].first, high) > 0 })+1, count)
	if from >= to || !slices.Contains(t.verified[from:to], false) {
		return nil
	}
	return withTable(t.path, func(f *tableFile) error {
		for i := from; i < to; i++ {
			if t.verified[i] {
				continue
			}
			if err := f.verify(t.blocks[i]); err != nil {
				return err
			}
			t.verified[i] = true
		}
		return nil
	})
}

// VerifyTables goes over all blocks of all tables. Badger dereferences nil when
// it finds a damaged one, hence the recover.
func (db *DB) VerifyTables() (err error) {
	dir := db.cfg.path()
	defer func() {
		if cause := recover(); cause != nil {
			err = disk.Damaged(dir, fmt.Errorf("a table is damaged: %v", cause))
		}
	}()
	if err := db.VerifyChecksum(); err != nil {
		return disk.Damaged(disk.FileIn(err.Error(), dir), err)
	}
	return nil
}
