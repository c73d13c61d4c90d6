package node

import (
	"cmp"
	"context"
	"io"
	"log/slog"

	"github.com/causeway-sync/causeway/internal/backup"
	"github.com/causeway-sync/causeway/internal/store/inventory"
)

// Inventory returns what the node holds. Whoever keeps a further kind of data for the node adds its holding.
func (n *Node) Inventory() *inventory.Inventory { return &n.inventory }

// HoldTrust puts the cluster's trust records into the inventory. Backups name the cluster's root by root. Call it before
// the API is served.
func (n *Node) HoldTrust(root string, records inventory.Holding) {
	n.root = root
	n.inventory.Hold(inventory.Trust, records)
}

// Backup implements [service.Backup]. Others read and write meanwhile.
func (n *Node) Backup(ctx context.Context, to io.Writer, partial bool) error {
	head, err := n.beginBackup(partial)
	if err != nil {
		return err
	}
	return backup.Write(ctx, to, head, n.cfg.Store.Keys, n.save)
}

// Increment implements [service.Increment].
func (n *Node) Increment(ctx context.Context, to io.Writer, earlier io.Reader, partial bool) error {
	head, err := n.beginBackup(partial)
	if err != nil {
		return err
	}
	return backup.WriteIncrement(ctx, to, head, n.cfg.Store.Keys, earlier, n.save)
}

// beginBackup describes the node for a backup. It refuses an incomplete core node unless partial is set.
func (n *Node) beginBackup(partial bool) (backup.Head, error) {
	head := backup.Head{Node: n.cfg.Name, Role: roleName(n.role), Cluster: n.cfg.Cluster, Root: n.root, Program: n.cfg.Version, At: n.Wall().UTC()}
	whole := n.wholeness("")
	if err := n.complete(); err != nil {
		if !partial {
			return head, err
		}
		head.Partial = err.Error()
	} else if whole.Lacks() {
		head.Partial = whole.Why
	}
	if head.NotCovered = n.role.Regions().Unserved(); whole.Outlines {
		head.NotCovered = append(head.NotCovered, "the contents of old messages that this edge has left at the core")
	}
	if isLinkedEdge(n.role) && (n.cfg.Sync.FileCache > 0 || n.files.ToCome().LeftAtCore > 0) {
		head.NotCovered = append(head.NotCovered, "the files that this edge has left at the core")
	}
	n.cfg.Log.Info("backup begins", slog.Time("at", head.At))
	return head, nil
}

// Serving returns an error if the node is a core node that has no quorum, or is incomplete.
func (n *Node) Serving() error { return cmp.Or(n.Syncing(), n.complete()) }

// Syncing is [Node.Serving] without what the node has yet to get from edges and other regions. It must sync to get that.
func (n *Node) Syncing() error {
	if core, ok := n.role.(CoreRole); ok {
		if err := core.Syncing(); err != nil {
			return err
		}
	}
	return n.inventory.Complete()
}
