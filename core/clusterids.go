package core

import (
	"context"
	"errors"
	"fmt"

	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/cluster/membership"
	"github.com/causeway-sync/causeway/internal/refusal"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/clusterid"
)

// startClusterIDs loads the cluster's ids, and begins to answer the hellos of edges.
func (c *Core) startClusterIDs(ctx context.Context) error {
	c.ids = &membership.CoreIDs{Store: c.node, Bus: c.bus, Node: c.cfg.Node, HasPeers: c.hasPeers(), Log: c.log,
		Complete: func() bool { return c.admits("") }}
	if c.own != nil {
		c.ids.Root = clusterid.From(trust.Fingerprint(c.own.Root))
	}
	return c.ids.Start(ctx)
}

// afterClusterCheck wraps the run function of a part, so that the part waits until the store is known to belong to the same
// cluster as the other core nodes.
func (c *Core) afterClusterCheck(run func(context.Context) error) func(context.Context) error {
	return func(ctx context.Context) error {
		if err := c.ids.Await(ctx); err != nil {
			return err
		}
		return run(ctx)
	}
}

// adoptClusterID implements [service.Adopt].
func (c *Core) adoptClusterID(ctx context.Context, id string) (service.ClusterIDs, error) {
	ids, err := c.ids.Adopt(ctx, id)
	if err != nil && !errors.Is(err, session.ErrInvalid) {
		err = fmt.Errorf("%w: %w", refusal.ErrUnavailable, err)
	}
	return service.ClusterIDs{IDs: ids}, err
}
