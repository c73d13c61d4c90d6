package node

import (
	"context"
	"fmt"
	"sync/atomic"

	"github.com/causeway-sync/causeway/internal/sync/storeread"
	"github.com/causeway-sync/causeway/internal/sync/sweep"
	"github.com/causeway-sync/causeway/protocol"
)

// upgradeMark says whether the node's cluster has run a release before 0.8.0; see [sweep.MarkUpgraded].
type upgradeMark struct {
	known  atomic.Bool
	stored bool // belongs to the sweep, once the node is open
}

func (n *Node) readUpgraded() (err error) {
	n.upgraded.stored, err = storeread.Value(n.View, sweep.Upgraded)
	n.upgraded.known.Store(n.upgraded.stored)
	return err
}

// Upgraded reports whether the node knows that its cluster has run a release before 0.8.0.
func (n *Node) Upgraded() bool { return n.upgraded.known.Load() }

// MarkUpgraded takes another node's word that the cluster has run such a release. The next sweep stores the mark.
func (n *Node) MarkUpgraded() { n.upgraded.known.Store(true) }

func (n *Node) storeUpgraded(ctx context.Context) error {
	if n.upgraded.stored || !n.Upgraded() {
		return nil
	}
	if err := n.sweepUpdate(ctx, sweep.MarkUpgraded); err != nil {
		return fmt.Errorf("mark the store as upgraded: %w", err)
	}
	n.upgraded.stored = true
	return nil
}

// freesUnneeded is [sweep.Sweep.FreesUnneeded]. A core node with an empty store cannot tell by itself whether its cluster is new.
func (n *Node) freesUnneeded() bool {
	if core, ok := n.role.(CoreRole); ok {
		return n.cfg.Sync.Freeing().Allows(core.PeerHeard() && !n.Upgraded())
	}
	return protocol.Freeing(n.coreFreeing.Load()).Allows(!n.Upgraded())
}

// keepsUntilAgreed tells the operator of an upgraded core why expired content stays. It is empty at all other nodes.
func (n *Node) keepsUntilAgreed() string {
	if _, core := n.role.(CoreRole); !core || n.cfg.Sync.Freeing() != protocol.FreeInNewCluster || !n.Upgraded() {
		return ""
	}
	return "expired sessions and replaced values stay on disk, because the cluster has run a release before 0.8.0; " +
		"to delete them, set `free_expired: always` at all core nodes, and to keep them, `free_expired: never`"
}
