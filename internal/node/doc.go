// Package node is the part that an edge and a core node share: one store, one
// replica that writes under the node's origin, and the service behind the API.
//
// A [Node] takes commands and frames into the store's group commit, answers reads
// from snapshots, and wakes those who wait for changes. What a node does by itself is
// decided in internal/sync: here is the work that it asks for ([Sync]). Edges add
// their link, core nodes their bus. The node reaches those through the [Role] that it gets when it is opened.
//
// A feature, such as approvals or change feeds, has a type whose fields name what it needs of the node (see features.go).
// A larger job has a package below this one, which does not import it and gets only what it needs of the node (see
// parts.go): filekeeper and largevalue for files, admission for load and free disk, clock, rollouts and notify.
// Tokens are in internal/auth/authn.
//
// The store's committer owns the store and the replica. A mutex guards the uplink: see [Sync]. Watchers
// ([notify.Progress]) hear of a commit after it is durable, and before anything that results from it.
package node
