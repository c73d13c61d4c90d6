//go:build unix

package disk

// Nodes run only on Unix. The rest of this package also builds on Windows, where the tests of package client need it.

import (
	"fmt"
	"os"
	"path/filepath"
	"syscall"

	"golang.org/x/sys/unix"
)

// Allocated gives the bytes that a file takes on the disk.
func Allocated(path string) (uint64, error) {
	var st unix.Stat_t
	if err := unix.Lstat(path, &st); err != nil {
		return 0, &os.PathError{Op: "lstat", Path: path, Err: err}
	}
	return uint64(st.Blocks) * 512, nil
}

// TotalBytes gives about the size of the file system that has dir.
func TotalBytes(dir string) (uint64, error) {
	var st unix.Statfs_t
	if err := unix.Statfs(dir, &st); err != nil {
		return 0, &os.PathError{Op: "statfs", Path: dir, Err: err}
	}
	return st.Blocks * uint64(st.Bsize), nil
}

// FaultIn turns a panic over a mapped file into an error. A fault means that the disk
// cannot be read, or that it is full: reading a hole takes a block in some file systems.
func FaultIn(path string, cause any) error {
	if _, fault := cause.(interface{ Addr() uintptr }); !fault {
		return fmt.Errorf("reading %s panicked: %v", path, cause)
	}
	errno := syscall.EIO
	if free, err := FreeBytes(filepath.Dir(path)); err == nil && free == 0 {
		errno = syscall.ENOSPC
	}
	return fmt.Errorf("read %s: %w", path, errno)
}
