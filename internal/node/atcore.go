package node

import (
	"context"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/internal/node/largevalue"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/uplink"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/vclock"
)

// Acked notes that the core's quorum holds the feed through seq.
func (n *Node) Acked(f protocol.Feed, seq vclock.Seq) {
	if n.acks.raise(f, seq) && n.own(f.Origin) { // a core node without a quorum still delivers the ops of others
		n.CoreAnswers()
	}
}

// awaitCore waits until the core's quorum holds all ops of a version.
func (n *Node) awaitCore(ctx context.Context, space string, version vclock.Vector) bool {
	timer := time.NewTimer(n.cfg.CoreTimeout)
	defer timer.Stop()
	if s := n.uplink; s != nil {
		s.call(func(u *uplink.Uplink) { u.Hurry(space) })
	}
	return n.acks.await(ctx, space, version, timer.C)
}

// noteDurability says in the messages of a session whether the core can show them.
func (n *Node) noteDurability(r session.Reader, space, id string, msgs []session.Message) error {
	if len(msgs) == 0 {
		return nil
	}
	applied, err := session.Vector(r, space, id)
	if err != nil {
		return err
	}
	core := n.acks.ofSession(r, space, applied)
	for i := range slices.Backward(msgs) { // the latest op of an origin usually answers for the earlier ones
		has, err := core.Has(msgs[i].Dot)
		if err != nil {
			return err
		}
		unsent, err := largevalue.Unsent(n.files, r, space, &msgs[i])
		if err != nil {
			return err
		}
		if msgs[i].Durability = string(service.Local); has && !unsent && len(msgs[i].MissingFiles) == 0 {
			msgs[i].Durability = string(service.Core)
		}
	}
	return nil
}
