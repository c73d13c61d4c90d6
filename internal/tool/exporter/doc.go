// Package exporter reads sessions from a node and writes them as conversations, for causeway export.
//
// [ToFile] and [ToWriter] write the sessions that the [Options] select, in the order of their names. What the node lacks is
// no error: the [Result] names it, and the caller decides whether that is a failure. A [Reader] reads single sessions.
//
// Package internal/chatfile has the formats of conversations. The package prints nothing but the export itself.
package exporter
