package store

import (
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"syscall"
	"testing"

	badger "github.com/dgraph-io/badger/v4"
	"golang.org/x/sys/unix"
)

// Each file that Badger makes is in the directory when that is synced.
func TestNamesOfNewFilesAreSynced(t *testing.T) {
	t.Parallel()
	s := &Store{opt: DefaultOptions(t.TempDir()), log: slog.New(slog.DiscardHandler)}
	dir := filepath.Join(s.opt.Dir, "db")
	var err error
	if s.room, err = newRoom(dir, s.log); err != nil {
		t.Fatal(err)
	}
	var synced sync.Map
	s.room.sync = func(dir string) error {
		names, err := listed(dir)
		for _, name := range names {
			synced.Store(filepath.Ext(name), true)
		}
		return err
	}
	if err := s.room.watch(); err != nil {
		t.Fatal(err)
	}
	defer s.room.unwatch()
	if err := s.openDB(dir, nil); err != nil {
		t.Fatal(err)
	}
	if err := s.db.Update(func(txn *badger.Txn) error { return txn.Set([]byte("k"), []byte("v")) }); err != nil {
		t.Fatal(err)
	}
	if err := closeBadger(s.db); err != nil { // writes a table
		t.Fatal(err)
	}
	for _, ext := range []string{".mem", ".vlog", ".sst"} {
		if _, ok := synced.Load(ext); !ok {
			t.Errorf("the directory was not synced with a %s file in it", ext)
		}
	}
}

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
