// Package copies settles the hearsay of a session: messages that a node stored without knowing whether another node has them.
//
// The rule is that after the sync a session has what one node would have stored. So a copy goes, its original takes its place,
// and a redaction or an edit of either holds for both. A turn whose client had left goes too, if the client has asked anew at
// another site, and so does a question without an answer that the client has retried there. What cannot be told
// from a program's own message stays.
//
// There are two kinds of hearsay. The OpenAI endpoint marks the resent turns that it has not witnessed; see
// [session.IsHearsay]. And each new message in a batch of clear and append may be one that the program meant to keep.
// There, a redacted message is known by a neighbour that is equal too, and the batch's first message counts as its summary.
//
//	shop:    Q1 A1 Q2 A2
//	office:  Q1 A1 q2 a2 Q3 A3      (q2 a2 are hearsay)
//	settled: Q1 A1 Q2 A2 Q3 A3
//
// If a program has resent a message with its item id or its call id, the id of the hearsay has a [session.OriginalTag]. Then the
// two are paired also when a text is gone. A copy in another chain stays, and only follows a redaction of its original: see forks.go.
//
// The merge leaves a [session.Unsettled] note, and the sweep of a core node calls [Next] until nothing is left to do. Several
// core nodes may do so at once. They never remove each other's original, because two pieces of hearsay alone decide which of them
// stays: the result of the model's own call, or else the earlier one.
//
// The package is pure. It reads only the part of the log in which nodes wrote concurrently, and the first turn of a fork.
package copies
