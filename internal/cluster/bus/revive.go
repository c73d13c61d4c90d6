package bus

import (
	"context"
	"errors"
	"fmt"

	"github.com/causeway-sync/causeway/internal/cluster/streamfiles"
	"github.com/causeway-sync/causeway/internal/store/disk"
)

// reviveBytes must be free on the disk before the streams are started anew.
const reviveBytes = 16 << 20

// noteGivenUp finds out whether the server has given streams up. After one failed write, on a full disk for example,
// the server stops that stream or all of JetStream, until JetStream is started again.
func (b *Bus) noteGivenUp() {
	switch {
	case !b.srv.JetStreamEnabled():
		// A server that was removed from its cluster stops JetStream too, and deletes its membership. It must stay off.
		b.gaveUp.Store(!b.removed())
	case b.lg.erred.Swap(false): // the health report waits for each busy stream, so it is not read without a reason
		healthy, writeFailed := streamfiles.Health(b.srv)
		if writeFailed {
			b.gaveUp.Store(true)
		} else if !healthy {
			b.lg.erred.Store(true)
		}
	}
}

func (b *Bus) removed() bool { return b.cfg.Replicas > 1 && !RanInCluster(b.cfg.Dir) }

// LacksRoom reports whether the server has given streams up, and free bytes on the disk are too few to start them anew.
func (b *Bus) LacksRoom(free uint64) bool { return b.gaveUp.Load() && free < reviveBytes }

// revive starts JetStream anew if it has given streams up and the disk takes writes again.
// Edges keep what they cannot publish meanwhile.
func (b *Bus) revive() error {
	if !b.gaveUp.Load() || b.removed() {
		return nil
	}
	if free, err := disk.FreeBytes(b.cfg.Dir); err != nil || free < reviveBytes {
		return nil
	}
	if err := b.srv.ShutdownJetStream(); err != nil {
		return fmt.Errorf("core: stop jetstream: %w", err)
	}
	if err := streamfiles.Convert(context.Background(), b.cfg.Dir, b.cfg.Keys, b.log); err != nil {
		return fmt.Errorf("core: streams: %w", err)
	}
	b.gaveUp.Store(false) // it may do so again
	b.routing.Lock()
	defer b.routing.Unlock()
	err := b.reload(b.learned) // which starts what should run
	if err == nil && !b.srv.JetStreamEnabled() {
		err = errors.New("it stays off")
	}
	if err != nil {
		b.gaveUp.Store(true) // the next call tries again
		return fmt.Errorf("core: start jetstream: %w", err)
	}
	b.log.Info("streams take writes again")
	return nil
}
