package disk

import (
	"os"

	"golang.org/x/sys/unix"
)

// FreeBytes gives what an unprivileged process can still write in dir.
func FreeBytes(dir string) (uint64, error) {
	var st unix.Statfs_t
	if err := unix.Statfs(dir, &st); err != nil {
		return 0, &os.PathError{Op: "statfs", Path: dir, Err: err}
	}
	return st.Bavail * uint64(st.Bsize), nil
}

// Allocate does nothing.
func Allocate(int, int64) error { return nil }

// NoReadAhead does nothing.
func NoReadAhead(*os.File) {}
