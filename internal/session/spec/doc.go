// Package spec is the specification of the merge. [Of] computes what a client sees of a session from the set of the
// session's ops. Read this package before package merge, and change it first when a rule changes.
//
// The product applies one op at a time to stored records, takes shortcuts, and empties removed ops. The specification
// does none of that: it has all ops as their authors wrote them, and works out each answer anew. It is slow, and only
// tests call it. Package dense compares real nodes with it.
//
// The files are best read in this order:
//
//	session.go   what a client sees; whether the session is shown at all
//	history.go   what an author had seen, the tries of a request, and what replaces or removes a write
//	messages.go  messages, edits and redactions; the tree, and the order that a compaction gives
//	listing.go   the order in which messages are listed
//	context.go   values, counters and sets
//	offers.go    the conflicts of the context, and the values that they offer
//	header.go    openings, the state, labels, deadlines and the owner
//	tools.go     claims of tool calls, and approvals
//	texts.go     shared texts
//	gone.go      the content that must leave the disks
//	retries.go   what a node does with a request whose idempotency key it knows
//	named.go     what an erasure of one asker and a compaction must leave to other people
//	forks.go     the copies in other sessions that follow a redaction
//
// The package takes only vocabulary from the product: the types of ops, stamps and vectors, and the forms of names
// and JSON. It must call nothing that decides a merge, or a mistake there would be made on both sides.
//
// These things are not specified here:
//   - which ops a node writes for a new request (package author), and which copies within a session a core node removes (package copies);
//   - views that are derived from a session, such as the one for a model;
//   - the limits, such as the number of labels that are shown and the range of a counter.
package spec
