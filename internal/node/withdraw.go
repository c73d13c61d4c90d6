package node

import (
	"context"
	"fmt"
	"slices"
	"sync"

	"github.com/causeway-sync/causeway/internal/refusal"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/storeread"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// closedSpaces has the spaces that an edge is giving up, and counts the writes that were let in before.
type closedSpaces struct {
	mu      sync.Mutex // guards what follows
	names   []string
	writers map[string]int // by space
}

// enter counts a write until leave is called. It is called before [Node.writable].
func (c *closedSpaces) enter(space string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	session.Assign(&c.writers, space, c.writers[space]+1)
}

func (c *closedSpaces) leave(space string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.writers[space]--; c.writers[space] == 0 {
		delete(c.writers, space)
	}
}

func (c *closedSpaces) has(space string) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.ContainsFunc(c.names, func(pattern string) bool { return session.MatchesSpace(pattern, space) })
}

func (c *closedSpaces) busy(space string) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.writers[space] > 0
}

// CloseSpaces has the edge take no writes to these spaces from clients or neighbours. It replaces the list of the last call.
func (n *Node) CloseSpaces(spaces []string) {
	n.closing.mu.Lock()
	defer n.closing.mu.Unlock()
	n.closing.names = spaces
}

// leaves reports whether the edge is giving up a space, or has no right to it.
func (n *Node) leaves(space string) bool { return n.closing.has(space) || !n.mayRead(space) }

func (n *Node) heldOf(space string) (vclock.Vector, error) {
	return storeread.Value(n.View, func(r session.Reader) (vclock.Vector, error) { return replica.Vector(r, space) })
}

// SpaceSent reports whether enough core nodes hold all ops and files that the edge has of a closed space,
// and the edge no longer owns it.
func (n *Node) SpaceSent(ctx context.Context, space string) (bool, error) {
	if n.closing.busy(space) || !n.ownership.givenUp(space) {
		return false, nil
	}
	held, err := n.heldOf(space)
	if err != nil || !n.awaitCore(ctx, space, held) {
		return false, err
	}
	return n.files.SpaceSent(ctx, space)
}

// DeleteCopy removes the records and files of a space to which the edge has no right, and reports whether there were records.
//
// HAZARD: [Node.SpaceSent] must have been true when the edge gave up the right.
func (n *Node) DeleteCopy(ctx context.Context, space string) (found bool, err error) {
	if n.mayRead(space) {
		return false, fmt.Errorf("delete space %q, which is in use: %w", space, refusal.ErrSpaceNotAllowed)
	}
	n.ownership.settleSoon(space) // the edge may have got the space while it was being closed
	held, err := n.heldOf(space)
	if err == nil {
		err = n.files.DeleteCopy(space)
	}
	if err != nil || held.IsEmpty() {
		return false, err
	}
	return true, n.uplink.DeleteSpace(ctx, space, func(session.Reader) error { return nil })
}
