package filekeeper

import "github.com/causeway-sync/causeway/internal/store/files"

// Grace is how long a file is kept that no message names.
const Grace = filesGrace

// Disk returns the files as they lie on the disk.
func (k *Keeper) Disk() *files.Store { return k.disk }
