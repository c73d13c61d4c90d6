package core

import (
	"context"

	"github.com/causeway-sync/causeway/internal/cluster/bus"
)

// CompactStreams removes the bytes of all op messages that the store has applied from this node's streams directory.
// It may be called again after an error, and by several goroutines and core nodes at once.
func (c role) CompactStreams(ctx context.Context) error {
	return c.bus.Compact(ctx, func(partition int) uint64 { return c.ingests[partition].applied.Load() })
}

// progress says how far the store has read a stream, and whether it has all ops up to there. Core nodes ask for that
// before they drop messages.
func (c *Core) progress(partition int) (at bus.Position, complete bool) {
	at = c.ingests[partition].taken() // first: the doubt that a message raises comes before its position
	return at, !c.hasPeers() || c.sync.Refilled()
}
