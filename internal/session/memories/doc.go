// Package memories lets a message that is pinned for its person reach the model in her other conversations.
//
// A memory is a copy of the message's text. All memories of a person in a space are the messages of one session, whose name
// follows from hers: [session.MemorySession]. That session has her name in its labels and never expires. So it syncs, and is
// exported and erased with her, like any session, and a turn reads one session however many conversations she has.
//
// A memory names its source, and follows it: an edit changes the memory, and a redaction or an erasure removes it. A compaction,
// a clearing and an expiry leave it. [Settle] has that rule. The node that changes the source applies it in the same commit. If
// another site has made the memory meanwhile, the merge leaves a note, and the sweep of a core node applies it.
//
// The package is pure.
package memories
