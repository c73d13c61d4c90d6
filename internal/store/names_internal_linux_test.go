package store

import (
	"os"
	"path/filepath"
	"slices"
	"syscall"
	"testing"

	"golang.org/x/sys/unix"
)

func TestParentsAreSynced(t *testing.T) {
	t.Parallel()
	top, err := filepath.EvalSymlinks(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	dir := filepath.Join(top, "core", "store")
	if err := os.MkdirAll(dir, 0o700); err != nil {
		t.Fatal(err)
	}
	var synced []string
	err = syncParents(dir, func(dir string) error {
		if synced = append(synced, dir); len(dir) < len(top) {
			return syscall.EACCES
		}
		return nil
	})
	if want := []string{filepath.Dir(dir), top}; err != nil || len(synced) < 3 || !slices.Equal(synced[:2], want) {
		t.Errorf("synced %v: %v; want %v and those above", synced, err, want)
	}
	if err := syncParents(dir, func(string) error { return syscall.EIO }); err != syscall.EIO {
		t.Errorf("got %v, want the disk's error", err)
	}
}

func TestMarkWithoutStatx(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	with, err := markOf(dir)
	if err != nil {
		t.Fatal(err)
	}
	for _, errno := range []syscall.Errno{unix.ENOSYS, unix.EPERM} {
		got, err := markBy(func(int, string, int, int, *unix.Statx_t) error { return errno }, dir)
		if want := (birthmark{inode: with.inode}); got != want || err != nil {
			t.Errorf("%v: got %v, %v; want %v", errno, got, err, want)
		}
	}
}
