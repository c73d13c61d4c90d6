package client

import (
	"encoding/binary"
	"errors"
	"io"
	"os"
	"path/filepath"
)

// spool is the [storage] in a directory, which several processes may share. A file
// appears whole or not at all. Removals are not synced: a message that comes back
// after a power cut is sent again under its key.
//
// No file or directory stays open between calls, because Windows could not move or delete it meanwhile.
type spool struct{ dir string } // absolute, because the program may change its working directory

const (
	unfinished  = ".part"   // ends the name of a file that is being written
	claimed     = ".lock"   // ends the name of the file that a worker locks while it sends a message
	counterFile = "counter" // holds the last number that was given to a message
)

func openSpool(dir string) (*spool, error) {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, err
	}
	if err := syncNewDirectory(dir); err != nil {
		return nil, err
	}
	dir, err := absolute(dir)
	return &spool{dir}, err
}

// path does not use filepath.Join, which would resolve ".." without regard to symbolic links.
func (s *spool) path(name string) string { return s.dir + string(os.PathSeparator) + name }

func (s *spool) read(name string) (b []byte, err error) {
	err = retryWhileInUse(func() error {
		b, err = os.ReadFile(s.path(name))
		return err
	})
	return b, err
}

func (s *spool) size(name string) (int, error) {
	info, err := os.Stat(s.path(name))
	if err != nil {
		return 0, err
	}
	return int(info.Size()), nil
}

func (s *spool) list(folder string) (names []string, err error) {
	files, err := os.ReadDir(s.path(folder))
	for _, f := range files {
		names = append(names, f.Name())
	}
	return names, unlessMissing(err)
}

// exclusively does not sync the counter: after a power cut, opening the outbox raises it to the highest number in use.
func (s *spool) exclusively(change func(last uint64) (uint64, error)) (err error) {
	f, err := s.lock(counterFile, true)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, f.Close()) }()
	var b [8]byte
	if _, err := f.ReadAt(b[:], 0); err != nil && !errors.Is(err, io.EOF) {
		return err
	}
	last := binary.LittleEndian.Uint64(b[:])
	next, err := change(last)
	if err == nil && next > last {
		_, err = f.WriteAt(binary.LittleEndian.AppendUint64(nil, next), 0)
	}
	return err
}

func (s *spool) claim(name string) (release func() error, err error) {
	f, err := s.lock(name+claimed, false)
	if err != nil {
		return nil, err
	}
	return func() error {
		// While the message waits, all workers must find the same lock file.
		if err := f.Close(); err != nil || !missing(s, name) {
			return err
		}
		return s.remove(name + claimed)
	}, nil
}

// lock opens and locks a file. The lock ends when the file is closed, or the process dies.
func (s *spool) lock(name string, wait bool) (*os.File, error) {
	f, err := os.OpenFile(s.path(name), os.O_RDWR|os.O_CREATE, 0o666)
	if err != nil {
		return nil, err
	}
	if err := lockFile(f, wait); err != nil {
		return nil, errors.Join(err, f.Close())
	}
	return f, nil
}

// write returns when the file will outlast a power cut.
func (s *spool) write(name string, b []byte) error {
	if folder := filepath.Dir(name); folder != "." {
		if err := errors.Join(os.MkdirAll(s.path(folder), 0o700), syncNewDirectory(s.path(folder))); err != nil {
			return err
		}
	}
	f, err := os.Create(s.path(name + unfinished))
	if err != nil {
		return err
	}
	_, err = f.Write(b)
	if err = errors.Join(err, f.Sync(), f.Close()); err != nil {
		return errors.Join(err, s.remove(name+unfinished))
	}
	if err := retryWhileInUse(func() error { return os.Rename(s.path(name+unfinished), s.path(name)) }); err != nil {
		return errors.Join(err, s.remove(name+unfinished))
	}
	if err := s.syncName(name); err != nil {
		return errors.Join(err, s.remove(name))
	}
	return nil
}

func (s *spool) remove(name string) error {
	return retryWhileInUse(func() error { return unlessMissing(os.Remove(s.path(name))) })
}

// syncAndClose takes the results of a call that opens a file or a directory.
func syncAndClose(f *os.File, err error) error {
	if err != nil {
		return err
	}
	return errors.Join(f.Sync(), f.Close())
}
