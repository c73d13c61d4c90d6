// Package session defines the data of a conversation: the [Command] that a client sends, the [Op] that nodes exchange, the
// records in which a node stores a session, and the [Document] and [Message] that a client reads. The records lie in an
// ordered key-value store behind [Tx]; docs/internals/storage.md has the layout. [Head] is the record that every read and
// write starts from.
//
// Package spec says what a session shows; read it first. The other packages below this one work on that data:
//
//	command ── author ──▶ ops ── merge ──▶ records ── views, modelview, listing ──▶ answers
//
// All of them are pure: no IO, no goroutines, no clock. Feeds, chains and frames belong to package protocol, and the rules
// for merging single values to package conflict.
//
// The caller applies an op after all ops that it depends on, stores it by [PutRecord] in the same transaction, and
// never encodes an op twice.
//
// The package also has the keys of the indexes that are written with the ops, such as those of erasures and of files.
// Through a [MemoSource], pure code uses the store's cache of results.
//
// HAZARD: a record that must exist and does not is damage. It is reported as a [CorruptError], never shown as absence.
//
// # Why it is built so
//
// Message ids: a message without id and key is named by its dot and a checksum of its content, because two copies of one
// edge's storage can use a dot twice. The id of a keyed message is a hash of session, key and index, so a retry at another
// edge gives the same message. The put with the smaller stamp and dot then decides parent, place and content.
//
// Checkpoints: a short version must mean the same at every node, so its base is an op, which reaches all nodes. The op lies
// in a session that never ends, because the ops of other sessions are forgotten. A base by time or by arrival would not
// work: an edge that returns brings ops with old stamps.
//
// Emptied ops: a chain covers the hash of an op and not its bytes. So the ops of an erased session can be emptied, and the
// feed still verifies.
//
// Folds replace snapshots: of a forgotten session only the erasure is kept. An erasure is ready when the ops that it
// depends on are held. All other ops wait until their causes are applied, so nobody sees a session with holes. Within a
// fold there are no chains to compare; the last op before the fold decides whether two feeds are the same. After a fork
// there, a node writes again all of its own ops that the core is not known to have. A damaged op that other nodes have
// folded is folded here too. If their folds go on beyond a damaged fold, its repair waits until this node has forgotten
// the same sessions.
package session
