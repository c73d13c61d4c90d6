// Package arbiter decides which executor runs a tool call: the one that first takes the call's slot in the claim
// stream.
//
// The first claim in the op stream could win instead. That would need a wait for the stream at every edge, and a second
// merge rule.
package arbiter
