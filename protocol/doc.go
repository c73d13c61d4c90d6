// Package protocol decides what nodes say to each other and when.
//
// This package and those below it are not meant for applications; see docs/reference/go-packages.md.
//
// It holds the messages and their bytes (wire.proto is the specification), the
// names of the NATS subjects, and the two halves of sync as step machines:
// [Edge] sends a node's feeds up to the op stream and takes deliveries from a
// core node; [Core] answers attaching nodes, hands out what they lack, issues
// receipts and asks for what is missing. A core node runs both: [Edge] for its
// own writes and for refilling its store from a peer.
//
// The machines hold no ops, only ranges and chains. Their driver (a shell, or
// the simulator) owns the store and the network: it feeds inputs to Step and
// carries out the output in the order of its fields. Durability comes back as
// an input; time is an argument; every Step may ask for one wake-up. What a
// replica holds, and whether a frame fits it, is decided in protocol/replica.
//
// [SendProgress] counts the messages in flight, for the flow control of deliveries and of region links.
//
// What may be relied on:
//
//   - An op is released from the outbox only when the required number of
//     distinct stores have given a receipt whose chain equals ours.
//   - Deliveries of an attachment are handed over in order without a gap, or
//     the attachment is given up and made anew from what the store then holds.
//   - A step looks at the feeds that its input names, or that are due, and at one part of a list.
//   - Bytes and messages of a peer never panic a machine; one that is refused
//     leaves the machine as it was.
//
// HAZARD: the machines trust Persisted, Advanced and Ingested. A driver that
// reports them before the fsync breaks every promise above.
//
// # The way up
//
//  1. One publication of a feed is on its way at a time: a frame, or a batch of frames (see batch.go). Before the first one on a
//     connection, and whenever an outcome is unknown, the edge asks for the last message of the feed's subject, compares
//     chains, and goes on behind it.
//  2. An outcome is unknown when the link was lost, or no answer came within 16 times what the frames before took
//     (less once a receipt shows that it arrived; doubled with each failure). A late answer counts. Frames begin small
//     and double while they are acknowledged within 1 s: a big one would block a thin link.
//  3. A node always sends its own feeds. It sends those of others only when an attached core lacks them or one asks
//     (Want): after a random pause, unless the stream has them, and again if no core node got them.
//  4. What is sent again has a fresh nonce, or the stream would take it for a duplicate. The sender asks for heads
//     while that lasts, and skips what all stores hold.
//  5. An op is acknowledged at level core when JetStream has it (but see [Pack] and EdgeConfig.Unchecked), and released when enough distinct
//     stores gave a receipt with our chain. A store that comes back with another incarnation counts from zero. While
//     something waits, the edge asks for heads, and sends again behind a store's head that does not move.
//  6. Another chain than ours is a fork. The feed is halted and chains are compared until the first op that differs
//     is found; deliveries wait if the feed is our own. If it is, or if a core knows more of it than we do, our
//     process is an older copy or has a double: the node makes the ops anew under a new origin. What lies within a
//     fold counts as different unless the core is known to have it from us.
//  7. Core stores may differ too. Then what as many hold as release an outbox stands. A node that holds other content
//     of another node's feed keeps it as evidence and takes the core's; the author makes it again. While stores that
//     are away could decide, nothing is changed.
//  8. An edge counts the ops of other nodes as at the core when a core store has shown them, and those of a core node
//     when a majority of the stores has. It asks for heads while any are unconfirmed, at once if a client waits
//     ([Awaited]). An attach that shows less takes the confirmation back.
//
// # The way down
//
//  1. An Attach shows what the node holds, the answer what the core holds. Without an answer the node tries again,
//     perhaps elsewhere; a late answer to an earlier try extends the wait. Spaces that the node wrote in and carries no
//     longer are compared, not delivered. Another set of spaces is a new attach. A long list goes in several parts,
//     and nothing is concluded about a feed before its part is answered: see [Part].
//  2. Deliveries are numbered without a gap. A gap, a heartbeat with a higher number, silence or an error ends the
//     attachment; a new one begins from what the store then holds.
//  3. The core sends a few small deliveries ahead of credit, more and bigger ones on a quick link. Attachments take
//     turns, and so do their spaces.
//  4. The core never sends a node the feed that it writes at present, nor one in which it holds other content.
//  5. Both send heartbeats when they have nothing else to say; with quiet in the Attach, more rarely while nothing
//     happens.
//  6. A core node attaches to another like an edge that takes everything, until it holds what that one showed. Such
//     an attach is granted when the streams were read, an edge's when the peers were asked too.
//  7. There is one attachment for each node name. An instance that was replaced and comes back is reported as a clone.
//
// # At a core node
//
// Each frame of a stream is judged by its chains where it meets what is held:
//
//   - accept;
//   - duplicate: answered with a receipt;
//   - gap: dropped; Want goes to the author, from the third time on to all who carry the space;
//   - fork: kept as evidence; the origin is fenced and refused with code 5.
//
// A missing or senseless message has the node visit its peers. No Want goes out before that: see [AskingPeers].
//
// # Origins
//
// An origin is a node's name and an epoch of eight random characters. Only the process that made an origin writes
// under it: each start takes a new epoch. So a restored or cloned directory holds a prefix of each feed, and cannot
// fork it. Feeds that have ended are left out of attaches and of memory: see [Checkpoint] and [Edge.Unload].
//
// A process that is resumed from a snapshot of its memory has not started, and may fork its feeds. Such a node
// takes a new epoch when a core store knows more of its feed, or other content in it.
//
// A fork is found feed by feed: a node that took a new origin because of a fork in one space may have another
// fork in the next space, not found yet. What it writes there meanwhile depends on ops that will move. So a feed
// goes up only when a core store has those of the node's earlier origins in its space, and a frame ends before an
// op that depends on one of our other feeds that no core store has ([Early]): which of two earlier origins was
// first is not always known.
package protocol
