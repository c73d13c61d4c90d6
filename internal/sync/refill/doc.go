// Package refill decides when a core node visits another one to fetch what the streams no longer hold. [Refill] has the
// rules, and [Runner] connects them to a node.
//
// A visit ends when the node holds what the peer showed of every space, because new writes never stop. A node grants
// a peer's attach once it has read its streams, and an edge's attach once it has asked its peers. So all nodes can
// start at once.
//
// Receipts for a core node's own ops do not prove that the stream has them, because a visit may have carried them. The
// node publishes them anyway.
//
// A visit between core nodes takes about 110 bytes, both ways together, for each origin beyond a checkpoint.
package refill
