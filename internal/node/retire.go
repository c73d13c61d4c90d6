package node

import (
	"context"
	"fmt"
	"slices"

	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/refusal"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/store/inventory"
)

// errRetired is for clients.
var errRetired = fmt.Errorf("the node was taken out of the cluster, and sends what it has: %w", refusal.ErrReadOnly)

// errRevoked is for clients.
var errRevoked = fmt.Errorf("the core takes nothing from this node until it is invited again: %w", trust.ErrRevoked)

// SetRevoked has the node refuse the writes of clients, since they could never reach the core, or take them again.
func (n *Node) SetRevoked(revoked bool) {
	n.revoked.Store(revoked)
	n.modes.Note("revoked", revoked, "the node was revoked, or joined again elsewhere: it takes no writes. "+
		"What it has not sent stays here; export it, or invite the node again")
}

// Revoked reports whether the node knows that it was revoked.
func (n *Node) Revoked() bool { return n.revoked.Load() }

// member returns an error if the node is out of the cluster. A retired node is revoked in the end, and keeps its answer.
func (n *Node) member() error {
	switch {
	case n.Retired():
		return errRetired
	case n.Revoked():
		return errRevoked
	}
	return nil
}

// Retire has the node take no more writes of clients; it reports false if that was so already.
func (n *Node) Retire() bool {
	if n.retired.Swap(true) {
		return false
	}
	n.Degrade("retired", "the node was taken out of the cluster: it takes no more writes, and sends what it has")
	n.inventory.Refill() // its disk will be wiped, so what the core confirmed long ago is not enough
	return true
}

// Retired reports whether [Node.Retire] was called.
func (n *Node) Retired() bool { return n.retired.Load() }

// AllSent reports whether enough core nodes hold everything that was stored at a node that was
// retired, whoever wrote it.
func (n *Node) AllSent(ctx context.Context) (bool, error) {
	st, err := n.Status(ctx) // first: who was let in before the node was retired may still write
	if err != nil || st.Intake.Inside+st.Intake.Waiting > 0 {
		return false, err
	}
	st, err = n.Status(ctx)
	if err != nil {
		return false, err
	}
	// In a busy space the latest ops of other nodes are nearly always unconfirmed, so the node waits for those that it has now.
	ops := opsStock(&st)
	for _, s := range st.Spaces {
		if s.Carried == 0 {
			continue
		}
		held, err := n.heldOf(s.Space)
		if err != nil || !n.awaitCore(ctx, s.Space, held) {
			return false, err
		}
		ops.Unsent -= s.Carried
	}
	return inventory.AllSent(st.Inventory), nil
}

// opsStock returns the entry for the ops in a status's inventory.
func opsStock(st *service.Status) *service.Stock {
	return &st.Inventory[slices.IndexFunc(st.Inventory, func(s service.Stock) bool { return s.Kind == inventory.Ops })]
}
