package store

import (
	"errors"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"sync"
	"time"

	"golang.org/x/sys/unix"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store/badgerdb"
	"github.com/causeway-sync/causeway/internal/store/disk"
	"github.com/causeway-sync/causeway/internal/store/kv"
)

// gaugeEvery is how long a look at the free space counts.
const gaugeEvery = time.Second

// Badger maps all its files, so a 32-bit process runs out of addresses long before the disk is full. Go ends a process
// whose heap cannot grow. So writes are refused while there are still addresses for the heap, for compactions and for
// the next start.
const (
	addressesIntake = 384 << 20 // below this, clients' writes are refused
	addressesSync   = 256 << 20 // and below this, those of other nodes
)

// gauge watches the space that is left on the disk. Badger writes through
// mapped files, and a full disk would kill the process: so writing must stop
// before it is full.
type gauge struct {
	free      func() (uint64, error)
	addresses func() (uint64, error) // nil: they do not run out; see [badgerdb.AddressGauge]
	reserve   uint64

	mu       sync.Mutex // guards what follows
	at       time.Time
	left     uint64
	err      error
	mappable uint64 // what addresses gave
	erased   uint64 // bytes that erasures have written since there was last room for Sync, or a compaction
	ballast  ballast
}

func newGauge(o Options) *gauge {
	g := &gauge{free: o.Free, reserve: o.ReserveBytes, addresses: badgerdb.AddressGauge(), ballast: newBallast(o)}
	if g.free == nil {
		g.free = func() (uint64, error) { return disk.FreeBytes(o.Dir) }
	}
	return g
}

// look asks the system, unless that was done within gaugeEvery. It needs mu.
func (g *gauge) look() {
	now := time.Now()
	if !g.at.IsZero() && now.Sub(g.at) < gaugeEvery {
		return
	}
	g.at, g.mappable = now, math.MaxUint64
	if g.left, g.err = g.free(); g.ballast.lent {
		g.left -= min(g.left, g.ballast.size)
	}
	if g.addresses != nil {
		if left, err := g.addresses(); err == nil { // what cannot be asked admits
			g.mappable = left
		}
	}
	if g.lacks(Sync) == nil {
		g.erased = 0
	}
}

// bytes gives the free space as it was at most gaugeEvery ago.
func (g *gauge) bytes() (uint64, error) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.look()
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
	g.mu.Lock()
	defer g.mu.Unlock()
	g.look()
	return g.lacks(class)
}

// lacks is admit by the last look. It needs mu.
func (g *gauge) lacks(class Class) error {
	need, addresses := g.reserve, uint64(addressesIntake)
	if class != Intake {
		need, addresses = g.reserve/2, addressesSync
	}
	switch {
	case class == Erase && g.erased < g.reserve/4:
		return nil
	case g.mappable < addresses:
		return fmt.Errorf("%w: %w", ErrReserve, ErrAddresses)
	case g.err != nil || g.left >= need:
		return nil
	case class == Erase:
		return fmt.Errorf("%w: %d bytes free, want %d; erasures have used the %d bytes that are kept for them",
			ErrReserve, g.left, need, g.reserve/4)
	}
	return fmt.Errorf("%w: %d bytes free, want %d", ErrReserve, g.left, need)
}

// erasing wraps the function of an Update of class Erase, and counts what it writes while there is no room for Sync.
func (g *gauge) erasing(fn func(session.Tx) error) func(session.Tx) error {
	return func(tx session.Tx) error {
		if g.admit(Sync) == nil {
			return fn(tx)
		}
		if err := g.admit(Erase); err != nil { // again: others may have come first
			return err
		}
		batch := tx.(*kv.Batch)
		before := batch.Size().Memory()
		if err := fn(tx); err != nil {
			return err
		}
		g.mu.Lock()
		defer g.mu.Unlock()
		g.erased += uint64(max(batch.Size().Memory()-before, 0))
		return nil
	}
}

// Admits reports whether enough of the disk is free for writes of a class.
func (s *Store) Admits(class Class) bool { return s.Refusal(class) == nil }

// Refusal returns the [ErrReserve] with which a write of a class would be refused now, or nil.
func (s *Store) Refusal(class Class) error { return s.space.admit(class) }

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
