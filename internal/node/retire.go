package node

import (
	"context"
	"fmt"

	"github.com/causeway-sync/causeway/internal/refusal"
	"github.com/causeway-sync/causeway/internal/trust"
)

// errRetired is for clients.
var errRetired = fmt.Errorf("the node was taken out of the cluster, and sends what it has: %w", refusal.ErrReadOnly)

// errRevoked is for clients.
var errRevoked = fmt.Errorf("the core takes nothing from this node until it is invited again: %w", trust.ErrRevoked)

// SetRevoked has the node refuse the writes of clients, since they could never reach the core, or take them again.
func (n *Node) SetRevoked(revoked bool) {
	n.revoked.Store(revoked)
	n.named("revoked", revoked, "the node was revoked, or joined again elsewhere: it takes no writes. "+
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
	return true
}

// Retired reports whether [Node.Retire] was called.
func (n *Node) Retired() bool { return n.retired.Load() }

// AllSent reports whether enough core stores hold everything that was written at a node that was
// retired.
func (n *Node) AllSent(ctx context.Context) (bool, error) {
	st, err := n.Status(ctx) // first: who was let in before the node was retired may still write
	if err != nil || st.Intake.Inside+st.Intake.Waiting > 0 {
		return false, err
	}
	if st, err = n.Status(ctx); err != nil {
		return false, err
	}
	for i := range st.Spaces {
		if st.Spaces[i].Backlog > 0 {
			return false, nil
		}
	}
	return true, nil
}
