package node

import (
	"context"
	"errors"
	"fmt"
	"log/slog"

	"github.com/causeway-sync/causeway/internal/refusal"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/completeness"
	"github.com/causeway-sync/causeway/internal/sync/uplink"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
)

// wholeness says whether the node has the whole of a space; with "", of all spaces that it serves.
func (n *Node) wholeness(space string) completeness.Wholeness {
	c := completeness.Copy{Unread: n.Unread(), Outlines: n.cfg.Sync.History > 0, Partners: n.role.Regions().Partners(space)}
	if space == "" {
		c.Restored = n.gate.Ready() != nil
	} else {
		c.Restored = n.gate.Closed(space)
	}
	n.unlessComplete(func(u *uplink.Uplink) {
		c.Fetching = u.Availability.Behind(space) || space == "" && u.Availability.BehindAnywhere()
	})
	return c.Wholeness()
}

// MayLack implements [service.Host]. An edge knows for each session whether it may still come.
func (n *Node) MayLack(space, id string) (yes bool) {
	if isCore(n.role) {
		return n.wholeness(space).Lacks()
	}
	n.unlessComplete(func(u *uplink.Uplink) { yes = u.Availability.MayLack(space, id) })
	return yes
}

// Behind implements [service.Service].
func (n *Node) Behind(space string) bool { return n.wholeness(space).Lacks() }

// CatchesUp is [completeness.Wholeness.CatchesUp] for all spaces.
func (n *Node) CatchesUp() bool { return n.wholeness("").CatchesUp() }

// Fill is what a core node tells its edges about the data of its region.
func (n *Node) Fill() protocol.Fill {
	switch region := (completeness.Copy{Restored: n.gate.Ready() != nil, Partners: n.role.Regions().Partners("")}).Wholeness(); {
	case region.Extent == completeness.Filling && region.CatchesUp():
		return protocol.Filling
	case region.Extent == completeness.Whole && !n.Unread():
		return protocol.Filled
	}
	return 0
}

// complete returns [refusal.ErrIncomplete] if the node has yet to get what it is meant to have stored already.
func (n *Node) complete() error {
	err := n.inventory.Complete()
	if w := n.wholeness(""); err == nil && w.Extent == completeness.Filling {
		err = fmt.Errorf("%w: %s", refusal.ErrIncomplete, w.Why)
	}
	return err
}

// Unread is [completeness.Copy.Unread].
func (n *Node) Unread() bool {
	core, ok := n.role.(CoreRole)
	return ok && (n.refilling.Load() || !core.CaughtUp())
}

// filledKey says whether a core node whose store was empty at a start has been level with the other regions since.
var filledKey = []byte("n/filled")

// Unfilled reports whether a core node has to be filled by other regions, and keeps that for later starts. Call it before Run.
func (n *Node) Unfilled() (yes bool, err error) {
	err = n.store.Prepare(func(tx session.Tx) error {
		filled, err := tx.Get(filledKey)
		if yes = string(filled) == "no"; filled != nil || err != nil {
			return unlessDamage(err)
		}
		spaces, err := replica.Spaces(tx)
		if yes = err == nil && len(spaces) == 0; !yes {
			return unlessDamage(err)
		}
		return tx.Put(filledKey, []byte("no"))
	})
	return yes, err
}

// unlessDamage lets a start go on after a damaged record, which the next read of it has repaired.
func unlessDamage(err error) error {
	if errors.Is(err, session.ErrCorrupt) {
		return nil
	}
	return err
}

// Filled ends what [Node.Unfilled] has kept.
func (n *Node) Filled(ctx context.Context) {
	if err := n.Update(ctx, func(tx session.Tx) error { return tx.Put(filledKey, []byte("yes")) }); err != nil && ctx.Err() == nil {
		n.cfg.Log.Warn("the next start waits for the other regions again", slog.Any("error", err))
	}
}
