// Package peers decides whom a node tries to reach: which other nodes it knows
// of and how surely ([Book]), whom it calls to hear more, and on which core node
// an edge is best attached ([Guide]).
//
// It leaves to its callers how a [Card] travels (package internal/cluster/gossip), the
// measuring of round trips, the link, timers and locks. Values are owned by one
// goroutine, or guarded by its lock.
//
// What is heard is a hint. It changes which addresses are tried, and nothing
// else: no op, receipt, vector or ownership ever depends on it. Whoever tells
// lies costs others a useless dial. So cards are not signed: in a founded cluster who answers at a spread address
// shows a certificate.
//
// HAZARD: as long as nodes have no identities, nothing but the network keeps a
// stranger from answering at an address that he spread. Gossip must be as well
// protected as the addresses where edges connect: see docs/operate/network.md.
//
// Rings. Core nodes are one ring, the edges of a site another one: those who
// are in a ring watch each other. A node hears of other rings when somebody of
// them calls or is called; it notes that, with the time, and does not watch them.
//
// There is no ring of all: core nodes cannot call edges behind a shop's router, and would take them for dead again
// and again. So an edge joins a core node every few minutes: each hears the other's cards and refuses to watch
// them, and no second protocol is needed.
//
// Edges spread without anybody who coordinates them: nodes up to twice as far as the nearest, and 10 ms, are
// alike, and an edge leaves one with too many edges with the probability that it is one too many. Core nodes dial
// the cluster addresses that they hear of beside the configured ones, and never stop doing so for a rumour.
package peers
