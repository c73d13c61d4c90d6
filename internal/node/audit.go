package node

import (
	"cmp"
	"context"
	"log/slog"

	"github.com/causeway-sync/causeway/internal/store/migrate/resurrected"
	"github.com/causeway-sync/causeway/protocol/drive"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/session"
)

// runAudit runs a [drive.Audit] if one is due, while the node serves its clients.
func (n *Node) runAudit(ctx context.Context) error {
	if err := n.audit(ctx); err != nil && ctx.Err() == nil {
		n.cfg.Log.Warn("search for faults of an earlier version put off until the next start", slog.Any("error", err))
	}
	<-ctx.Done()
	return ctx.Err()
}

func (n *Node) audit(ctx context.Context) error {
	var a *drive.Audit
	err := n.View(func(r session.Reader) (err error) {
		a, err = drive.BeginAudit(r)
		return err
	})
	if a == nil || err != nil {
		return err
	}
	for !a.Done() {
		if err := cmp.Or(n.read(ctx, a.Step), ctx.Err()); err != nil {
			return err
		}
	}
	for _, p := range a.Problems() {
		n.modes.Note(p.Name, true, "%s", p.Detail)
	}
	if err := n.removeResurrected(ctx); err != nil {
		return err
	}
	return n.Update(ctx, a.End)
}

// removeResurrected removes what has come back of erased sessions, in all spaces of the store, and keeps more from
// coming back.
func (n *Node) removeResurrected(ctx context.Context) error {
	if err := n.store.RenewTombstones(ctx); err != nil {
		return err
	}
	var spaces []string
	err := n.read(ctx, func(r session.Reader) (err error) {
		spaces, err = replica.Spaces(r)
		return err
	})
	for from := []byte(nil); len(spaces) > 0 && err == nil; {
		if from, err = n.removeResurrectedFrom(ctx, spaces[0], from); from == nil {
			spaces = spaces[1:]
		}
	}
	return err
}

// removeResurrectedFrom looks at some op records, and returns the key of the next one.
func (n *Node) removeResurrectedFrom(ctx context.Context, space string, from []byte) (next []byte, err error) {
	var suspects, left []resurrected.Suspect
	err = n.read(ctx, func(r session.Reader) (err error) {
		suspects, next, err = resurrected.Find(r, space, from)
		return err
	})
	for ; len(suspects) > 0 && err == nil; suspects = left {
		err = n.Update(ctx, func(tx session.Tx) (err error) {
			left, err = resurrected.Remove(tx, suspects)
			return err
		})
	}
	return next, cmp.Or(err, ctx.Err())
}
