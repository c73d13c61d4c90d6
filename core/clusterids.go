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

// openClusterIDs has the hellos of edges answered.
func (c *Core) openClusterIDs(ctx context.Context) error {
	c.ids = &membership.CoreIDs{Store: c.node, Bus: c.bus, Node: c.cfg.Node, HasPeers: c.hasPeers(), Log: c.log,
		Complete: func() bool { return c.admits("") }}
	if c.own != nil {
		c.ids.Root = clusterid.From(trust.Fingerprint(c.own.Root))
	}
	return c.ids.Start(ctx)
}

// inOwnCluster has a part wait until the store is known to belong to the same cluster as the other core nodes.
func (c *Core) inOwnCluster(run func(context.Context) error) func(context.Context) error {
	return func(ctx context.Context) error {
		if err := c.ids.Await(ctx); err != nil {
			return err
		}
		return run(ctx)
	}
}

// adopt implements [service.Adopt].
func (c *Core) adopt(ctx context.Context, id string) (service.ClusterIDs, error) {
	ids, err := c.ids.Adopt(ctx, id)
	if err != nil && !errors.Is(err, session.ErrInvalid) {
		err = fmt.Errorf("%w: %w", refusal.ErrUnavailable, err)
	}
	return service.ClusterIDs{IDs: ids}, err
}
