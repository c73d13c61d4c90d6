// Package session holds what an op is, what it does to a session, and how a
// session looks: conversations as documents that merge.
//
// [Author] turns a client's [Command] into ops after checking it against the
// session as this replica sees it. [Apply] takes an op, from here or from
// elsewhere, into the session's records. [View], [Messages], [Changes] and
// [List] show them. Everything lies in an ordered key-value store behind [Tx];
// docs/internals/storage.md has the layout.
//
// The contract with the caller, who holds feeds: an op is applied after all
// that it depends on ([Ready]), its record is stored by [PutRecord] in the same
// transaction, and bytes of an op are never encoded twice. The state that is
// then shown, and hashed by [StateDigest], is a function of the set of applied
// ops, whatever the order in which they came.
//
// Messages with tool calls and their results are whole turns: a result says
// whose call it closes ([Put.CallOf]), the line shows it behind that, and the
// repaired views show exactly one result of each call. The ledger of tool calls
// ([ToolOf]) holds claims and outcomes.
//
// A session has named texts ([ReadText]). Their edits are ops like any other:
// positions in the text that their Deps give, merged by package conflict/text.
// [Texts] keeps opened texts between edits.
//
// The package leaves to others: feeds, chains and frames (protocol), durability
// and time (the shells), how single values merge (conflict).
//
// HAZARD: a record that must exist and does not is damage, reported as a
// [CorruptError], never shown as absence. [Rebuild] makes a session's records
// anew from its ops.
//
// The package is pure: no IO, no goroutines, no clock.
//
// # Why it is built so
//
// Order: a page of the tail costs the page and not the history, since a conversation without branches is one run,
// see [conflict.Timeline]. When one message is put twice (one key at two edges), the put with the smaller stamp
// and dot decides parent, place and content.
//
// Retries: the ops that several nodes make for one request are one write, dated by the first of them. Whoever has
// seen one of them has seen all. The ops stay as they are, since feeds never change; see repeat.go. Applying such an
// op reads the ops that the first try had not seen, so n retries within one partition cost n² reads. An op that repeats
// nothing reads no other op.
//
// Names: a message without id and key is named by its dot and a check of its content, because two copies of one
// edge's storage use a dot twice; earlier releases gave the dot alone. The id of a keyed message is a hash of
// session, key and index, so that one retry at two edges is one message.
//
// Texts: an edit carries plain positions in the text of the ops that its vector covers. Event numbers and parents
// follow from the ops before it, so a keystroke adds 17 bytes. A node writes an edit of an older version as one of
// the present text, so a client's base never travels. Ingest only lists an edit and merges nothing: a graph made
// to be expensive costs its readers. A read merges for 0.1 s or so and keeps the result, and the client asks again
// for the rest. Opened texts stay in memory. One is valid as long as the stored list begins with its ops, which a
// chain of hashes proves, so a transaction that was rolled back does no harm. Of two ops under one key that say
// the same, the later by stamp is withdrawn, by events that follow from that op alone. What somebody deleted
// of its words is hidden in the earlier one; see textrepeat.go.
//
// Checkpoints: a short version must mean the same at every node, so its base is an op, which reaches all of them.
// The op lies in a session that never ends, since ops of other sessions are forgotten. A base by time or by
// arrival would not do: an edge that returns brings ops with old stamps.
//
// Emptied ops: a chain covers the hash of an op and not its bytes, so an erased session's ops can go and the feed
// still verifies.
//
// Folds replace snapshots: of a forgotten session only the erasure is kept. An erasure is ready when the ops that
// it depends on are held. All other ops wait until these are applied, so nobody sees a session with holes. Within
// a fold there are no chains to compare; the last op before it decides whether two feeds are the same. After a
// fork there, a node writes again all of its own ops that the core is not known to have. A damaged op that others
// have folded is folded here too. If the folds of others go on beyond a damaged one, its repair waits until the
// same sessions are forgotten here.
package session
