// Package regionlink is the part of sync that runs between regions. Like package uplink it does no IO: a core node and the
// simulator each give it a [Host].
//
// Every core node has a connection to one core node of each other region, and runs one [Node].
//
// # Links
//
// One node of a region, the leader of its first stream, pulls from each other region. Its receiver lists the heads of the
// feeds that its store has in the shared spaces. The sender at the other end answers with the ops beyond them, of the
// spaces that the map places in the receiver's region. The receiver publishes these on its own streams, from which all
// stores of its region take them. It goes on telling the heads that move, so no op is sent back to where it came from,
// and the sender knows how far the receiver is behind.
//
// A link keeps nothing on disk. Both ends number their messages. After a gap, a silence or a change of the map, the
// receiver begins a new link. A link runs only while both ends have the same map.
//
// # Checkpoints
//
// Each start of a node adds a feed, so most feeds have ended. A link leaves them out of its list, in three steps for each
// space that has a [protocol.Checkpoint]:
//
//  1. The receiver offers the names of its last checkpoints.
//  2. The sender chooses the first one that it has too.
//  3. The receiver lists the feeds that differ from that checkpoint, with a zero head for a feed that it lacks. It then
//     says that the rest is as in the checkpoint.
//
// The name of a checkpoint is a hash of its heads and their chains. So the sender gets back exactly the heads that were left
// out, and compares them like those that were listed. It finds the same forks and the same missing ops.
//
// If the sender confirms an offer without a choice, the receiver lists all feeds of the space. A sender does that if it
// has none of the checkpoints.
//
// # Forks
//
// An edge that is resumed from a snapshot of its memory can give two regions different ops under one number. The region
// that stands earlier in the space's rule keeps its content, and sends the feed again from its beginning. The other
// region's receiver publishes the first frame that differs at [streams.OverruleSubject].
//
// # Questions
//
// Beside the links, any core node asks another region directly: whether it has certain ops (level remote, and before a
// space that has moved is deleted), who may run a tool call, and whether a session has gone on there.
//
// Two regions read the heads of all shared feeds at each reconnect and after each change of the placement, before they send
// any op.
package regionlink
