package node

import (
	"context"
	"time"

	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
)

// lastBackupKey has the time of the node's last whole backup.
var lastBackupKey = []byte("n/backup")

// ConfirmBackup implements [service.ConfirmBackup].
func (n *Node) ConfirmBackup(ctx context.Context, b service.StoredBackup) (service.StoredBackup, error) {
	if now := n.Wall(); b.At.After(now) { // a time in the future would silence the alert
		b.At = now
	}
	b.At = b.At.UTC()
	return b, n.Update(ctx, func(tx session.Tx) error { return tx.Put(lastBackupKey, []byte(b.At.Format(time.RFC3339Nano))) })
}

// reportBackup adds the time of the last whole backup to a status.
func (n *Node) reportBackup(st *service.Status) error {
	return unlessDamage(n.View(func(r session.Reader) error {
		text, err := r.Get(lastBackupKey)
		if at := new(time.Time); at.UnmarshalText(text) == nil {
			st.LastBackup = at
		}
		return err
	}))
}
