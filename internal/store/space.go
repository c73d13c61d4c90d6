package store

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"time"

	"golang.org/x/sys/unix"
)

// gaugeEvery is how long a look at the free space counts.
const gaugeEvery = time.Second

// gauge watches the space that is left on the disk. Badger writes through
// mapped files, and a full disk would kill the process: so writing must stop
// before it is full.
type gauge struct {
	free    func() (uint64, error)
	reserve uint64

	mu   sync.Mutex // guards what follows
	at   time.Time
	left uint64
	err  error
}

func newGauge(o Options) *gauge {
	g := &gauge{free: o.Free, reserve: o.ReserveBytes}
	if g.free == nil {
		g.free = func() (uint64, error) { return FreeBytes(o.Dir) }
	}
	return g
}

// bytes gives the free space as it was at most gaugeEvery ago.
func (g *gauge) bytes() (uint64, error) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if now := time.Now(); g.at.IsZero() || now.Sub(g.at) >= gaugeEvery {
		g.left, g.err = g.free()
		g.at = now
	}
	return g.left, g.err
}

// Remeasure has the free space measured anew at the next question, after files were written or removed.
func (s *Store) Remeasure() {
	s.space.mu.Lock()
	defer s.space.mu.Unlock()
	s.space.at = time.Time{}
}

// admit is nil if the class may write. A disk that cannot be asked admits.
func (g *gauge) admit(class Class) error {
	need := g.reserve
	if class == Sync {
		need /= 2
	}
	left, err := g.bytes()
	if err != nil || left >= need {
		return nil
	}
	return fmt.Errorf("%w: %d bytes free, want %d", ErrReserve, left, need)
}

// Admits reports whether enough of the disk is free for writes of a class.
func (s *Store) Admits(class Class) bool { return s.space.admit(class) == nil }

// Room is nil if so many bytes may be written to the disk beside the store.
func (s *Store) Room(bytes int64) error {
	left, err := s.space.bytes()
	if err != nil || left >= s.space.reserve+uint64(max(bytes, 0)) {
		return nil // a disk that cannot be asked admits
	}
	return fmt.Errorf("%w: %d bytes free, want %d beside %d", ErrReserve, left, s.space.reserve, bytes)
}

// lockDir takes the directory for this process; the lock ends with the process, or with unlockDir.
func lockDir(dir string) (*os.File, error) {
	file, err := os.OpenFile(filepath.Join(dir, "lock"), os.O_RDWR|os.O_CREATE, 0o600)
	if err != nil {
		return nil, fmt.Errorf("open lock file: %w", err)
	}
	err = unix.Flock(int(file.Fd()), unix.LOCK_EX|unix.LOCK_NB)
	if errors.Is(err, unix.EWOULDBLOCK) {
		return nil, errors.Join(fmt.Errorf("%w: %s", ErrInUse, dir), file.Close())
	}
	if err != nil {
		return nil, errors.Join(fmt.Errorf("lock %s: %w", dir, err), file.Close())
	}
	return file, nil
}

// unlockDir gives the lock back at once: closing alone would leave it to a process that is being started, until that
// runs its own program.
func unlockDir(file *os.File) error {
	return errors.Join(unix.Flock(int(file.Fd()), unix.LOCK_UN), file.Close())
}

// allocated gives the bytes that a file takes on the disk.
func allocated(path string) (uint64, error) {
	var st unix.Stat_t
	if err := unix.Lstat(path, &st); err != nil {
		return 0, &os.PathError{Op: "lstat", Path: path, Err: err}
	}
	return uint64(st.Blocks) * 512, nil
}
