package filekeeper

import (
	"context"
	"errors"
	"io"
	"time"

	"github.com/causeway-sync/causeway/internal/refusal"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/protocol"
)

// This file has what package largevalue needs: the node itself stores and reads these files, on behalf of a write or a read.

// pollEvery is the first pause between two looks at whether a file has reached the core.
const pollEvery = 5 * time.Millisecond

// Holds reports whether a file is on the disk.
func (k *Keeper) Holds(f protocol.File) bool { return k.disk.Holds(f) }

// ReadPart reads size bytes of a file for a client, and fetches nothing. The error is [refusal.ErrNoFile] or
// [refusal.ErrFileDamaged] if the file has to be fetched first.
func (k *Keeper) ReadPart(f protocol.File, at int64, size int) ([]byte, error) {
	part, _, err := k.disk.ReadPart(f, at, size)
	if err != nil {
		return nil, k.told(err)
	}
	k.used(f)
	return part, nil
}

// ReadAll reads a whole file. With fetch, a file that is not here is fetched first.
func (k *Keeper) ReadAll(ctx context.Context, f protocol.File, fetch bool) ([]byte, error) {
	defer k.Pin(f)()
	if fetch && !k.disk.Holds(f) {
		if err := k.get(ctx, f); err != nil {
			return nil, err
		}
	}
	size, err := k.disk.Size(f)
	if err != nil {
		return nil, k.told(err)
	}
	content, _, err := k.disk.ReadPart(f, 0, int(size))
	return content, k.told(err)
}

// Storing says that a write is storing files until done is called. The node does not count as having sent everything meanwhile.
func (k *Keeper) Storing() (done func()) {
	k.storing.Add(1)
	return func() { k.storing.Add(-1) }
}

// Store makes a file durable. It does not go to the core before [Keeper.Send] is called.
func (k *Keeper) Store(f protocol.File, from io.Reader, size int64) error {
	if err := k.roomFor(0); err != nil { // before the session gets a directory
		return k.told(err)
	}
	return k.told(k.disk.PutValue(f, from, size))
}

// Copy is [Keeper.Store] with the content of a file that another session of the space has here.
func (k *Keeper) Copy(f protocol.File, toSession string) error {
	content, err := k.disk.Open(f)
	if err != nil {
		return k.told(err)
	}
	f.Session = toSession
	return errors.Join(k.Store(f, content, content.Size()), content.Close())
}

// FetchIfNamed fetches a file that is not here, unless its session is known not to name it.
func (k *Keeper) FetchIfNamed(ctx context.Context, f protocol.File) error {
	if k.disk.Holds(f) {
		return nil
	}
	if need, err := k.needOf(f.Space, f.Session); err != nil || need.known && !need.named[f.ID] {
		return err
	}
	return k.get(ctx, f)
}

// Send has a file of [Keeper.Store] brought to the core.
func (k *Keeper) Send(f protocol.File) {
	if k.erased(f.Space, f.Session) { // while the file was stored
		k.Tidy(f.Space, f.Session)
	}
	if size, err := k.disk.Size(f); err == nil { // else it was erased or found damaged meanwhile
		k.stored(f, size)
	}
	k.Changed(f.Space, f.Session)
}

// FetchSoon fetches a file. An op travels ahead of its file, so it asks again until a time if the core lacks the file.
func (k *Keeper) FetchSoon(ctx context.Context, f protocol.File, until time.Time) error {
	for pause := pollEvery; ; pause = min(2*pause, time.Second/4) {
		err := k.get(ctx, f)
		if err == nil || k.disk.Holds(f) {
			return nil
		}
		if k.cutOff() || errors.Is(err, refusal.ErrDiskReserve) || time.Now().After(until) {
			return err
		}
		if lifecycle.Sleep(ctx, pause) != nil {
			return err
		}
	}
}

// AtCore reports whether this node has no reason to think that the core's quorum lacks a file.
func (k *Keeper) AtCore(f protocol.File) bool {
	if cores := k.cfg.Cores; cores > 0 {
		return k.cores(f) > cores/2
	}
	return !k.disk.Waits(f)
}

// AwaitCore waits until [Keeper.AtCore] is true for a file. It reports false if ctx ends first.
func (k *Keeper) AwaitCore(ctx context.Context, f protocol.File) bool {
	defer k.Pin(f)()
	if k.spares.has(f) && !k.AtCore(f) { // the write is repeated after another one has replaced its value
		k.Send(f)
	}
	tick := time.NewTicker(pollEvery)
	defer tick.Stop()
	for !k.AtCore(f) {
		select {
		case <-tick.C:
		case <-ctx.Done():
			return false
		}
	}
	return true
}
