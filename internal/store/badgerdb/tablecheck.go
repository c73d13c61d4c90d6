package badgerdb

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"runtime/debug"
	"slices"
	"sync"
	"sync/atomic"
	"syscall"

	badger "github.com/dgraph-io/badger/v4"

	"github.com/causeway-sync/causeway/internal/store/disk"
)

// TableCheck keeps damage in Badger's tables from passing for absence.
//
// Badger reports no damaged block. A lookup takes the block's keys for absent, an iterator skips the rest of the table,
// and a merge of tables then drops that rest for good. So nothing may rely on bytes that were not verified just now:
//   - Each read has the bytes verified that it depends on (tableread.go).
//   - Each merge has its tables verified before and after it reads them (merges.go).
//   - A patrol verifies all tables, so that damage does not pile up in those that nobody reads (patrol.go).
//
// Damage is repaired in place from the table's parity file (parity.go). If that is impossible, the store fails and leaves
// a file, because of which the next start verifies all tables first, and refuses.
//
// TableCheck learns of a new table a moment after Badger has written it. Until then the table is read from the page cache.
//
// A nil *TableCheck stands for a database without tables on a disk. The methods for merges accept it.
type TableCheck struct {
	db *DB

	runs    atomic.Pointer[[]run]
	repairs atomic.Uint64         // counts the repairs, and so gives them an order
	damage  atomic.Pointer[error] // what every read returns from then on
	merge   mergeState

	listing sync.Mutex // guards what follows, and is held while a parity file is written or removed
	tables  map[uint64]*table
	levels  []badger.LevelInfo // when the tables were listed
	fresh   []*table           // were written since the start, and lack their parity files

	lastOldID  uint64 // the highest number of a table at the start
	stopPatrol context.CancelFunc
	patrolling sync.WaitGroup
	firstRound chan struct{} // closed by the patrol when it has verified all tables once, or has ended
}

// run is a list of tables that are sorted by key and do not overlap: a table of level 0, or a whole other level.
type run []*table

// table is one of Badger's tables.
type table struct {
	id          uint64
	level       int
	path        string
	first, last []byte // keys
	maxVersion  uint64

	confirmed atomic.Bool // it was verified after a merge had read it

	mu         sync.RWMutex // guards what follows; held for writing during a repair
	mapped     *tableMap    // nil if the table could not be mapped yet, or is retired
	retired    bool         // Badger has replaced the table
	repairedAt uint64       // the value of TableCheck.repairs after its last repair
}

// suspectFile, beside Badger's directory, says that a table was found damaged beyond repair while the store was open.
const suspectFile = "verify-tables"

// ErrReadAgain says that a table was repaired or replaced under an iterator, which may have skipped keys. The reader
// opens a new iterator behind the last key that was verified.
var ErrReadAgain = errors.New("a table has changed during the read")

// checkTables lists the tables, and starts the patrol.
func (db *DB) checkTables() error {
	c := &TableCheck{db: db, tables: map[uint64]*table{}, firstRound: make(chan struct{})}
	if err := c.list(); err != nil {
		return err
	}
	c.fresh = nil // the patrol sees to them
	for id := range c.tables {
		c.lastOldID = max(c.lastOldID, id)
	}
	ctx, stop := context.WithCancel(context.Background())
	db.check, c.stopPatrol = c, stop
	c.patrolling.Go(func() { c.patrol(ctx) })
	return nil
}

// list brings the list of tables up to date.
func (c *TableCheck) list() error {
	c.listing.Lock()
	defer c.listing.Unlock()
	levels := c.db.Levels()
	infos, err := c.tableInfos()
	if err != nil {
		return err
	}
	former := c.tables
	c.tables, c.levels = make(map[uint64]*table, len(infos)), levels
	var runs []run
	for i, info := range infos { // they are sorted by level
		t := former[info.ID]
		if t == nil {
			t = c.newTable(info)
		}
		delete(former, t.id)
		c.tables[t.id] = t
		if t.level == 0 || i == 0 || infos[i-1].Level != t.level {
			runs = append(runs, nil)
		}
		runs[len(runs)-1] = append(runs[len(runs)-1], t)
	}
	for _, r := range runs {
		slices.SortFunc(r, func(a, b *table) int { return bytes.Compare(a.first, b.first) })
	}
	c.runs.Store(&runs)
	for _, t := range former {
		c.retire(t)
	}
	return nil
}

// tableInfos asks Badger for its tables. Badger reads the head of each index for that, and can panic over damage while it
// holds a lock. Only a restart helps then.
func (c *TableCheck) tableInfos() (infos []badger.TableInfo, err error) {
	defer func() {
		if cause := recover(); cause != nil {
			err = c.fail(c.db.cfg.path(), fmt.Errorf("list the tables: %v", cause))
		}
	}()
	defer debug.SetPanicOnFault(debug.SetPanicOnFault(true))
	return c.db.Tables(), nil
}

// newTable needs c.listing.
func (c *TableCheck) newTable(info badger.TableInfo) *table {
	t := &table{
		id: info.ID, level: info.Level, path: tablePath(c.db.cfg.path(), info.ID),
		first: unversioned(info.Left), last: unversioned(info.Right), maxVersion: info.MaxVersion,
	}
	if err := t.ensureMapped(); err != nil { // the first read of the table tries again, and deals with the error
		c.db.cfg.Log.Debug("table is mapped later", slog.String("file", t.path), slog.Any("error", err))
	}
	c.fresh = append(c.fresh, t)
	return t
}

// retire forgets a table that Badger has replaced. It needs c.listing.
func (c *TableCheck) retire(t *table) {
	if !t.confirmed.Load() {
		c.db.cfg.Log.Error("a table was merged without being verified", slog.String("file", t.path))
	}
	if err := errors.Join(t.unmap(), disk.RemoveIfThere(parityPath(t.path))); err != nil { // removeReplacedParity tries again
		c.db.cfg.Log.Warn("a replaced table is not cleared away", slog.Any("error", err))
	}
}

// removeReplacedParity deletes the parity files of all tables that Badger has replaced.
func (c *TableCheck) removeReplacedParity() error {
	if err := c.list(); err != nil {
		return err
	}
	c.listing.Lock()
	defer c.listing.Unlock()
	return removeStrayParity(c.db.cfg.path(), func(id uint64) bool { return c.tables[id] != nil })
}

// follow lists the tables if the levels have changed, and writes the parity files of new tables.
func (c *TableCheck) follow(levels []badger.LevelInfo) error {
	if c == nil {
		return nil
	}
	c.listing.Lock()
	same := slices.EqualFunc(levels, c.levels, func(a, b badger.LevelInfo) bool { return a.NumTables == b.NumTables && a.Size == b.Size })
	c.listing.Unlock()
	if !same {
		if err := c.list(); err != nil {
			return err
		}
	}
	c.listing.Lock()
	fresh := c.fresh
	c.fresh = nil
	c.listing.Unlock()
	var failed error
	for _, t := range fresh {
		failed = cmp.Or(failed, c.protect(t))
	}
	return failed
}

// protect writes the parity file of a table. If the disk has no room for it, the patrol tries again.
func (c *TableCheck) protect(t *table) error {
	var p *parity
	err := c.withRepair(t, func() (err error) {
		p, err = parityOfSound(t.path)
		return err
	})
	if errors.Is(err, ErrReadAgain) {
		return nil
	}
	if err != nil && !disk.Passing(err) {
		return err
	}
	c.listing.Lock()
	defer c.listing.Unlock()
	if err == nil && c.tables[t.id] == t {
		err = p.write(t.path)
	}
	if err != nil {
		c.db.cfg.Log.Warn("a table has no parity file yet", slog.String("file", t.path), slog.Any("error", err))
	}
	return nil
}

// repairTries bounds the repairs for one verification. A disk that keeps no repair has failed.
const repairTries = 2

// withRepair calls verify, and after an error repairs the table and calls verify again. It returns [ErrReadAgain] if Badger has
// replaced the table, an error for which [disk.Passing] holds, or the failure of the store.
func (c *TableCheck) withRepair(t *table, verify func() error) error {
	if damage := c.damage.Load(); damage != nil {
		return *damage
	}
	for tries := 0; ; tries++ {
		found := verify()
		if found == nil || errors.Is(found, ErrReadAgain) {
			return found
		}
		if tries < repairTries && !isShortage(found) {
			err := c.repair(t, found)
			if err == nil {
				continue
			}
			found = fmt.Errorf("%w; no repair: %w", found, err)
		}
		if isShortage(found) {
			return disk.Short(found)
		}
		if err := c.list(); err != nil { // Badger deletes the file of a table that it has replaced
			return err
		}
		if t.isRetired() {
			return ErrReadAgain
		}
		return c.fail(t.path, found)
	}
}

// isShortage reports whether the process only lacked a descriptor or memory.
func isShortage(err error) bool {
	return errors.Is(err, syscall.EMFILE) || errors.Is(err, syscall.ENFILE) || errors.Is(err, syscall.ENOMEM)
}

// repair restores a table from its parity file. Reads of the table wait meanwhile.
func (c *TableCheck) repair(t *table, found error) error {
	t.mu.Lock()
	defer t.mu.Unlock()
	pages, err := repairTable(t.path)
	if pages > 0 {
		t.repairedAt = c.repairs.Add(1)
	}
	if pages > 0 && err == nil {
		c.db.noteRepair(t.path, found)
	}
	return err
}

// fail stops the store because of a damaged file, and returns the error for all reads.
func (c *TableCheck) fail(path string, damage error) error {
	cfg := c.db.cfg
	mark := errors.Join(os.WriteFile(filepath.Join(cfg.Dir, suspectFile), nil, 0o600), disk.SyncDir(cfg.Dir))
	if mark != nil {
		cfg.Log.Warn("the next start will find the damaged table only after it has opened the store", slog.Any("error", mark))
	}
	cause := disk.Refused(cfg.Dir, disk.Damaged(path, damage))
	cfg.Fail(cause)
	err := fmt.Errorf("%w: %w", disk.ErrFailed, cause)
	c.damage.CompareAndSwap(nil, &err)
	return err
}

// verifyWhole verifies all of a table, and calls each after every block. A table that Badger has replaced counts as sound.
func (c *TableCheck) verifyWhole(t *table, each func(bytes int64) error) error {
	var interrupted error
	err := c.withRepair(t, func() error {
		_, err := verifyTable(t.path, func(bytes int64) error {
			interrupted = each(bytes)
			return interrupted
		})
		if interrupted != nil {
			return nil
		}
		return err
	})
	if errors.Is(err, ErrReadAgain) {
		return nil
	}
	return cmp.Or(err, interrupted)
}

// endPatrol stops the patrol, and waits for it.
func (c *TableCheck) endPatrol() {
	if c != nil {
		c.stopPatrol()
		c.patrolling.Wait()
	}
}

// release unmaps all tables. Nobody may read any more.
func (c *TableCheck) release() (err error) {
	if c == nil {
		return nil
	}
	c.listing.Lock()
	defer c.listing.Unlock()
	for _, t := range c.tables {
		err = errors.Join(err, t.unmap())
	}
	return err
}

// protectClosed sees to the parity files of the tables that Badger has written or deleted while it was closed.
func (c *TableCheck) protectClosed() error {
	if c == nil {
		return nil
	}
	dir := c.db.cfg.path()
	names, err := listed(dir)
	if err != nil {
		return err
	}
	ids, err := numbered(dir, names, ".sst")
	err = errors.Join(err, removeStrayParity(dir, func(id uint64) bool { return disk.Exists(tablePath(dir, id)) }))
	for _, id := range ids {
		path := tablePath(dir, uint64(id))
		if uint64(id) <= c.lastOldID || disk.Exists(parityPath(path)) {
			continue
		}
		p, failed := parityOfSound(path)
		if failed == nil {
			failed = p.write(path)
		}
		err = errors.Join(err, failed)
	}
	return err
}

// ensureMapped maps the table, unless it is mapped or retired.
func (t *table) ensureMapped() (err error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.mapped == nil && !t.retired {
		t.mapped, err = mapTable(t.path)
	}
	return err
}

// unmap retires the table.
func (t *table) unmap() error {
	t.mu.Lock()
	defer t.mu.Unlock()
	mapped := t.mapped
	t.mapped, t.retired = nil, true
	if mapped == nil {
		return nil
	}
	return mapped.close()
}

func (t *table) isRetired() bool {
	t.mu.RLock()
	defer t.mu.RUnlock()
	return t.retired
}

// repairedSince reports whether the table was repaired after [TableCheck.repairs] had the given value.
func (t *table) repairedSince(repairs uint64) bool {
	t.mu.RLock()
	defer t.mu.RUnlock()
	return t.repairedAt > repairs
}

// read calls verify with the table's map, and turns a panic into an error.
func (t *table) read(verify func(*tableMap) error) (err error) {
	t.mu.RLock()
	for t.mapped == nil {
		retired := t.retired
		t.mu.RUnlock()
		if retired {
			return ErrReadAgain
		}
		if err := t.ensureMapped(); err != nil {
			return err
		}
		t.mu.RLock()
	}
	defer t.mu.RUnlock()
	defer func() {
		if cause := recover(); cause != nil {
			err = disk.FaultIn(t.path, cause)
		}
	}()
	defer debug.SetPanicOnFault(debug.SetPanicOnFault(true))
	return verify(t.mapped)
}
