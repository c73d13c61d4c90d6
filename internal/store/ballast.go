package store

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/causeway-sync/causeway/internal/store/disk"
)

// The reserve stops the node's own writes, but another program can still fill the disk. So the store holds the room for a
// compaction in a file, the ballast, and frees it when an erasure finds the disk full. The file has no name, so neither
// a crash nor a copy of the directory leaves one behind.
const (
	ballastEdgeBytes = 32 << 20
	ballastCoreBytes = 128 << 20
)

// ballast is guarded by the mutex of its [gauge].
type ballast struct {
	dir  string
	size uint64
	file *os.File // nil while the room is not held
	lent bool     // the room is free for erasures and compactions, and counts as taken for all other writes
}

func newBallast(o Options) ballast {
	size := uint64(ballastEdgeBytes)
	if o.Profile == CoreProfile {
		size = ballastCoreBytes
	}
	return ballast{dir: o.Dir, size: min(size, o.ReserveBytes)}
}

// take allocates the room.
func (b *ballast) take() error {
	path := filepath.Join(b.dir, "ballast")
	file, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE, 0o600)
	if err != nil {
		return err
	}
	if err := errors.Join(os.Remove(path), disk.Allocate(int(file.Fd()), int64(b.size))); err != nil {
		return errors.Join(err, file.Close())
	}
	b.file, b.lent = file, false
	return nil
}

func (b *ballast) free() error {
	file := b.file
	if b.file = nil; file == nil {
		return nil
	}
	return errors.Join(file.Truncate(0), file.Close()) // some file systems free a closed file only later
}

// holdBallast takes the ballast, unless the store would refuse clients because of that.
func (g *gauge) holdBallast() error {
	g.mu.Lock()
	defer g.mu.Unlock()
	b := &g.ballast
	if b.file != nil || b.size == 0 {
		return nil
	}
	free, err := disk.FreeBytes(b.dir)
	if err != nil || free < b.size || free-b.size < g.reserve {
		return err
	}
	g.at = time.Time{}
	return b.take()
}

// lend frees the ballast if less than the reserve is free.
func (g *gauge) lend() error {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.ballast.file == nil {
		return nil
	}
	if free, err := disk.FreeBytes(g.ballast.dir); err != nil || free >= g.reserve {
		return err
	}
	g.at, g.ballast.lent = time.Time{}, true
	return g.ballast.free()
}

// compacted notes the end of a compaction. After a success erasures may write again, and the ballast is taken back.
func (g *gauge) compacted(success bool) error {
	g.mu.Lock()
	defer g.mu.Unlock()
	if !success {
		return nil
	}
	g.erased = 0
	if free, err := disk.FreeBytes(g.ballast.dir); err != nil || !g.ballast.lent || free < 2*g.ballast.size {
		return err // Badger's own compactions need some room too
	}
	return g.ballast.take()
}

// fits returns an [ErrReserve] unless a compaction can write so many bytes. It may use the reserve.
func (g *gauge) fits(bytes uint64) error {
	if free, err := g.free(); err == nil && free < bytes { // a disk that cannot be asked admits
		return fmt.Errorf("%w: a compaction needs %d MiB more of free space", ErrReserve, (bytes-free)>>20+1)
	}
	return nil
}

func (g *gauge) close() error {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.ballast.free()
}
