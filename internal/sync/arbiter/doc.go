// Package arbiter decides which executor runs a tool call: the one that first takes the call's slot in the claim
// stream.
//
// The first claim in the op stream could win instead. That would need a wait for the stream at every edge, and a second
// merge rule.
//
// It also decides Redis locks, with the same slots: see lock.go.
//
// # Without the core
//
// A claim has at most one edge that may decide it while the core is away, its decider:
//
//   - The op of a stored call says whether its author decides ([session.Op].AuthorDecides). Otherwise the core does. No
//     node can see the call without seeing that, so nodes need not agree on anything else.
//   - The owner of a space decides its locks, and the claims that name no stored call. The core says who that is in a
//     [Statement], which backups have. The owner has a record that [Owns] reads.
//
// The core grants such a claim to another node only with the consent of the decider. The core reminds the decider, and
// tells the asker to ask again. The decider stores that the claim is no longer its own, and then sends its consent
// ([Edge.Consent]). No core node keeps anything in memory between those steps.
//
// A claim that is not [protocol.ClaimAsk].Strict accepts a second executor, and needs no consent.
//
// # A change of the owner
//
// Ownership has no lease, because an edge may be cut off for weeks. It always passes through the core ([Edge.Settle]):
//
//   - An owner deletes its record, waits until the core has its ops, and gives the space up. A core node decides there
//     once its store has those ops.
//   - The core names a new owner, and from then on asks for its consent. The edge stores its record once it has all
//     that the core had granted before.
//
// An edge that has a space only for a visit hands its calls to the core before it deletes its copy: see visit.go.
//
// Only a revocation or an operator's hand-over takes anything from an edge without asking it.
//
// HAZARD: a core that was restored from a backup older than a [Statement] knows that owner only when it has connected again.
package arbiter
