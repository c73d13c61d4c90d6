// Package redisapi lets clients of Redis use a node: it speaks RESP2 and RESP3 and keeps what
// they write in sessions.
//
// A key stands for a part of a session, see [placeOf]. A list is the session's messages, so that
// a conversation that was written by a client of Redis can be read and continued over HTTP, and the
// other way round. Strings, hashes and sets lie in the context below "redis".
//
// Commands between MULTI and EXEC are carried out in one commit, and so are those of a short pipeline.
// Package service decides what a client may do. limits.go has what a client may make the node keep.
// lockrule.go says which keys are locks, and locks.go how they are taken from the core.
//
// # Costs
//
// The node keeps up to 32 MiB of list indexes in memory. It rebuilds a list's index after a restart, an eviction, or
// concurrent pushes from another site.
//
// It reads all records of a hash after a restart, after a write by another node or over HTTP, and for DEL without the
// right to erase. It reads all records of a counter after a restart, after another node wrote anything but additions
// and deadlines to the session, and once a minute while other nodes add.
//
// A hash keeps a record for every field that it has had, until its session is cleared or expires. A counter keeps one for
// each start of a node that added to it. With tens of thousands of records, SET, DEL and the first read take a second or
// more, and other writes wait. A set is one record. RENAME and COPY take time in proportion to a value's size.
//
// HGET and similar commands need only the files of the fields that they name, unless the key or a field name is very
// long or not UTF-8.
//
// The deletion of a counter notes in the session's context how much each other node had added. A session keeps at
// least its latest 512 notes. Without its note, a concurrent increment brings back all that its node had added.
//
// SCAN uses an index in a space of up to 65,536 live sessions. In a larger space, a call skips at most 1,024 erased or
// expired sessions. DBSIZE and KEYS also read the empty session that DEL leaves. That session stays for 24 hours, or for
// good if two sites delete the key at once.
//
// # Deadlines while the clocks disagree
//
// If the system clock and the time sources differ by more than a minute, a new deadline allows for both:
//
//   - A span for a string, hash or set ends after that span. If the later clock was the wrong one, and by less than
//     the span and a minute, the key can last longer by the difference.
//   - A date for a string, hash or set ends at that date.
//   - The deadline of a list comes later by the difference of the clocks.
//
// A session can get its idle time or deadline over HTTP while the time sources are behind. Once that time is up by the
// clock, TTL shows the whole span until the node expires the session.
//
// # Lists
//
// LSET edits the message if the new element has the same role. LINSERT usually redacts the pivot and its earlier
// insertions, and stores them again with the new element.
//
// If the Agents SDK pops a LangChain message with several calls, it gets the last call, and the whole message is removed.
// The bare key ID is an ordinary list until the Agents SDK writes to the same id, and uses LangChain's format from then on.
// A message that was written over HTTP appears in the format of the list's oldest chat message, or else as plain text.
package redisapi
