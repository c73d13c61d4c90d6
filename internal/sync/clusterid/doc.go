// Package clusterid decides whether two stores belong to one cluster.
//
// A cluster has a random id, or with certificates the id of its root. The core nodes agree on that id, and each store
// keeps it in its [Record]. A core that was rebuilt can have taken a new id before it gets its old one back, so a cluster
// is known by a set of [IDs] that only grows. Two stores belong together if they share an id.
//
// An edge sends a [Hello] before anything else, and the core node or the neighbour compares. A store that has never had
// a core joins any cluster. A store from before 0.8.0, or one that was restored from its backup, has no id. Such a store belongs to
// a node that holds one of its feeds, because the name of a feed has a random part.
//
// The comparison guards against mistakes. A node that lies is kept out only by certificates.
package clusterid
