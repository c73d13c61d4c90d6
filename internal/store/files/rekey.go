package files

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"golang.org/x/sys/unix"

	"github.com/causeway-sync/causeway/internal/store/disk"
	"github.com/causeway-sync/causeway/protocol"
)

// Rekey encrypts with the first key all that is plain or under the previous key, while the store is in use. Each file
// is replaced by a rename, so a crash loses nothing. Rekey goes on after a file that fails, and returns the first error.
// nil means that nothing plain is left, and that the previous key is not needed. Without keys Rekey does nothing.
func (s *Store) Rekey(ctx context.Context) error {
	if s.Keys == nil {
		return nil
	}
	names, err := s.places("") // not by their labels, which may be damaged
	for i := 0; i < len(names) && ctx.Err() == nil; i++ {
		err = cmp.Or(err, s.rekeyPlace(ctx, filepath.Join(s.Dir, names[i])))
	}
	return cmp.Or(ctx.Err(), err, s.SyncDrops())
}

func (s *Store) rekeyPlace(ctx context.Context, dir string) error {
	s.naming.Lock() // a listing can miss a file that is being renamed
	found, err := os.ReadDir(dir)
	s.naming.Unlock()
	for i := 0; i < len(found) && ctx.Err() == nil; i++ {
		path := filepath.Join(dir, found[i].Name())
		if failed := s.rekeyEntry(ctx, path); failed != nil && err == nil {
			err = fmt.Errorf("encrypt %s: %w", path, failed)
		}
	}
	return unlessGone(dir, cmp.Or(err, disk.SyncDir(dir)))
}

// unlessGone returns err, unless err says that something is missing and path was removed meanwhile.
func unlessGone(path string, err error) error {
	if errors.Is(err, fs.ErrNotExist) && !disk.Exists(path) {
		return nil
	}
	return err
}

func (s *Store) rekeyEntry(ctx context.Context, path string) error {
	name := filepath.Base(path)
	stem, _, _ := strings.Cut(name, ".")
	base := filepath.Join(filepath.Dir(path), stem)
	switch {
	case protocol.ValidFileID(name), strings.HasSuffix(name, damagedSuffix): // the one can become the other at any time
		if err := unlessGone(base, s.rekeyWhole(ctx, base)); err != nil {
			return err
		}
		return unlessGone(base+damagedSuffix, s.rekeyDamaged(ctx, base))
	case strings.HasSuffix(name, partSuffix) && path != withKey(base, s.keyID())+partSuffix: // the sender begins again
		return disk.RemoveIfThere(path)
	case strings.HasPrefix(name, newPrefix) && !strings.HasPrefix(name, s.tempPrefix()): // left by a crash
		return disk.RemoveIfThere(path)
	case strings.HasSuffix(name, infoSuffix):
		return unlessGone(path, s.rekeyInfo(base))
	case strings.HasPrefix(name, upPrefix):
		return unlessGone(path, s.rekeyUpload(base))
	}
	return nil
}

// rekeyWhole encrypts a whole file, or sets it aside as damaged.
func (s *Store) rekeyWhole(ctx context.Context, path string) error {
	var notAside error
	c, err := s.open(path, func(opened fs.FileInfo, why error) error {
		var moved bool
		moved, notAside = s.setAside(path, opened)
		if at, err := s.sessionOf(filepath.Base(filepath.Dir(path))); moved && err == nil && s.Damaged != nil { // Sessions reports a bad label
			s.Damaged(protocol.File{Space: at.Space, Session: at.ID, ID: filepath.Base(path)}, why)
		}
		return why
	})
	if err == nil {
		if c.keyID != s.keyID() {
			err = s.reseal(ctx, c, path)
		}
		err = errors.Join(err, c.Close())
	}
	if errors.Is(err, ErrDamaged) {
		return notAside
	}
	return err
}

// rekeyDamaged encrypts what can be read of the damaged copy of a file, which may be the only copy.
func (s *Store) rekeyDamaged(ctx context.Context, path string) (err error) {
	file, err := openQuietly(path + damagedSuffix)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, file.Close()) }()
	info, err := file.Stat()
	if err != nil {
		return err
	}
	c, err := s.openSealed(file, info.Size(), path)
	if err != nil { // it is plain, or has lost its footer: its bytes are taken as they are
		c = &Content{file: file, size: info.Size(), first: -1, fill: func(b []byte, at int64) error { return readAt(file, b, at) }}
	}
	if c.keyID == s.keyID() {
		return nil
	}
	fill := c.fill
	c.fill = func(block []byte, first int64) error {
		if err := fill(block, first); !errors.Is(err, ErrDamaged) {
			return err
		}
		clear(block)
		return nil
	}
	return s.reseal(ctx, c, path)
}

// reseal replaces the file that c reads with an encrypted one, which is bound to path.
func (s *Store) reseal(ctx context.Context, c *Content, path string) error {
	return s.rewrite(c.file, c.file.Name(), c.size, func(to *os.File) error {
		w := s.newSealer(to)
		for c.at < c.size {
			if _, err := io.CopyN(w, c, min(c.size-c.at, roomEvery)); err != nil || ctx.Err() != nil {
				return cmp.Or(err, ctx.Err())
			}
		}
		return w.end(path)
	})
}

// rekeyInfo encrypts the metadata of an upload.
func (s *Store) rekeyInfo(path string) (err error) {
	file, err := os.Open(path + infoSuffix)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, file.Close()) }()
	stored, err := io.ReadAll(file)
	if err != nil || strings.HasPrefix(string(stored), sealedMark+s.keyID()) {
		return err
	}
	text, err := s.openInfo(path, stored)
	if errors.Is(err, ErrDamaged) {
		return nil // it is not plain, and no key opens it
	}
	return s.rewrite(file, file.Name(), int64(len(text)), func(to *os.File) error {
		_, err := to.WriteString(s.sealInfo(path, text))
		return err
	})
}

// rekeyUpload brings an unfinished upload under the first key. Each writer calls it first, so nobody writes to the old file.
func (s *Store) rekeyUpload(path string) error {
	outdated := s.keyIDs()[1:]
	if !slices.ContainsFunc(outdated, func(id string) bool { return isRegular(withKey(path, id)) }) {
		return nil
	}
	s.rekeying.Lock()
	defer s.rekeying.Unlock()
	old, err := s.openUpload(path)
	if err != nil {
		return err
	}
	if current := withKey(path, s.keyID()); old.file.Name() != current {
		err = s.rewrite(old.file, current, old.held, func(to *os.File) error {
			_, err := io.Copy(&partial{file: to, keys: s.Keys, owner: boundTo(current)}, old.content(old.held))
			if errors.Is(err, ErrDamaged) {
				return nil // the client sends the rest again
			}
			return err
		})
	}
	if err := errors.Join(err, old.file.Close(), disk.SyncDir(filepath.Dir(path))); err != nil {
		return err
	}
	for _, id := range outdated {
		if isRegular(withKey(path, id)) {
			err = errors.Join(err, disk.RemoveIfThere(withKey(path, id)))
		}
	}
	return errors.Join(err, disk.SyncDir(filepath.Dir(path)))
}

// rewrite puts a new file of about so many bytes at path, with the times of the old one. If the old file is removed or
// replaced meanwhile, the new one is dropped. The caller syncs the directory.
func (s *Store) rewrite(old *os.File, path string, size int64, write func(to *os.File) error) (err error) {
	if err := s.Room(size); err != nil {
		return err
	}
	var was, now unix.Stat_t
	if err := unix.Fstat(int(old.Fd()), &was); err != nil {
		return err
	}
	file, err := s.createTemp(filepath.Dir(path))
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, disk.RemoveIfThere(file.Name())) }()
	if err := errors.Join(write(file), file.Sync(), file.Close()); err != nil {
		return err
	}
	s.naming.Lock()
	defer s.naming.Unlock()
	if err := unix.Lstat(old.Name(), &now); err != nil || now.Ino != was.Ino {
		return err
	}
	if err := os.Chtimes(file.Name(), time.Unix(now.Atim.Unix()), time.Unix(now.Mtim.Unix())); err != nil {
		return err
	}
	return os.Rename(file.Name(), path)
}
