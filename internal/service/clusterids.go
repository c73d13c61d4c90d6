package service

import "context"

// Adopt adds an id to those of a core's cluster, so that the core admits the stores with that id.
type Adopt func(ctx context.Context, id string) (ClusterIDs, error)

// ClusterIDs are the ids by which a cluster is known.
type ClusterIDs struct {
	IDs []string `json:"ids"`
}
