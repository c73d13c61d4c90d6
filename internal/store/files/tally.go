package files

import (
	"errors"
	"io/fs"
	"path/filepath"
)

// tally counts the whole files of a store. After a start the directories are counted one by one, while files come and
// go: a change counts only if its directory was counted already.
type tally struct {
	files, bytes int64
	counted      map[string]bool // directories, until all are counted
	all          bool
}

func (t *tally) add(dir string, files, bytes int64) {
	if t.all || t.counted[dir] {
		t.files, t.bytes = t.files+files, t.bytes+bytes
	}
}

// Count counts the files that are on the disk, for [Store.Total]. It is called once, and may take a while.
func (s *Store) Count() error {
	for fresh := true; fresh; { // again, for directories that were made meanwhile
		s.naming.Lock()
		names, err := s.places("")
		fresh = false
		for _, name := range names {
			fresh = fresh || !s.tally.all && !s.tally.counted[filepath.Join(s.Dir, name)]
		}
		if err == nil && !fresh {
			s.tally.all, s.tally.counted = true, nil
		}
		s.naming.Unlock()
		for i := 0; i < len(names) && fresh && err == nil; i++ {
			err = s.count(filepath.Join(s.Dir, names[i]))
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (s *Store) count(dir string) error {
	s.naming.Lock()
	defer s.naming.Unlock()
	if s.tally.counted[dir] {
		return nil
	}
	entries, err := s.list(dir, "")
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if s.tally.counted == nil {
		s.tally.counted = make(map[string]bool)
	}
	s.tally.counted[dir] = true
	for _, e := range entries {
		s.tally.add(dir, 1, e.Size)
	}
	return nil
}

// Total returns the number of whole files, and the size of their contents.
func (s *Store) Total() (files, bytes int64) {
	s.naming.Lock()
	defer s.naming.Unlock()
	return s.tally.files, s.tally.bytes
}
