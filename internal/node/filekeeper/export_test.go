package filekeeper

import (
	"context"

	"github.com/causeway-sync/causeway/internal/store/files"
)

// Grace is how long a file is kept that no message names.
const Grace = filesGrace

// Disk returns the files as they lie on the disk.
func (k *Keeper) Disk() *files.Store { return k.disk }

// Look does for one session what the keeper does every few seconds.
func (k *Keeper) Look(ctx context.Context, space, id string) {
	k.Tidy(space, id)
	k.FreeSpares(ctx)
}
