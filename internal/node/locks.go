package node

import (
	"context"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/arbiter"
	"github.com/causeway-sync/causeway/internal/sync/writes"
	"github.com/causeway-sync/causeway/protocol"
)

// HasCore reports whether the node is a core node, or is configured with a core.
func (s KeyStore) HasCore() bool { return !s.node.role.Alone() }

// OwnsSpace is [arbiter.DecidesLocks].
func (s KeyStore) OwnsSpace(r session.Reader, space string) (bool, error) {
	return arbiter.DecidesLocks(r, space, s.node.clock.Now().Wall)
}

// AskLock is [writes.AskLock].
func (s KeyStore) AskLock(ctx context.Context, ask protocol.ClaimAsk) (granted bool, err error) {
	return writes.AskLock(s.node.writingTogether(ctx, ask.Space), ask)
}
