package filekeeper

import (
	"context"
	"errors"
	"slices"

	"github.com/causeway-sync/causeway/internal/store/files"
)

// readOnly reports whether this node may only read a space. The core then takes only the files that its ops name.
func (k *Keeper) readOnly(space string) bool { return k.cfg.ReadOnly != nil && k.cfg.ReadOnly(space) }

// SpaceSent reports whether enough core nodes have the files of a space that takes no more writes. It asks about each file,
// because the core may have been restored since it confirmed the file, and sends again what the core lacks.
func (k *Keeper) SpaceSent(ctx context.Context, space string) (bool, error) {
	if k.storing.Load() > 0 || !k.scanned.Load() || slices.Contains(k.SpacesWaiting(), space) {
		return false, nil
	}
	if k.readOnly(space) {
		return true, nil
	}
	sent := true
	var tidied files.Session
	for f, err := range k.disk.All("") {
		if errors.Is(err, files.ErrDamaged) || err == nil && f.Space != space {
			continue // eachSession logs the damage
		}
		safe, needed := false, false
		if err == nil {
			safe, err = k.confirmed(ctx, f, k.reachable())
		}
		if err == nil && !safe {
			needed, err = k.sendIfNeeded(f, &tidied)
		}
		if err != nil {
			return false, err
		}
		sent = sent && !needed
	}
	return sent, nil
}

// DeleteCopy removes all files of a space that the edge has given up.
func (k *Keeper) DeleteCopy(space string) error {
	return k.inSpace(space, func(id string, _ []files.Entry) error { return k.dropAllBut(space, id, nil) })
}
