package badgerdb

import (
	"errors"
	"fmt"
	"os"
)

// A conversation leaves a few values in each of many files of the value log. To rewrite all those files would cost
// megabytes for each message, so the values can be blanked instead: overwritten with entries that nothing points to.
// Their space comes back when the collector takes the file.
//
// A power cut can tear such an entry. The file's index then still names the owner, so the next search reads the file, and
// [eachValue] overwrites what is unreadable.

const (
	blankShare = 4       // a file is rewritten if one byte in so many is dead, or would be written to blank it
	pageBytes  = 4 << 10 // that a disk writes at least
)

// extent is the place of an entry in a file of the value log.
type extent struct{ at, size int }

// MostlyLive returns a test for the files of the value log whose rewrite would give little space back.
func (db *DB) MostlyLive() (func(id int) bool, error) {
	dead, err := readDiscards(db.cfg.path())
	return func(id int) bool { return dead[id] < uint64(db.Opts().ValueLogFileSize/blankShare) }, err
}

// Blank is [ValueSearch.InFinished], but it durably overwrites the values if they are few. It then reports false.
//
// HAZARD: an iterator from before a [Drop] still points to the dropped values. Call [DB.AwaitDeletions] first.
func (s ValueSearch) Blank(id int) (left bool, err error) {
	if named, err := s.named(id); !named {
		return false, err
	}
	path := valuePath(s.DB.cfg.path(), id)
	info, err := os.Stat(path)
	if err != nil {
		return false, err
	}
	var found []extent
	budget, others := info.Size()/blankShare, Owners{}
	err = eachValue(path, func(at int, e logEntry) {
		if budget < 0 {
			return
		}
		if owners := s.ownersOf(e); s.wants(e, owners) {
			found, budget = append(found, extent{at, e.size}), budget-int64(e.size+pageBytes)
		} else {
			others.Add(owners...)
		}
	})
	if err != nil || budget < 0 {
		return budget < 0, err
	}
	// Also without values: a killed process may have overwritten them, and not synced the file.
	if err := blank(path, found); err != nil {
		return false, err
	}
	s.writeIndex(id, info.Size(), others)
	return false, nil
}

// blank overwrites entries of a file, and syncs it.
func blank(path string, entries []extent) (err error) {
	file, err := os.OpenFile(path, os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, file.Close()) }()
	for _, e := range entries {
		filler := fillerEntry(e.size)
		if filler == nil {
			return fmt.Errorf("%w: %s has too short an entry at %d", ErrValueFile, path, e.at)
		}
		if _, err := file.WriteAt(filler, int64(e.at)); err != nil {
			return err
		}
	}
	return file.Sync()
}
