package badgerdb

import (
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"testing"

	badger "github.com/dgraph-io/badger/v4"

	"github.com/causeway-sync/causeway/internal/store/disk"
)

// testRoom is the room of a store that is open.
func testRoom(t *testing.T) *room {
	t.Helper()
	r, err := newRoom(t.TempDir(), slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	r.full, r.step = 1<<20, 1<<16
	r.opened()
	return r
}

// mapNew is Badger that makes a value log file.
func mapNew(t *testing.T, r *room, name string) (size uint64) {
	t.Helper()
	file, err := os.Create(filepath.Join(r.dir, name))
	if err != nil {
		t.Fatal(err)
	}
	f := newFile{fd: int(file.Fd()), path: file.Name(), fresh: true}
	if err := r.mapFile(f, func() error { return nil }); err != nil {
		t.Fatal(err)
	}
	size, err = disk.Allocated(file.Name())
	if err := errors.Join(err, file.Close()); err != nil {
		t.Fatal(err)
	}
	return size
}

// lines takes what is logged.
type lines chan string

func (l lines) Write(b []byte) (int, error) {
	l <- string(b)
	return len(b), nil
}

// Of an allocation that the disk refuses, ext4 and XFS keep a part. The file waits for all
// of its blocks nevertheless.
func TestPartOfTheBlocks(t *testing.T) {
	t.Parallel()
	r := testRoom(t)
	said := make(lines, 8)
	r.log = slog.New(slog.NewTextHandler(said, nil))
	step := r.step
	r.step = 1 << 50
	go func() {
		<-said // it waits for room
		if err := allocateFile(filepath.Join(r.dir, "000001.vlog"), os.O_RDWR, 4096); err != nil {
			t.Error(err)
		}
		r.mu.Lock()
		defer r.mu.Unlock()
		r.step = step
	}()
	if got := mapNew(t, r, "000001.vlog"); got < uint64(step) {
		t.Errorf("the file has %d bytes of blocks, want %d", got, step)
	}
	if r.current == "" {
		t.Error("commits do not make room in the file")
	}
}

// An allocation that cannot fit takes nothing.
func TestRefusedBlocks(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "file")
	if err := allocateFile(path, os.O_RDWR|os.O_CREATE, 1<<43); !errors.Is(disk.Short(err), disk.ErrReserve) {
		t.Errorf("allocate 8 TiB = %v, want a refusal for room", err)
	}
	if got, err := disk.Allocated(path); err != nil || got > 0 {
		t.Errorf("a refused file takes %d bytes, %v", got, err)
	}
}

// A collection that finds nothing leaves the count of what is written as it was. One that
// goes on in the next file needs room there for the rest only.
func TestRoomForCollection(t *testing.T) {
	t.Parallel()
	r := testRoom(t)
	mapNew(t, r, "000001.vlog")
	if err := r.collect(r.full+r.step, func() error { return badger.ErrNoRewrite }); !errors.Is(err, badger.ErrNoRewrite) {
		t.Fatal(err)
	}
	if r.used != logHeaderBytes || r.moves != 0 {
		t.Errorf("%d bytes count as written after a collection of nothing", r.used)
	}
	err := r.collect(r.full+r.step, func() error {
		if got, err := disk.Allocated(r.current); err != nil || got < uint64(r.full+r.step) {
			t.Errorf("the collector has %d bytes, %v, want a whole file", got, err)
		}
		if got := mapNew(t, r, "000002.vlog"); got > uint64(3*r.step) {
			t.Errorf("the next file takes %d bytes for what is left of one", got)
		}
		return nil
	})
	if err != nil || r.moves != 0 || r.used < r.step {
		t.Errorf("collect = %v; %d bytes count as written", err, r.used)
	}
	r.full = 1 << 50
	err = r.collect(r.full+r.step, func() error { t.Error("collects without room"); return nil })
	if !errors.Is(err, disk.ErrReserve) || r.moves != 0 {
		t.Errorf("collect without room = %v", err)
	}
}
