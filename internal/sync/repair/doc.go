// Package repair restores what a store has lost. [Repairer] fetches damaged ops from other nodes, and rebuilds other
// records from the ops. It also fetches the history that an edge has left at the core. [Seeker] looks for ops that
// their authors have given up.
//
// Each repair waits for one thing at a time, so it is plain code that calls its [Host] and blocks. A node runs the
// Repairer in one goroutine, and the Seeker in another. The simulator runs each job as a coroutine. Only those who wait
// for a job leave a callback, because several of them may wait for one record, and none may wait for the whole queue.
//
// An op is restored only if a later chain proves it: an op that merely follows the one before could say anything. The
// records that a start reads are repaired first ([RepairBeforeStart]), or every start would fail at the same damage.
//
// The stand-in for a lost op keeps the chain, and so the numbers and names of the later ops. A fold would need no copy
// of the op's hash, but ops that depend on a folded op wait for ever.
//
// These records are not repaired:
//
//   - the evidence of a fork, which nothing reads
//   - the store's commit number, without which the store does not open
//   - a late write, which is listed as damaged; another node has it
//   - the head of a feed and its last op, if a start finds both damaged; the node does not start
//   - an answer that was kept for a retry; the retry gets the present state
//   - an op of another node of which no copy can be reached; deliveries of its space end there
//
// If the record of the origin or the cluster is damaged, the node takes a new origin, and the cluster's name from its
// configuration.
//
// # Damaged ops at a core node
//
// A core node asks the core nodes of its region, then the other regions that hold the space, and then the edges. A
// region gives ops only to a region that holds the space. The answer can be a fold that ends beyond the node's copy of
// the feed, so that no stored chain proves it. For another node's feed, only a core node of the same region may send
// such a fold, and the chain before the fold must match.
//
// # Lost ops
//
// docs/internals/protocol.md has the usual case, in which an edge gives up its own damaged op 7. These are the others:
//
//   - If op 6 is damaged too and the core has it, the edge first fetches op 6. The copies of the hashes prove the
//     core's answer, also if the core has forgotten the session of op 6.
//   - An edge with history also gives up dropped messages that the core has lost. It publishes a stand-in for each
//     outline, and a fold for each gap, which has no hashes. Sessions go on without the folded ops after a minute.
//   - If the copy of the hash is damaged too, no stand-in fits the chain. The edge ends the feed at op 6, and stores
//     ops 8 and later again under a new origin, as after a fork. If another node has the original ops, writes without
//     an idempotency key then appear twice.
//   - If two of an edge's feeds in one space lack such a hash at the same time, the edge gives up neither op, and goes
//     on reporting record_damaged.
//
// A feed with a stand-in has the same chains as one with the op, so sync never brings the op. Instead, each node with
// a stand-in asks for the op until the session is erased: one op at a time, with pauses that grow to 30 s. The core
// nodes and the author ask all nodes, and other edges ask the core nodes. Core nodes also ask the other regions that
// hold the space. The op's hash proves the answer.
package repair
