package bus

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/causeway-sync/causeway/internal/cluster/streamfiles"
	"github.com/causeway-sync/causeway/internal/store"
)

// reviveBytes must be free on the disk before the streams are started anew.
const reviveBytes = 16 << 20

// givenUp tells whether the server says that it writes to a stream no more. It does so after
// one write that failed, on a full disk say, and stays with that until JetStream is started anew.
func givenUp(text string) bool {
	text = strings.ToLower(text)
	return strings.Contains(text, "critical write error") || strings.Contains(text, "will be disabled")
}

// LacksRoom reports whether the server has given streams up, and free bytes on the disk are too few to start them anew.
func (b *Bus) LacksRoom(free uint64) bool { return b.lg.gaveUp.Load() && free < reviveBytes }

// revive starts JetStream anew if it has given streams up and the disk takes writes again.
// Edges keep what they cannot publish meanwhile.
func (b *Bus) revive() error {
	if !b.lg.gaveUp.Load() {
		return nil
	}
	if free, err := store.FreeBytes(b.cfg.Dir); err != nil || free < reviveBytes {
		return nil
	}
	if err := b.srv.ShutdownJetStream(); err != nil {
		return fmt.Errorf("core: stop jetstream: %w", err)
	}
	if err := streamfiles.Convert(context.Background(), b.cfg.Dir, b.cfg.Keys, b.log); err != nil {
		return fmt.Errorf("core: streams: %w", err)
	}
	b.lg.gaveUp.Store(false) // it may do so again
	b.routing.Lock()
	defer b.routing.Unlock()
	err := b.reload(b.learned) // which starts what should run
	if err == nil && !b.srv.JetStreamEnabled() {
		err = errors.New("it stays off")
	}
	if err != nil {
		b.lg.gaveUp.Store(true) // the next call tries again
		return fmt.Errorf("core: start jetstream: %w", err)
	}
	b.log.Info("streams take writes again")
	return nil
}
