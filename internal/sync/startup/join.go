package startup

import (
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/feedheads"
	"github.com/causeway-sync/causeway/internal/sync/origins"
	"github.com/causeway-sync/causeway/internal/sync/storeread"
	"github.com/causeway-sync/causeway/internal/sync/uplink"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// unnamedCluster is the default of cluster_name.
const unnamedCluster = "causeway"

// releaseTrial removes the names of node and cluster from the store of a trial, so that [origins.Adopt] takes it for id.
// A store is a trial's if it has never synced. A store that has synced never changes its cluster's name. It changes its node's
// name only in a cluster without a name of its own, which has begun without certificates.
//
// The ops keep their origins. Under a new name the node passes them on as it does a neighbour's ops, and counts them as
// unsent until the core confirms them.
func releaseTrial(tx session.Tx, id origins.Identity) error {
	cluster, _, err := storeread.Optional(tx, origins.ClusterKey)
	if err != nil {
		return err
	}
	origin, _, err := storeread.Optional(tx, replica.OriginKey)
	if err != nil {
		return err
	}
	name := vclock.Origin(origin).Node()
	if cluster == nil || string(cluster) == id.Cluster && (origin == nil || name == id.Node) {
		return nil
	}
	feeds, err := feedheads.EdgeStartOf(tx, id.Node)
	if err != nil {
		return err
	}
	synced := slices.ContainsFunc(feeds, func(f protocol.Persisted) bool { return f.Released > 0 || f.Origin.Node() != name })
	if synced && (string(cluster) != unnamedCluster || id.Cluster != unnamedCluster) {
		return nil
	}
	for _, f := range feeds {
		if f.Origin.Node() == id.Node {
			continue
		}
		if err := uplink.MarkUnconfirmed(tx, f.Feed); err != nil {
			return err
		}
	}
	if err := tx.Delete(origins.ClusterKey); err != nil {
		return err
	}
	return tx.Delete(replica.OriginKey)
}
