package store

import (
	"os"

	"golang.org/x/sys/unix"
)

// markOf gives the birthmark of the file at path.
func markOf(path string) (birthmark, error) { return markBy(unix.Statx, path) }

// markBy is markOf with a given statx. Linux has that call since 4.11, and the filters of older container runtimes
// refuse it. Without it the mark has no birth time.
func markBy(statx func(dir int, path string, flags, mask int, st *unix.Statx_t) error, path string) (birthmark, error) {
	var st unix.Statx_t
	err := statx(unix.AT_FDCWD, path, unix.AT_SYMLINK_NOFOLLOW, unix.STATX_INO|unix.STATX_BTIME, &st)
	if err == unix.ENOSYS || err == unix.EPERM {
		var old unix.Stat_t
		if err := unix.Lstat(path, &old); err != nil {
			return birthmark{}, &os.PathError{Op: "lstat", Path: path, Err: err}
		}
		return birthmark{inode: old.Ino}, nil
	}
	if err != nil {
		return birthmark{}, &os.PathError{Op: "statx", Path: path, Err: err}
	}
	m := birthmark{inode: st.Ino}
	if st.Mask&unix.STATX_BTIME != 0 {
		m.seconds, m.nanos = st.Btime.Sec, int64(st.Btime.Nsec)
	}
	return m, nil
}

// syncData makes the content of a file durable.
func syncData(file *os.File) error {
	for {
		err := unix.Fdatasync(int(file.Fd()))
		if err != unix.EINTR {
			return err
		}
	}
}

// cacheByPage has the kernel cache a file in single pages. Read-ahead and large writes make folios of up to 2 MiB.
// A small write dirties a whole folio: the sync takes longer, and the process is charged with writing all of it.
func cacheByPage(file *os.File) {
	for _, advice := range []int{unix.FADV_DONTNEED, unix.FADV_RANDOM} {
		_ = unix.Fadvise(int(file.Fd()), 0, 0, advice) // only speed depends on it
	}
}
