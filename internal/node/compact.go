package node

import (
	"context"
	"errors"
	"fmt"

	"github.com/causeway-sync/causeway/internal/node/compaction"
	"github.com/causeway-sync/causeway/internal/refusal"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store"
)

func (n *Node) openCompactor() *compaction.Compactor {
	opts := compaction.Options{Within: n.cfg.EraseWithin, Store: n.store.Store.Store, Files: n.files,
		Seen: n.seen, Wall: n.Wall, Modes: n.modes, Log: n.cfg.Log}
	if core, ok := n.role.(CoreRole); ok {
		opts.Streams = core.CompactStreams
	}
	return compaction.New(opts)
}

// sweepUpdate commits a step of the sweep. The purge of an erased session makes room, so a full disk does not refuse it.
func (n *Node) sweepUpdate(ctx context.Context, do func(session.Tx) error) error {
	err := n.Update(ctx, do)
	if !errors.Is(err, store.ErrReserve) {
		return err
	}
	if waiting, failed := n.compactor.Unpurged(); waiting == 0 {
		return errors.Join(err, failed)
	}
	return n.seen(n.store.Update(ctx, store.Erase, do))
}

// Compact is [compaction.Compactor.Now]. The caller learns why a compaction has failed, whatever the cause.
func (n *Node) Compact(ctx context.Context, id string) (service.Compacted, error) {
	done, err := n.compactor.Now(ctx, id)
	if err != nil && ctx.Err() == nil {
		err = fmt.Errorf("%w: the compaction has failed, and the node tries again: %s", refusal.ErrUnavailable, err.Error())
	}
	return done, err
}
