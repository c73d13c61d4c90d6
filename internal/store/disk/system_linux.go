package disk

import (
	"errors"
	"os"

	"golang.org/x/sys/unix"
)

// FreeBytes gives what an unprivileged process can still write in dir. A file system that
// is mounted read-only is an error.
func FreeBytes(dir string) (uint64, error) {
	var st unix.Statfs_t
	err := unix.Statfs(dir, &st)
	if err == nil && st.Flags&unix.ST_RDONLY != 0 {
		err = unix.EROFS
	}
	if err != nil {
		return 0, &os.PathError{Op: "statfs", Path: dir, Err: err}
	}
	return available(&st), nil
}

// available gives the free bytes. Counts are in units of the fragment size: statvfs(3).
func available(st *unix.Statfs_t) uint64 {
	unit := st.Frsize
	if unit == 0 {
		unit = st.Bsize // kernels before 2.6 and some file systems in user space
	}
	return st.Bavail * uint64(unit)
}

// NoReadAhead has reads of a file fetch only the pages that they ask for.
func NoReadAhead(file *os.File) {
	_ = unix.Fadvise(int(file.Fd()), 0, 0, unix.FADV_RANDOM) // only speed depends on it
}

// Allocate gives a file blocks up to size, and leaves its length. File systems that cannot
// do this are left alone.
func Allocate(fd int, size int64) error {
	if err := hasRoom(fd, size); err != nil {
		return err
	}
	for {
		switch err := unix.Fallocate(fd, unix.FALLOC_FL_KEEP_SIZE, 0, size); err {
		case unix.EINTR:
		case unix.EOPNOTSUPP, unix.ENOSYS:
			return nil
		default:
			return err
		}
	}
}

// hasRoom refuses what cannot fit. Of a request that fails, ext4 and XFS keep the part that
// did fit: all that was left on the disk.
func hasRoom(fd int, size int64) error {
	var file unix.Stat_t
	var disk unix.Statfs_t
	if err := errors.Join(unix.Fstat(fd, &file), unix.Fstatfs(fd, &disk)); err != nil {
		return err
	}
	if missing := size - file.Blocks*512; disk.Blocks > 0 && missing > 0 && uint64(missing) > available(&disk) {
		return unix.ENOSPC
	}
	return nil
}
