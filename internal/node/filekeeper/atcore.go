package filekeeper

import (
	"slices"
	"sync"

	"github.com/causeway-sync/causeway/protocol"
)

// SessionsWaiting lists the sessions of a space that have files on their way to the core.
func (k *Keeper) SessionsWaiting(space string) (ids []string) {
	k.mu.Lock()
	defer k.mu.Unlock()
	at, _ := slices.BinarySearchFunc(k.waiting, protocol.File{Space: space}, compareFiles)
	for ; at < len(k.waiting) && k.waiting[at].Space == space; at++ {
		ids = append(ids, k.waiting[at].Session)
	}
	return slices.Compact(ids)
}

// SpacesWaiting lists the spaces that have files on their way to the core.
func (k *Keeper) SpacesWaiting() (spaces []string) {
	k.mu.Lock()
	defer k.mu.Unlock()
	for _, f := range k.waiting {
		if len(spaces) == 0 || spaces[len(spaces)-1] != f.Space {
			spaces = append(spaces, f.Space)
		}
	}
	return spaces
}

// Owed reports whether this node has a file that it still has to bring to the core's quorum.
func (k *Keeper) Owed(f protocol.File) bool { return !k.AtCore(f) && !k.spares.has(f) }

// NotAtCore returns a test for the files of a session that the core is not known to have: this node owes them, or is itself
// still waiting for them.
func (k *Keeper) NotAtCore(space, id string) func(protocol.File) bool {
	toCome := sync.OnceValue(func() []string {
		for _, s := range k.ToCome().Sessions {
			if s.Space == space && s.Session == id {
				return s.Files
			}
		}
		return nil
	})
	return func(f protocol.File) bool { return k.Owed(f) || !k.Holds(f) && slices.Contains(toCome(), f.ID) }
}
