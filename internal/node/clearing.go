package node

import (
	"context"
	"log/slog"

	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store"
	"github.com/causeway-sync/causeway/internal/sync/storeread"
)

func (n *Node) loadClearing() error {
	on, err := storeread.Value(n.store.View, session.RemovesInPlace)
	n.clearing.Store(&service.ClearingStatus{InPlace: on, Reason: "the core has not answered since the start"})
	return err
}

// ClearsInPlace is [session.RemovesInPlace].
func (n *Node) ClearsInPlace() bool { return n.clearing.Load().InPlace }

// StartClearing is [Node.SetClearing] before the node runs.
func (n *Node) StartClearing(way service.ClearingStatus) { n.storeClearing(n.store.Prepare, way) }

// SetClearing stores how the node clears sessions from now on. After a failure the earlier way stays.
func (n *Node) SetClearing(ctx context.Context, way service.ClearingStatus) {
	n.storeClearing(func(do func(session.Tx) error) error { return n.store.Update(ctx, store.Erase, do) }, way)
}

func (n *Node) storeClearing(update func(func(session.Tx) error) error, way service.ClearingStatus) {
	if way.InPlace != n.ClearsInPlace() {
		if err := update(func(tx session.Tx) error { return session.SetRemovesInPlace(tx, way.InPlace) }); err != nil {
			n.cfg.Log.Warn("the way of clearing sessions is not changed", slog.Any("error", err))
			return
		}
	}
	n.clearing.Store(&way)
}

// clearAsTheCore has an edge follow its core node.
func (n *Node) clearAsTheCore(ctx context.Context, on bool) {
	switch {
	case isCore(n.role):
	case on:
		n.SetClearing(ctx, service.ClearingStatus{InPlace: true, Reason: service.AllUpgraded})
	default:
		n.SetClearing(ctx, service.ClearingStatus{Reason: "the core has a release before 0.5.0, or its status gives the reason"})
	}
}
