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

// OwnsSpace is [arbiter.Owns].
func (KeyStore) OwnsSpace(r session.Reader, space string) (bool, error) {
	return arbiter.Owns(r, space)
}

// AskLock is [writes.AskLock]. A node that asks for a lock counts as a writer of the space, so an owner gives the space up.
func (s KeyStore) AskLock(ctx context.Context, ask protocol.ClaimAsk) (granted bool, err error) {
	s.node.ownership.noteWrite(ask.Space)
	return writes.AskLock(s.node.writingTogether(ctx, ask.Space), ask)
}
