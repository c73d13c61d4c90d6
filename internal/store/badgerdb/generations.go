package badgerdb

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"syscall"

	"github.com/causeway-sync/causeway/internal/store/disk"
)

// A compaction copies the database into a new directory, a generation. Generations have two names, which they take in
// turn. Badger opens files by their paths, so a generation keeps its name while the store is open, and db is a symbolic
// link to it. [Settle] makes db a directory again.
//
// After a crash, db-chosen names the database if it exists, and otherwise db does. All else is left over.
const (
	usualName  = "db"
	chosenName = "db-chosen"
)

var generations = []string{"db-gen-a", "db-gen-b"}

// OpenNext makes an empty database beside db. fail takes the place of [Config.Fail].
func (db *DB) OpenNext(fail func(cause error)) (*DB, error) {
	if err := db.checkPlace(); err != nil {
		return nil, err
	}
	cfg := db.cfg
	cfg.generation, cfg.Fail = generations[(slices.Index(generations, cfg.generation)+1)%len(generations)], fail
	if err := os.RemoveAll(cfg.path()); err != nil { // of a try that failed
		return nil, err
	}
	next, err := Open(cfg)
	if err != nil {
		return nil, errors.Join(err, os.RemoveAll(cfg.path()))
	}
	next.collected.Store(db.Collected())
	next.repaired.Store(db.Repaired())
	return next, nil
}

// checkPlace refuses a database that an operator has put on another disk. Its copy would lie on the wrong disk.
func (db *DB) checkPlace() error {
	inner, err := os.Lstat(db.cfg.path())
	outer, other := os.Stat(db.cfg.Dir)
	if err := errors.Join(err, other); err != nil {
		return err
	}
	if !inner.IsDir() || inner.Sys().(*syscall.Stat_t).Dev != outer.Sys().(*syscall.Stat_t).Dev {
		return fmt.Errorf("%s is a link or a mount point; link or mount the whole data directory instead", db.cfg.path())
	}
	return nil
}

// Choose makes db the database that the next start opens. If an error comes with chosen, it is unknown which one that is.
func (db *DB) Choose() (chosen bool, err error) {
	if err := disk.SyncDir(db.cfg.Dir); err != nil {
		return false, err
	}
	if err := os.Symlink(db.cfg.generation, filepath.Join(db.cfg.Dir, chosenName)); err != nil {
		return false, err
	}
	return true, disk.SyncDir(db.cfg.Dir)
}

// RemoveOthers removes all generations but the chosen one, durably. They must be closed.
func RemoveOthers(dir string) error {
	usual, chosen := filepath.Join(dir, usualName), filepath.Join(dir, chosenName)
	if _, err := os.Lstat(chosen); err == nil {
		if err := os.RemoveAll(usual); err != nil {
			return err
		}
		if err := errors.Join(os.Rename(chosen, usual), disk.SyncDir(dir)); err != nil {
			return err
		}
	} else if !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	current, err := linked(dir)
	for _, name := range generations {
		other := filepath.Join(dir, name)
		switch {
		case err != nil || name == current || !disk.Exists(other):
		case !disk.Exists(usual):
			err = fmt.Errorf("%s is missing, perhaps because a copy left out links; if so, rename %s to db", usual, other)
		default:
			err = errors.Join(os.RemoveAll(other), disk.SyncDir(dir))
		}
	}
	return err
}

// linked returns the generation that db links to, or "" if db is no such link.
func linked(dir string) (string, error) {
	target, err := os.Readlink(filepath.Join(dir, usualName))
	if errors.Is(err, fs.ErrNotExist) || errors.Is(err, syscall.EINVAL) || err == nil && !slices.Contains(generations, target) {
		return "", nil
	}
	return target, err
}

// Settle leaves the chosen database as the directory db, and no other. No database in dir may be open.
func Settle(dir string) error {
	if err := RemoveOthers(dir); err != nil {
		return err
	}
	current, err := linked(dir)
	if current == "" || err != nil {
		return err
	}
	if err := errors.Join(os.Rename(filepath.Join(dir, current), filepath.Join(dir, chosenName)), disk.SyncDir(dir)); err != nil {
		return err
	}
	return RemoveOthers(dir)
}

// Allocated returns the bytes that the tables and the value log take on the disk.
func (db *DB) Allocated() (total uint64, err error) {
	names, err := listed(db.cfg.path())
	for _, name := range names {
		if ext := filepath.Ext(name); ext == ".sst" || ext == ".vlog" {
			bytes, err := disk.Allocated(filepath.Join(db.cfg.path(), name))
			if err != nil && !errors.Is(err, fs.ErrNotExist) { // Badger removes files at any time
				return 0, err
			}
			total += bytes
		}
	}
	return total, err
}

// EmptyBytes is about what a database takes on the disk beside its records, while it is open.
func (db *DB) EmptyBytes() uint64 { return uint64(3*db.room.wal + db.room.step + discardBytes) }
