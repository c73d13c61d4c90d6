package node

import (
	"errors"

	"github.com/causeway-sync/causeway/internal/node/restored"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store"
	"github.com/causeway-sync/causeway/internal/sync/completeness"
	"github.com/causeway-sync/causeway/internal/sync/uplink"
	"github.com/causeway-sync/causeway/protocol/replica"
)

// openGate marks the spaces of a store that has come from a backup, and has the gate read the marks. It runs before the
// store adopts an identity: after that, only the marks tell of the restore.
func (n *Node) openGate() error {
	fresh, err := store.Restored(n.cfg.Store.Dir)
	if err == nil && fresh {
		err = n.store.Prepare(func(tx session.Tx) error {
			if isCore(n.role) {
				return restored.Mark(tx, []string{restored.AllSpaces})
			}
			spaces, err := replica.Spaces(tx)
			return errors.Join(err, restored.Mark(tx, spaces))
		})
	}
	if err != nil || n.role.Alone() { // the marks stay for a start with a core
		return err
	}
	return n.store.View(func(r session.Reader) error {
		return n.gate.Load(r, restored.Config{CatchUp: n.catchUp, Carries: n.Carries, Always: n.configured, Update: n.Update,
			Modes: n.modes, Log: n.cfg.Log})
	})
}

func (n *Node) catchUp(space string) (c completeness.CatchUp) {
	if core, ok := n.role.(CoreRole); ok {
		return core.RestoreProgress()
	}
	if n.uplink != nil && n.role.Regions().Reaches(space) {
		n.uplink.call(func(u *uplink.Uplink) { c = u.Availability.CatchUp(space) })
	}
	return c
}

// Restored reports whether the node has come from a backup, and has not caught up with the cluster since.
func (n *Node) Restored() bool { return n.gate.Marked() }
