package badgerdb

import (
	"errors"
	"os"
	"path/filepath"
	"syscall"
	"testing"

	"github.com/dgraph-io/ristretto/v2/z"
)

// Each of these is what the go:linkname could find in another version of x/sys.
func TestAChangedMapperIsRefused(t *testing.T) {
	t.Parallel()
	other := func(uintptr, uintptr, int, int, int, int64) (uintptr, error) { return 0, nil }
	for name, m := range map[string]*sysMapper{"gone": nil, "no function": {}, "another function": {mmap: other}} {
		if err := hook(m); !errors.Is(err, errUnprotected) {
			t.Errorf("%s: got %v, want errUnprotected", name, err)
		}
	}
}

func TestMapsThatPassByTheHookAreRefused(t *testing.T) {
	t.Parallel()
	r := testRoom(t)
	if err := r.watch(); err != nil {
		t.Fatal(err)
	}
	defer r.unwatch()
	if err := r.tryMap(z.Mmap); err != nil {
		t.Errorf("with ristretto: %v", err)
	}
	direct := func(f *os.File, _ bool, size int64) ([]byte, error) {
		return syscall.Mmap(int(f.Fd()), 0, int(size), syscall.PROT_READ|syscall.PROT_WRITE, syscall.MAP_SHARED)
	}
	if err := r.tryMap(direct); !errors.Is(err, errUnprotected) {
		t.Errorf("with a ristretto that does not use x/sys: got %v, want errUnprotected", err)
	}
	if names, err := listed(r.dir); len(names) > 0 || err != nil {
		t.Errorf("files left behind: %v, %v", names, err)
	}
}

// In a chroot without /proc the hook has to find a file by its inode.
func TestFilesAreFoundWithoutProc(t *testing.T) {
	t.Parallel()
	r := testRoom(t)
	if err := r.watch(); err != nil {
		t.Fatal(err)
	}
	defer r.unwatch()
	for dir, want := range map[string]*room{r.dir: r, t.TempDir(): nil} {
		file, err := os.Create(filepath.Join(dir, "000001.vlog"))
		if err != nil {
			t.Fatal(err)
		}
		defer file.Close()
		if got, path := searchRooms(int(file.Fd())); got != want || want != nil && path != file.Name() {
			t.Errorf("%s: found %q in room %p, want room %p", file.Name(), path, got, want)
		}
	}
}
