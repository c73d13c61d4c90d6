package store

import (
	"os"
	"syscall"
)

// markOf gives the birthmark of the file at path.
func markOf(path string) (birthmark, error) {
	var st syscall.Stat_t
	if err := syscall.Lstat(path, &st); err != nil {
		return birthmark{}, &os.PathError{Op: "lstat", Path: path, Err: err}
	}
	return birthmark{inode: st.Ino, seconds: st.Birthtimespec.Sec, nanos: st.Birthtimespec.Nsec}, nil
}

// syncData makes the content of a file durable; Sync asks the drive too.
func syncData(file *os.File) error { return file.Sync() }

// cacheByPage does nothing.
func cacheByPage(*os.File) {}
