package files

import (
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/causeway-sync/causeway/internal/store/disk"
	"github.com/causeway-sync/causeway/protocol"
)

// What lies beside a file, or in its place, says what state the file is in.
const (
	waitingSuffix = ".waits"   // beside a file that too few core nodes have
	damagedSuffix = ".damaged" // the content of a damaged file, which is kept until a good copy has come
	evictedSuffix = ".evicted" // in place of a file that was removed for room, and that the core has
)

// Settle notes that enough core nodes have a file.
func (s *Store) Settle(f protocol.File) error { return disk.RemoveIfThere(s.path(f) + waitingSuffix) }

// Waits reports whether too few core nodes are known to have a file.
func (s *Store) Waits(f protocol.File) bool { return disk.Exists(s.path(f) + waitingSuffix) }

// Unsettle notes that too few core nodes have a file, and returns its size; [ErrUnknown] if the file is not here.
func (s *Store) Unsettle(f protocol.File) (size int64, err error) {
	s.naming.Lock()
	defer s.naming.Unlock()
	info, err := os.Lstat(s.path(f))
	if errors.Is(err, fs.ErrNotExist) {
		return 0, ErrUnknown
	}
	if err != nil {
		return 0, err
	}
	return s.sizeAt(s.path(f), info.Size()), os.WriteFile(s.path(f)+waitingSuffix, nil, 0o600)
}

// Evict removes a file to make room, and reports whether it did. It never removes a file that waits for the core.
func (s *Store) Evict(f protocol.File) (bool, error) {
	s.naming.Lock()
	defer s.naming.Unlock()
	if _, err := os.Lstat(s.path(f) + waitingSuffix); !errors.Is(err, fs.ErrNotExist) {
		return false, err
	}
	if gone, err := s.takeAway(s.path(f), os.Remove); err != nil || !gone {
		return false, err
	}
	return true, os.WriteFile(s.path(f)+evictedSuffix, nil, 0o600)
}

// Holds reports whether a whole file is here, without reading it.
func (s *Store) Holds(f protocol.File) bool { return disk.Exists(s.path(f)) }

// Wanted reports whether a file was here, and was evicted or found damaged.
func (s *Store) Wanted(f protocol.File) bool {
	s.naming.Lock() // an eviction removes the file before it leaves its mark
	defer s.naming.Unlock()
	return disk.Exists(s.path(f)+evictedSuffix) || disk.Exists(s.path(f)+damagedSuffix)
}

// Evicted reports whether a file was removed by [Store.Evict], and has not come back.
func (s *Store) Evicted(f protocol.File) bool {
	s.naming.Lock() // as in Wanted
	defer s.naming.Unlock()
	return disk.Exists(s.path(f) + evictedSuffix)
}

// setAside takes a damaged file out of use, so that a good copy can take its place, and reports whether it did. opened
// is the damaged copy: a good one that has come meanwhile stays.
func (s *Store) setAside(path string, opened fs.FileInfo) (bool, error) {
	s.naming.Lock()
	defer s.naming.Unlock()
	if now, err := os.Lstat(path); err != nil || !os.SameFile(now, opened) {
		return false, unlessGone(path, err)
	}
	return s.takeAway(path, func(path string) error { return os.Rename(path, path+damagedSuffix) })
}

// Check reads a whole file. It returns [ErrDamaged] or [ErrUnknown] unless the file is here and good.
func (s *Store) Check(f protocol.File) error {
	c, err := s.Open(f)
	if err != nil {
		return err
	}
	_, err = c.WriteTo(io.Discard)
	return errors.Join(err, c.Close())
}

// Touch notes that a client has used a file. The time is kept as the file's access time, which [Store.Open] leaves alone.
func (s *Store) Touch(f protocol.File, now time.Time) error {
	if err := os.Chtimes(s.path(f), now, time.Time{}); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}

// install gives a whole file its name, in place of an earlier copy. One that waits is marked first.
func (s *Store) install(from string, f protocol.File, size int64, waits bool) error {
	s.naming.Lock()
	defer s.naming.Unlock()
	path := s.path(f)
	if waits {
		if err := os.WriteFile(path+waitingSuffix, nil, 0o600); err != nil {
			return err
		}
	}
	known := disk.Exists(path)
	if err := os.Rename(from, path); err != nil {
		return err
	}
	if !known {
		s.tally.add(filepath.Dir(path), 1, size)
		s.spendAllowance(filepath.Dir(path))
	} else if waits && s.Again != nil {
		s.Again(f)
	}
	return errors.Join(disk.RemoveIfThere(path+damagedSuffix), disk.RemoveIfThere(path+evictedSuffix))
}

// takeAway removes or renames a whole file, and reports whether the file was there. The caller holds s.naming.
func (s *Store) takeAway(path string, how func(path string) error) (bool, error) {
	info, err := os.Lstat(path)
	if err != nil {
		return false, unlessGone(path, err)
	}
	size := s.sizeAt(path, info.Size())
	if err := how(path); err != nil {
		return false, err
	}
	s.tally.add(filepath.Dir(path), -1, -size)
	return true, nil
}

// completePrefix begins the name of the mark of a complete store. The mark is an empty directory, because every
// release passes over a directory that has no label.
const completePrefix = "complete-"

// MarkComplete notes that a core node has got all files of the other core nodes. incarnation names its present
// storage, so the mark does not hold for a copy of the directory.
func (s *Store) MarkComplete(incarnation string) error {
	return errors.Join(os.MkdirAll(filepath.Join(s.Dir, completePrefix+incarnation), 0o700), disk.SyncDir(s.Dir))
}

// WasComplete reports whether [Store.MarkComplete] was called for this incarnation.
func (s *Store) WasComplete(incarnation string) bool {
	return disk.Exists(filepath.Join(s.Dir, completePrefix+incarnation))
}

func isRegular(path string) bool {
	info, err := os.Lstat(path)
	return err == nil && info.Mode().IsRegular()
}
