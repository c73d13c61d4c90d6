// Package session is the public face of causeway's data model: conversations as documents that merge.
//
// Most programs need only its types and errors, which the Go client returns: a [Document], a [Message], a [Change].
//
// A program can also run the model on a store of its own, an ordered key-value store behind [Tx]. [Author] turns a
// [Command] into ops. [Apply] merges an [Op], from this replica or another, into the session. [View], [Messages],
// [Changes] and [List] read the result. The example shows two replicas.
//
// The caller must apply an op only when it is [Ready], and store it by [PutRecord] in the same transaction. What a session
// shows then depends only on the set of applied ops, not on their order of arrival.
//
// Every name here stands for one in internal/session or a package below it, whose documentation has the details.
package session
