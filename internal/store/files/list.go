package files

import (
	"errors"
	"fmt"
	"io/fs"
	"iter"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/causeway-sync/causeway/internal/store/disk"
	"github.com/causeway-sync/causeway/protocol"
)

// Entry is a file of a session.
type Entry struct {
	ID    string
	Size  int64
	Since time.Time // when it was stored here
	Used  time.Time // when a client last read it; see [Store.Touch]
	Waits bool      // too few core nodes are known to have it
}

// List gives the files of a session by name.
func (s *Store) List(space, session string) ([]Entry, error) { return s.listOf(space, session, "") }

// ListParts gives the files of a session of which only a beginning has come from another node.
func (s *Store) ListParts(space, session string) (parts []Entry, failed error) {
	for _, key := range s.keyIDs() {
		list, err := s.listOf(space, session, withKey("", key)+partSuffix)
		parts, failed = append(parts, list...), errors.Join(failed, err)
	}
	return parts, failed
}

// Has reports whether anything is stored for a session: files, parts of files, or notes about them.
func (s *Store) Has(space, session string) bool { return disk.Exists(s.place(space, session)) }

// ListDamaged gives the files of a session that were found damaged, and are not replaced yet.
func (s *Store) ListDamaged(space, session string) ([]Entry, error) {
	return s.listOf(space, session, damagedSuffix)
}

func (s *Store) listOf(space, session, suffix string) ([]Entry, error) {
	list, err := s.list(s.place(space, session), suffix)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	return list, err
}

// list gives the files of a directory whose names are an id and the suffix.
func (s *Store) list(dir, suffix string) ([]Entry, error) {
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
		id, ok := strings.CutSuffix(e.Name(), suffix)
		if !ok || !protocol.ValidFileID(id) {
			continue
		}
		var st unix.Stat_t
		err := unix.Lstat(filepath.Join(dir, e.Name()), &st)
		if errors.Is(err, fs.ErrNotExist) {
			continue
		}
		if err != nil {
			return nil, fmt.Errorf("%s: %w", e.Name(), err)
		}
		size := s.sizeAt(filepath.Join(dir, e.Name()), st.Size)
		all = append(all, Entry{ID: id, Size: size, Since: time.Unix(st.Mtim.Unix()), Used: time.Unix(st.Atim.Unix())})
	}
	for i := range all {
		all[i].Waits = waits[all[i].ID]
	}
	return all, nil
}

// sizeAt gives the size of the content of a whole file of so many bytes. For a file that cannot be opened the size is
// an estimate; whoever reads that file gets the error.
func (s *Store) sizeAt(path string, stored int64) int64 {
	if s.Keys == nil {
		return sizeOf(stored)
	}
	file, err := openQuietly(path)
	if err != nil {
		return max(sealedSizeOf(stored), 0)
	}
	defer func() { _ = file.Close() }()       // it was only read
	if info, err := file.Stat(); err == nil { // it may have been encrypted since the caller looked
		stored = info.Size()
	}
	if isSealed(file, stored) {
		return sealedSizeOf(stored)
	}
	return sizeOf(stored)
}

// sizeOf gives the size of the content of a plain whole file.
func sizeOf(stored int64) int64 {
	blocks := (stored - footerBytes + blockBytes + 4 - 1) / (blockBytes + 4)
	return stored - footerBytes - 4*blocks
}

// places gives the names of the sessions' directories in order, from a name on.
func (s *Store) places(from string) ([]string, error) {
	dirs, err := os.ReadDir(s.Dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	var names []string
	for _, d := range dirs {
		if d.IsDir() && d.Name() >= from {
			names = append(names, d.Name())
		}
	}
	return names, err
}

// Session names a session that has files, or had some.
type Session struct{ Space, ID string }

// Sessions yields the sessions that have files, or had some. For a directory whose label is damaged it yields
// [ErrDamaged], and goes on. After any other error it stops.
func (s *Store) Sessions() iter.Seq2[Session, error] { return s.sessionsFrom("") }

func (s *Store) sessionsFrom(from string) iter.Seq2[Session, error] {
	return func(yield func(Session, error) bool) {
		names, err := s.places(from)
		if err != nil {
			yield(Session{}, err)
			return
		}
		for _, name := range names {
			at, err := s.sessionOf(name)
			if errors.Is(err, fs.ErrNotExist) {
				continue // it is being made
			}
			if !yield(at, err) || err != nil && !errors.Is(err, ErrDamaged) {
				return
			}
		}
	}
}

// sessionOf reads the label of a directory.
func (s *Store) sessionOf(name string) (Session, error) {
	label, err := os.ReadFile(filepath.Join(s.Dir, name, labelName))
	var at Session
	at.Space, at.ID, _ = strings.Cut(string(label), "\n")
	if errors.Is(err, syscall.EIO) || err == nil && filepath.Base(s.place(at.Space, at.ID)) != name {
		err = fmt.Errorf("%w: the label of directory %s, which names its session", ErrDamaged, name)
	}
	return at, err
}

// Stored is a whole file and its session.
type Stored struct {
	Session
	Entry
}

// File names the file.
func (f Stored) File() protocol.File {
	return protocol.File{Space: f.Space, Session: f.Session.ID, ID: f.Entry.ID}
}

// Cursor says where a file stands in the order of [Store.All].
func (s *Store) Cursor(f protocol.File) string {
	return filepath.Base(s.place(f.Space, f.Session)) + "/" + f.ID
}

// All yields the whole files of all sessions, behind a [Store.Cursor]; empty: from the first. Errors are as for
// [Store.Sessions].
func (s *Store) All(after string) iter.Seq2[Stored, error] {
	return func(yield func(Stored, error) bool) {
		from, _, _ := strings.Cut(after, "/")
		for at, err := range s.sessionsFrom(from) {
			var entries []Entry
			if err == nil {
				entries, err = s.List(at.Space, at.ID)
			}
			if err != nil && (!yield(Stored{}, err) || !errors.Is(err, ErrDamaged)) {
				return
			}
			for _, e := range entries {
				if f := (Stored{at, e}); s.Cursor(f.File()) > after && !yield(f, nil) {
					return
				}
			}
		}
	}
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
		if err == nil && time.Since(info.ModTime()) > after && !s.describesUpload(filepath.Join(dir, e.Name())) {
			err = os.Remove(filepath.Join(dir, e.Name()))
		}
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	return nil
}
