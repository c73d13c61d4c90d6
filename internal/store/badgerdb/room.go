package badgerdb

import (
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"sync"
	"syscall"
	"time"

	badger "github.com/dgraph-io/badger/v4"

	"github.com/causeway-sync/causeway/internal/store/disk"
)

// room gives Badger's files their blocks on the disk before Badger writes to them.
//
// Badger makes its files sparse and writes through memory maps. On a full disk such a
// write ends the process by SIGBUS, in a goroutine of Badger's that cannot be guarded. So
// each new file passes through mapFile, and each commit through prepare, which refuses it
// before anything is written. Where Badger v4.9.6 does not bear a refusal, mapFile waits:
//   - an error over a table of a compaction is dropped, and with it the table's records;
//   - without a next write-ahead file all reads panic.
type room struct {
	dir  string
	info os.FileInfo // of dir
	log  *slog.Logger
	sync func(dir string) error // makes the names in a directory durable
	step int64                  // by which the blocks of a value log file grow
	full int64                  // written to a value log file before the next one begins
	wal  int64                  // most that is written to a write-ahead file

	mu      sync.Mutex // guards what follows
	opening bool       // Badger is being opened
	moves   int64      // most that the collector still writes to the value log
	current string     // value log file that is written; "" where maps are not watched
	used    int64      // most that was written to it
	blocks  int64      // bytes of it that have blocks
	ahead   int        // number of the next write-ahead file
	made    bool       // it is there, and has its blocks
	waiting int        // files that wait for their blocks
	cause   error      // of the last wait
}

const (
	stepMin       = 4 << 20  // of room.step
	discardBytes  = 1 << 20  // size of discardFile
	manifestBytes = 64 << 10 // kept behind the end of the manifest; a change takes some 20
)

// RoomRetry is the pause between two attempts to get room on the disk.
const RoomRetry = 250 * time.Millisecond

func newRoom(dir string, log *slog.Logger) (*room, error) {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, err
	}
	info, err := os.Stat(dir)
	return &room{dir: dir, info: info, log: log, sync: disk.SyncDir, opening: true}, err
}

// size takes the sizes of Badger's files.
func (r *room) size(o badger.Options) {
	r.full, r.step = o.ValueLogFileSize, max(o.ValueLogFileSize/16, o.MemTableSize/4, stepMin) // more than the collector moves at once
	r.wal = o.MemTableSize + o.MemTableSize/4
}

// opened says that Badger is open: from now on, what has no room waits for it.
func (r *room) opened() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.opening = false
}

// ready refuses commits while Badger waits for room.
func (r *room) ready() error {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.waiting > 0 {
		return disk.Short(r.cause)
	}
	return nil
}

// prepare makes room for a transaction that puts so many bytes into the value log. An error
// wraps [disk.ErrReserve] or [disk.ErrShort]: nothing was written, and a later commit may succeed.
func (r *room) prepare(bytes int) error {
	free, err := disk.FreeBytes(r.dir)
	if err == nil {
		err = canOpen(r.dir)
	}
	if err != nil {
		return disk.Short(err)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.waiting > 0 {
		return disk.Short(r.cause)
	}
	if r.current == "" {
		return nil
	}
	if err := r.makeAhead(); err != nil {
		return disk.Short(err)
	}
	end := r.end() + int64(bytes)
	if end > r.blocks {
		if err := r.grow(end + r.step); err != nil {
			return disk.Short(err)
		}
	}
	if end >= r.full { // Badger does not take the next value log file if it is made ahead
		if free < uint64(r.step) {
			return disk.Short(syscall.ENOSPC)
		}
		if err := canMake(r.dir, 1); err != nil {
			return disk.Short(err)
		}
	}
	r.used += int64(bytes)
	return nil
}

// end is the most that the value log file can hold before the next commit: Badger begins
// another one after the write that exceeds full. It needs mu.
func (r *room) end() int64 { return min(r.used+r.moves, r.full+r.step) }

// left is the most that the collector writes to the next value log file, as it has filled
// this one. It needs mu.
func (r *room) left() int64 { return min(max(r.used+r.moves-r.full, 0), r.moves) }

// grow gives the value log file blocks up to size. It needs mu.
func (r *room) grow(size int64) error {
	if err := allocateFile(r.current, os.O_RDWR, size); err != nil {
		return err
	}
	r.blocks = size
	return nil
}

// makeAhead makes the next write-ahead file, empty but with its blocks. Badger takes it
// when the present one is full. It needs mu.
func (r *room) makeAhead() error {
	if r.made {
		return nil
	}
	path := r.walPath()
	if err := allocateFile(path, os.O_RDWR|os.O_CREATE, r.wal); err != nil {
		return errors.Join(err, disk.RemoveIfThere(path))
	}
	r.made = true
	return nil
}

func (r *room) walPath() string { return walPath(r.dir, r.ahead) }

// close ends watch, and removes what Badger did not take.
func (r *room) close() error {
	r.unwatch()
	r.mu.Lock()
	defer r.mu.Unlock()
	if !r.made {
		return nil
	}
	r.made = false
	return disk.RemoveIfThere(r.walPath())
}

// collect calls do, which moves so many bytes at most to the end of the value log.
func (r *room) collect(most int64, do func() error) (err error) {
	if err := r.expectMoves(most); err != nil {
		return disk.Short(err)
	}
	defer func() {
		r.mu.Lock()
		defer r.mu.Unlock()
		if !errors.Is(err, badger.ErrNoRewrite) && !errors.Is(err, badger.ErrRejected) {
			r.used = r.end() // how much was written is not known
		}
		r.moves = 0
	}()
	return do()
}

// expectMoves makes room for the collector. It refuses if there is none for the next value
// log file either: the collector would wait for it, and all commits with it.
func (r *room) expectMoves(most int64) (err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.current == "" {
		return nil
	}
	defer func() {
		if err != nil {
			r.moves = 0
		}
	}()
	r.moves = most
	size := max(r.end()+r.step, r.blocks)
	free, err := disk.FreeBytes(r.dir)
	if err != nil {
		return err
	}
	if int64(free) < size-r.blocks+r.left()+r.step {
		return syscall.ENOSPC
	}
	return r.grow(size)
}

// newFile is a file of Badger's that is about to be mapped for writing.
type newFile struct {
	fd    int
	path  string
	size  int64
	fresh bool // it had no blocks when Badger opened it
}

// noRoom is what mapFile panics with while Badger is opened. To an error Badger would
// answer by waiting for its goroutines, and these wait for room.
type noRoom struct{ error }

// mapFile gives a file its blocks and a durable name, and calls mapIt.
func (r *room) mapFile(f newFile, mapIt func() error) error {
	try := func() error {
		if err := r.allocate(f); err != nil {
			return err
		}
		if err := r.keepName(f); err != nil {
			return err
		}
		return mapIt()
	}
	err := try()
	if err == nil {
		return nil
	}
	r.mu.Lock()
	opening := r.opening
	r.mu.Unlock()
	if opening && filepath.Ext(f.path) != ".sst" {
		panic(noRoom{errors.Join(fmt.Errorf("make %s: %w", f.path, err), disk.RemoveIfThere(f.path))})
	}
	r.await(f.path, err, try)
	return nil
}

// keepName makes the name of a new file durable before anything is written to the file. Badger syncs only the content,
// and then the journal or the write-ahead file that had the same commits is used again or removed.
func (r *room) keepName(f newFile) error {
	r.mu.Lock()
	old := r.opening && !f.fresh // later Badger maps only new files
	r.mu.Unlock()
	if old {
		return nil
	}
	return r.sync(r.dir)
}

// allocate gives a file its blocks if it is new.
func (r *room) allocate(f newFile) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	switch name, ext := filepath.Base(f.path), filepath.Ext(f.path); {
	case name == discardFile:
		return disk.Allocate(f.fd, discardBytes)
	case ext == ".mem":
		return r.allocateWAL(f)
	case !f.fresh:
		return nil
	case ext == ".vlog":
		left := r.left()
		size := logHeaderBytes + min(left, r.full) + r.step
		if err := disk.Allocate(f.fd, size); err != nil {
			return err
		}
		r.current, r.used, r.blocks, r.moves = f.path, logHeaderBytes, size, left
		return nil
	}
	// The manifest names the table next. Half a record in it would make it unreadable.
	manifest := filepath.Join(r.dir, badger.ManifestFilename)
	info, err := os.Stat(manifest)
	if err != nil {
		return err
	}
	if err := allocateFile(manifest, os.O_RDWR, info.Size()+manifestBytes); err != nil {
		return err
	}
	return disk.Allocate(f.fd, f.size)
}

// allocateWAL is allocate for a write-ahead file. It needs mu.
func (r *room) allocateWAL(f newFile) error {
	var id int
	if _, err := fmt.Sscanf(filepath.Base(f.path), "%d.mem", &id); err != nil {
		return err
	}
	if !f.fresh && !(r.made && id == r.ahead) {
		return nil // of an earlier run; Badger only reads it
	}
	if err := disk.Allocate(f.fd, r.wal); err != nil {
		return err
	}
	r.ahead, r.made = id+1, false
	if !r.opening {
		_ = r.makeAhead() // else prepare does it, and says why it cannot
	}
	return nil
}

// awaitTable waits until a table can be made: Badger drops the error of a compaction that
// gets no file descriptor or inode.
func (r *room) awaitTable() {
	try := func() error { return canMake(r.dir, 1) }
	if err := try(); err != nil {
		r.await("a new table", err, try)
	}
}

// await repeats do, which failed with err, until it succeeds. Meanwhile commits are refused.
func (r *room) await(what string, err error, do func() error) {
	r.log.Warn("store waits for room", slog.String("for", what), slog.Any("error", err))
	r.mu.Lock()
	r.waiting++
	r.mu.Unlock()
	for err != nil {
		r.mu.Lock()
		r.cause = err
		r.mu.Unlock()
		time.Sleep(RoomRetry)
		err = do()
	}
	r.mu.Lock()
	r.waiting--
	r.mu.Unlock()
	r.log.Info("store has room again", slog.String("for", what))
}

// allocateFile opens a file and gives it blocks up to size.
func allocateFile(path string, flags int, size int64) error {
	file, err := os.OpenFile(path, flags, 0o600)
	if err != nil {
		return err
	}
	return errors.Join(disk.Allocate(int(file.Fd()), size), file.Close())
}

// canOpen tells whether this process can open another file.
func canOpen(dir string) error {
	file, err := os.Open(dir)
	if err != nil {
		return err
	}
	return file.Close()
}

// trialPrefix begins the names of the empty files of canMake.
const trialPrefix = "probe-"

// canMake tells whether so many files can be made at once: a disk can run out of inodes.
func canMake(dir string, files int) error {
	if files == 0 {
		return nil
	}
	file, err := os.CreateTemp(dir, trialPrefix)
	if err != nil {
		return err
	}
	return errors.Join(canMake(dir, files-1), file.Close(), os.Remove(file.Name()))
}
