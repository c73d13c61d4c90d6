package badgerdb

import (
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"reflect"
	"runtime"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"
	"sync"
	_ "unsafe" // for go:linkname

	"github.com/dgraph-io/ristretto/v2/z"
	"golang.org/x/sys/unix"
)

// mapper is what unix.Mmap calls. Badger offers no way to see its files before it writes to
// them, and all of them pass here.
//
//go:linkname mapper golang.org/x/sys/unix.mapper
var mapper *sysMapper

// sysMapper is a copy of the first fields of a private type of x/sys.
type sysMapper struct {
	sync.Mutex
	_    map[*byte][]byte // the active maps
	mmap func(addr, length uintptr, prot, flags, fd int, offset int64) (uintptr, error)
}

// rooms are those of the stores that this process has opened.
var rooms struct {
	sync.Mutex
	list []*room
}

// watch has the files in the room's directory pass through its mapFile.
func (r *room) watch() error {
	rooms.Lock()
	defer rooms.Unlock()
	rooms.list = append(rooms.list, r)
	return errHook
}

// unwatch ends watch.
func (r *room) unwatch() {
	rooms.Lock()
	defer rooms.Unlock()
	rooms.list = slices.DeleteFunc(rooms.list, func(other *room) bool { return other == r })
}

// errHook is why the hook is not in place, or nil. The hook is set while the program starts, because unix.Mmap reads the
// mapper without a lock: later, any goroutine may be mapping a file.
var errHook = hook(mapper)

// recognised reports whether m has the layout of sysMapper. If x/sys has no such variable, m is nil.
func recognised(m *sysMapper) (ok bool) {
	defer func() { ok = recover() == nil && ok }() // with another layout, the field may point anywhere
	defer debug.SetPanicOnFault(debug.SetPanicOnFault(true))
	if m == nil {
		return false
	}
	f := runtime.FuncForPC(reflect.ValueOf(m.mmap).Pointer())
	return f != nil && f.Name() == "golang.org/x/sys/unix.mmap"
}

// hook has every writable map of a file in a room pass through that room. Other maps of the process are left as they are.
func hook(m *sysMapper) error {
	if !recognised(m) {
		return fmt.Errorf("x/sys has another mapper: %w", errUnprotected)
	}
	plain := m.mmap
	m.mmap = func(addr, length uintptr, prot, flags, fd int, offset int64) (at uintptr, err error) {
		var r *room
		var path string
		if prot&unix.PROT_WRITE != 0 && fd >= 0 {
			r, path = roomOf(fd)
		}
		if r == nil {
			return plain(addr, length, prot, flags, fd, offset)
		}
		if strings.HasPrefix(filepath.Base(path), trialPrefix) {
			return 0, errTrial
		}
		var st unix.Stat_t
		if err := unix.Fstat(fd, &st); err != nil {
			return 0, err
		}
		f := newFile{fd: fd, path: path, size: int64(length), fresh: st.Blocks == 0}
		err = r.mapFile(f, func() (err error) {
			at, err = plain(addr, length, prot, flags, fd, offset)
			return err
		})
		return at, err
	}
	return nil
}

// errUnprotected is what follows if Badger's files do not pass through the hook.
var errUnprotected = errors.New("new files of the store would not survive a power cut, and a full disk would end the process")

// errTrial is the hook's answer to the file of tryMap.
var errTrial = errors.New("the trial file has reached the hook")

// tryMap maps an empty file with mmap, which is the function that Badger uses, and checks that the hook sees the file.
func (r *room) tryMap(mmap func(file *os.File, writable bool, size int64) ([]byte, error)) (err error) {
	file, err := os.CreateTemp(r.dir, trialPrefix)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, file.Close(), os.Remove(file.Name())) }()
	data, err := mmap(file, true, 1)
	switch {
	case errors.Is(err, errTrial):
		return nil
	case err != nil:
		return fmt.Errorf("map %s: %w", file.Name(), err)
	}
	return errors.Join(fmt.Errorf("ristretto does not map files through the hook: %w", errUnprotected), z.Munmap(data))
}

// roomOf gives the room and the path of an open file, or nil.
func roomOf(fd int) (*room, string) {
	path, err := os.Readlink("/proc/self/fd/" + strconv.Itoa(fd))
	if err != nil {
		return searchRooms(fd)
	}
	dir, err := os.Stat(filepath.Dir(path))
	if err != nil {
		return nil, ""
	}
	rooms.Lock()
	defer rooms.Unlock()
	for _, r := range rooms.list {
		if os.SameFile(r.info, dir) {
			return r, path
		}
	}
	return nil, ""
}

// searchRooms is roomOf for a system without /proc. It looks for the file's inode in the directory of each room.
func searchRooms(fd int) (*room, string) {
	var file, other unix.Stat_t
	if unix.Fstat(fd, &file) != nil {
		return nil, ""
	}
	rooms.Lock()
	list := slices.Clone(rooms.list)
	rooms.Unlock()
	for _, r := range list {
		names, err := listed(r.dir)
		if err != nil {
			r.log.Error("a new store file may be neither allocated nor synced", slog.Any("error", err))
		}
		for _, name := range names {
			path := filepath.Join(r.dir, name)
			if unix.Stat(path, &other) == nil && other.Dev == file.Dev && other.Ino == file.Ino {
				return r, path
			}
		}
	}
	return nil, ""
}
