package files

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/protocol"
)

// Entry is a file of a session.
type Entry struct {
	ID    string
	Size  int64
	Since time.Time // when it was stored here
	Waits bool      // too few core nodes are known to have it
}

// List gives the files of a session by name.
func (s *Store) List(space, session string) ([]Entry, error) {
	list, err := list(s.place(space, session))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	return list, err
}

func list(dir string) ([]Entry, error) {
	found, err := os.ReadDir(dir)
	if err != nil {
		return nil, err
	}
	waits := make(map[string]bool)
	var all []Entry
	for _, e := range found {
		if id, ok := strings.CutSuffix(e.Name(), waitingSuffix); ok {
			waits[id] = true
		}
		if !protocol.ValidFileID(e.Name()) {
			continue
		}
		info, err := e.Info()
		if errors.Is(err, fs.ErrNotExist) {
			continue
		}
		if err != nil {
			return nil, err
		}
		all = append(all, Entry{ID: e.Name(), Size: sizeOf(info.Size()), Since: info.ModTime()})
	}
	for i := range all {
		all[i].Waits = waits[all[i].ID]
	}
	return all, nil
}

// Bounds of what clients store in one session. Files of other nodes are always taken.
const (
	MaxFiles   = 10_000
	MaxUploads = 256 // that have begun and are not finished
)

// takesMore returns [ErrTooMany] if a client may begin no further file in a session's directory.
func takesMore(dir string) error {
	found, err := os.ReadDir(dir)
	if err != nil {
		return err
	}
	whole, open := 0, 0
	for _, e := range found {
		switch name := e.Name(); {
		case protocol.ValidFileID(name):
			whole++
		case strings.HasPrefix(name, newPrefix), strings.HasPrefix(name, upPrefix) && e.Type().IsRegular():
			open++ // a finished upload is a link to its file
		}
	}
	switch {
	case open >= MaxUploads:
		return fmt.Errorf("%w: %d uploads are open", ErrTooMany, open)
	case whole+open >= MaxFiles:
		return fmt.Errorf("%w: it has %d files", ErrTooMany, whole+open)
	}
	return nil
}

// sizeOf gives the size of the content of a stored file.
func sizeOf(stored int64) int64 {
	blocks := (stored - footerBytes + blockBytes + 4 - 1) / (blockBytes + 4)
	return stored - footerBytes - 4*blocks
}

// Each calls visit for each session that has files, or had some, until that returns an error.
func (s *Store) Each(visit func(space, session string) error) error {
	dirs, err := os.ReadDir(s.Dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	for _, d := range dirs {
		label, err := os.ReadFile(filepath.Join(s.Dir, d.Name(), labelName))
		if errors.Is(err, fs.ErrNotExist) {
			continue // it is being made
		}
		if err != nil {
			return err
		}
		space, session, _ := strings.Cut(string(label), "\n")
		if filepath.Base(s.place(space, session)) != d.Name() {
			return fmt.Errorf("%w: label of %s", ErrDamaged, d.Name())
		}
		if err := visit(space, session); err != nil {
			return err
		}
	}
	return nil
}

// Stale removes what is left of uploads and parts that nobody has gone on with for so long.
func (s *Store) Stale(space, session string, after time.Duration) error {
	dir := s.place(space, session)
	found, err := os.ReadDir(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil // the session has no files any more
	}
	if err != nil {
		return err
	}
	begun := func(name string) bool {
		return strings.HasPrefix(name, newPrefix) || strings.HasPrefix(name, upPrefix) || strings.HasSuffix(name, partSuffix)
	}
	for _, e := range slices.DeleteFunc(found, func(e os.DirEntry) bool { return !begun(e.Name()) }) {
		info, err := e.Info()
		if err == nil && time.Since(info.ModTime()) > after {
			err = os.Remove(filepath.Join(dir, e.Name()))
		}
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	return nil
}
