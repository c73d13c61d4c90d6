package filekeeper

import (
	"context"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store/files"
	"github.com/causeway-sync/causeway/protocol"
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

// Scanned reports whether the node has looked through its files since its start.
func (k *Keeper) Scanned() bool { return k.scanned.Load() }

// LookAfter looks at a session, and looks again as if its removed files had stayed for some more time.
func (k *Keeper) LookAfter(space, id string, passed time.Duration) {
	k.Tidy(space, id)
	k.shortenStay(space, id, passed)
	k.Tidy(space, id)
}

// EndStay looks at a session as if its removed files had stayed for long enough.
// No stay ends before the migration that records the uploads, which runs in the background, so EndStay waits for that.
func (k *Keeper) EndStay(space, id string) {
	for deadline := time.Now().Add(time.Minute); !k.uploadsRecorded() && time.Now().Before(deadline); {
		time.Sleep(time.Millisecond)
	}
	k.LookAfter(space, id, k.longestStay())
}

// IsRemoved decides what a read of a file does, and reads the store through r.
func (k *Keeper) IsRemoved(r session.Reader, f protocol.File) (bool, error) {
	m, err := session.HeadAt(r, f.Space, f.Session)
	if err != nil {
		return false, err
	}
	src := &session.Source{Reader: r, Space: f.Space, Session: f.Session, Head: m}
	removed, _, err := k.verdicts.removed(src, []string{f.ID}, k.graceBegan(), k.removedIn)
	return len(removed) > 0, err
}
