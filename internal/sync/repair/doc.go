// Package repair restores what a store has lost. [Repairer] fetches damaged ops from other nodes, and rebuilds other
// records from the ops. It also fetches the history that an edge has left at the core. [Seeker] looks for ops that
// their authors have given up.
//
// An op is restored only if a later chain proves it: an op that merely follows the one before could say anything. The
// records that a start reads are repaired first ([MendStart]), or every start would fail at the same damage.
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
package repair
