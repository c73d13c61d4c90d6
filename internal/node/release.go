package node

import (
	"context"
	"crypto/rand"
	"log/slog"

	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/merge"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// Release implements [service.Service].
func (n *Node) Release(ctx context.Context, space, id string) (done service.Released, err error) {
	if err := n.carried(space); err != nil {
		return done, err
	}
	var version, holes vclock.Vector
	err = n.Update(ctx, func(tx session.Tx) (err error) {
		if done.Ops, err = replica.Release(tx, space, id); err != nil {
			return err
		}
		if version, err = session.Vector(tx, space, id); err == nil {
			holes, err = merge.Holes(tx, space, id)
		}
		return err
	})
	switch {
	case err != nil:
		return done, err
	case version.IsEmpty():
		return done, session.ErrNoSession
	case done.Ops > 0:
		n.changed(space, id)
		n.cfg.Log.Warn("waiting ops released", slog.String("space", space), slog.String("session", id), slog.Int("ops", done.Ops))
	}
	if holes.IsEmpty() {
		return done, nil
	}
	// Any write on top of the released ops makes the other nodes release them too. This one changes nothing.
	tell := session.Command{Space: space, Session: id, Actor: n.cfg.Name, Key: "release-" + rand.Text(),
		Do: session.PatchContext{Patch: []byte("{}")}}
	if _, err := n.Write(ctx, tell, service.Local); err != nil {
		done.OnlyHere = err.Error()
	}
	return done, nil
}
