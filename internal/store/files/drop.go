package files

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/internal/store/disk"
	"github.com/causeway-sync/causeway/protocol"
)

// Drop removes a file, and all that is noted about it.
func (s *Store) Drop(f protocol.File) error { return s.DropListed(f, time.Time{}) }

// DropListed is Drop, unless the file was stored again after a listing gave its [Entry.Since].
func (s *Store) DropListed(f protocol.File, since time.Time) error {
	s.naming.Lock()
	defer s.naming.Unlock()
	if info, err := os.Lstat(s.path(f)); err == nil && !since.IsZero() && !info.ModTime().Equal(since) {
		return nil
	}
	_, err := s.takeAway(s.path(f), os.Remove)
	for _, id := range s.keyIDs() {
		err = errors.Join(err, disk.RemoveIfThere(withKey(s.path(f), id)+partSuffix))
	}
	for _, suffix := range []string{waitingSuffix, damagedSuffix, evictedSuffix} {
		err = errors.Join(err, disk.RemoveIfThere(s.path(f)+suffix))
	}
	return err
}

// DropAll durably removes all that a session has.
func (s *Store) DropAll(space, session string) error { return s.DropAllBut(space, session, nil) }

// DropAllBut durably removes all that a session has, except for some files, by id, and their parts and marks.
func (s *Store) DropAllBut(space, session string, keep map[string]bool) error {
	if err := s.dropAllBut(space, session, keep); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return s.SyncDrops()
}

func (s *Store) dropAllBut(space, session string, keep map[string]bool) error {
	s.naming.Lock()
	defer s.naming.Unlock()
	dir := s.place(space, session)
	found, err := os.ReadDir(dir)
	if err != nil {
		return err
	}
	for _, e := range found {
		switch id, _, _ := strings.Cut(e.Name(), "."); {
		case keep[id] || e.Name() == labelName: // the label goes last: after a crash it leads to what is left
		case protocol.ValidFileID(e.Name()):
			_, err = s.takeAway(filepath.Join(dir, id), disk.RemoveIfThere)
		default:
			err = disk.RemoveIfThere(filepath.Join(dir, e.Name()))
		}
		if err != nil {
			return err
		}
	}
	if len(keep) > 0 {
		return disk.SyncDir(dir)
	}
	s.dropsSynced = false
	delete(s.allowances, dir)
	return os.RemoveAll(dir)
}

// SyncDrops makes sure that the directory of a session that is gone stays gone after a crash. It rarely has work to do.
func (s *Store) SyncDrops() error {
	s.naming.Lock()
	defer s.naming.Unlock()
	if s.dropsSynced {
		return nil
	}
	if err := disk.SyncDir(s.Dir); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	s.dropsSynced = true
	return nil
}
