// Package arbiter decides which executor runs a tool call: the one that first takes the call's slot in the claim
// stream.
//
// The first claim in the op stream could win instead. That would need a wait for the stream at every edge, and a second
// merge rule.
//
// It also decides Redis locks, with the same slots and the same owners: see lock.go.
//
// # Without the core
//
// A call has at most one edge that may decide it while the core is away, its decider:
//
//   - An edge decides the first claim of a call that it wrote while it was cut off. The call's op says so
//     ([session.Op].Offline), so no node can see the call without knowing its decider. It does not matter which ops have
//     been sent, to whom, or in which frames.
//   - The owner of a space decides all other calls there. The core makes an edge the owner if no other edge writes the
//     space. Both store that: the core as a [Space] in a slot, the edge as a record that [Owns] reads.
//
// The core grants such a call to another node only with the consent of the decider. The core reminds the decider, and
// tells the asker to ask again. The decider stores that the call is no longer its own, and then sends its consent
// ([Edge.Consent]). No core node keeps anything in memory between those steps.
//
// Ownership has no lease, because an edge may be cut off for weeks. When a second edge writes the space, the owner deletes
// its record, waits until the core has its ops, and gives the space up ([Edge.Settle]).
//
// A claim that is not [protocol.ClaimAsk].Strict accepts a second executor, and needs no consent.
//
// HAZARD: a region that has lost its streams, or has just become the home of a space, knows the owner only when the owner
// has connected again.
package arbiter
