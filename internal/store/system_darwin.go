package store

import (
	"os"
	"syscall"

	"golang.org/x/sys/unix"
)

// markOf gives the birthmark of the file at path.
func markOf(path string) (birthmark, error) {
	var st syscall.Stat_t
	if err := syscall.Lstat(path, &st); err != nil {
		return birthmark{}, &os.PathError{Op: "lstat", Path: path, Err: err}
	}
	return birthmark{inode: st.Ino, seconds: st.Birthtimespec.Sec, nanos: st.Birthtimespec.Nsec}, nil
}

// FreeBytes gives what an unprivileged process can still write in dir.
func FreeBytes(dir string) (uint64, error) {
	var st unix.Statfs_t
	if err := unix.Statfs(dir, &st); err != nil {
		return 0, &os.PathError{Op: "statfs", Path: dir, Err: err}
	}
	return st.Bavail * uint64(st.Bsize), nil
}

// syncData makes the content of a file durable; Sync asks the drive too.
func syncData(file *os.File) error { return file.Sync() }

// watch does nothing: files are sparse here.
func (r *room) watch() error { return nil }

func (r *room) unwatch() {}

func (r *room) tryMap(func(*os.File, bool, int64) ([]byte, error)) error { return nil }

// allocate does nothing.
func allocate(int, int64) error { return nil }

// cacheByPage does nothing.
func cacheByPage(*os.File) {}

// noReadAhead does nothing.
func noReadAhead(*os.File) {}
