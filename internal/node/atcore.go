package node

import (
	"context"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/internal/node/largevalue"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/backlog"
	"github.com/causeway-sync/causeway/internal/sync/uplink"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/vclock"
)

// This file shares the node's [backlog.Acks] between the uplink and the clients.

// Acked notes that the core's quorum holds the feed through seq.
func (n *Node) Acked(f protocol.Feed, seq vclock.Seq) {
	n.mu.Lock()
	more := n.acked.Note(f, seq)
	if more {
		close(n.ackers)
		n.ackers = make(chan struct{})
	}
	n.mu.Unlock()
	if more && n.own(f.Origin) { // a core node without a quorum still delivers the ops of others
		n.CoreAnswers()
	}
}

func (n *Node) unacked(a protocol.FeedSeq) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.acked.Lower(a.Feed, a.Seq)
}

// lacking is [backlog.Acks.Lacking].
func (n *Node) lacking(space string, version vclock.Vector) vclock.Vector {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.acked.Lacking(n.cfg.Name, space, version)
}

// storedOf is [backlog.Acks.Stored].
func (n *Node) storedOf(f protocol.Feed) vclock.Seq {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.acked.Stored(n.cfg.Name, f, n.releasedTo[f])
}

// awaitCore waits until the core's quorum holds all ops of a version.
func (n *Node) awaitCore(ctx context.Context, space string, version vclock.Vector) bool {
	timer := time.NewTimer(n.cfg.CoreTimeout)
	defer timer.Stop()
	if s := n.uplink; s != nil {
		s.call(func(u *uplink.Uplink) { u.Hurry(space) })
	}
	for {
		n.mu.Lock()
		done, moved := n.acked.HoldsAll(n.cfg.Name, space, version), n.ackers
		n.mu.Unlock()
		if done {
			return true
		}
		select {
		case <-moved:
		case <-timer.C:
			return false
		case <-ctx.Done():
			return false
		}
	}
}

// atCore returns what tells which ops of a session the core has with their causes.
func (n *Node) atCore(r session.Reader, space string, applied vclock.Vector) *backlog.AtCore {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.acked.Session(r, n.cfg.Name, space, applied)
}

// noteDurability says in the messages of a session whether the core can show them.
func (n *Node) noteDurability(r session.Reader, space, id string, msgs []session.Message) error {
	applied, err := session.Vector(r, space, id)
	if err != nil {
		return err
	}
	core := n.atCore(r, space, applied)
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
