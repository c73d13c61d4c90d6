package node

import (
	"context"
	"fmt"

	"github.com/causeway-sync/causeway/internal/refusal"
	"github.com/causeway-sync/causeway/internal/sync/arbiter"
	"github.com/causeway-sync/causeway/protocol"
)

// spaceDeciders acts on what an operator changes about who decides in a space.
type spaceDeciders struct {
	name  string // of this node
	owned *ownership
	ask   func(context.Context, protocol.ClaimAsk) *protocol.ClaimTold
}

// HandOver has the core take over all that the edge from decides in a space, and names the edge that is to own the space.
// Both may be empty; see [protocol.AskHandOver]. It returns the edge that has to connect before the space has its new decider.
func (d spaceDeciders) HandOver(ctx context.Context, space, from, keeper string) (awaited string, _ error) {
	told := d.ask(ctx, protocol.ClaimAsk{Kind: protocol.AskHandOver, Space: space, Session: "space", Key: "space", By: d.name,
		Strict: true, Author: from, Keeper: keeper})
	if told == nil || told.Space == 0 {
		return "", fmt.Errorf("hand over space %s: its home has not answered: %w", space, refusal.ErrUnavailable)
	}
	return told.Waits, nil
}

// RecheckSpaces has an edge ask again for the spaces that are not its own, because other edges may have lost their rights.
func (d spaceDeciders) RecheckSpaces() {
	for key, settled := range d.owned.settled.Range {
		if space, _ := key.(string); settled == arbiter.Foreign || settled == arbiter.Awaited {
			d.owned.settleSoon(space)
		}
	}
}
