package writes

import (
	"fmt"

	"github.com/causeway-sync/causeway/internal/refusal"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/vclock"
)

// AskLock asks the core for one step of a Redis lock, and reports whether the step is granted. A step that names a write
// first waits until the core has that write, so that the lock outlasts its slot and reaches the nodes that wait for it.
func AskLock(h Host, ask protocol.ClaimAsk) (granted bool, err error) {
	ask.Kind, ask.Strict = protocol.AskLock, true
	if ask.Lock.Step == protocol.LockConfirm || ask.Lock.Step == protocol.LockRenew {
		version, err := vclock.ParseRecord(ask.Lock.Version)
		if err != nil {
			return false, fmt.Errorf("version of lock %s: %w", ask.Session, err)
		}
		if fallback := awaitOps(h, ask.Space, version); fallback != "" {
			return false, fmt.Errorf("%w: the core lacks the write (%s)", refusal.ErrNoArbiter, fallback)
		}
	}
	told, fallback := AskUntilDecided(h, ask)
	switch {
	case told != nil && told.Waits != "":
		return false, fmt.Errorf("%w: edge %s decides the locks of space %s, and has not agreed", refusal.ErrNoArbiter, told.Waits, ask.Space)
	case fallback != "":
		return false, fmt.Errorf("%w: locks in space %s need the core (%s)", refusal.ErrNoArbiter, ask.Space, fallback)
	}
	return told.Outcome == protocol.ClaimWon, nil
}
