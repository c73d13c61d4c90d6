package node

import (
	"context"
	"io"
	"log/slog"

	"github.com/causeway-sync/causeway/internal/backup"
	"github.com/causeway-sync/causeway/session"
)

// Backup writes a copy of the node as of its last commit. Others read and write meanwhile.
func (n *Node) Backup(ctx context.Context, to io.Writer) error {
	head := backup.Head{Node: n.cfg.Name, Role: n.cfg.Role, Cluster: n.cfg.Cluster, Program: n.cfg.Version,
		At: n.wall().UTC()}
	n.cfg.Log.Info("backup begins", slog.Time("at", head.At))
	return n.View(func(r session.Reader) error { return backup.Write(ctx, to, head, r, n.files.disk) })
}
